// Traces the first step of each figure into the SVG files of web/poster/figures, with the page's own tracer.

import { readFileSync } from "node:fs";
import { runInNewContext } from "node:vm";
import { elapse } from "./wait.mjs";

/** @import { Page } from "playwright-core" */

/** @param {string} path */
const inCheckout = (path) => new URL(`../../../${path}`, import.meta.url);

/** @type {Record<string, { steps: number }>} */
export const figures = runInNewContext(`${readFileSync(inCheckout("web/poster/figures.js"), "utf8")}; figures`);

/** The frames that have a picture of their own, by the ending of its name. */
export const frames = { "": { width: 700, height: 420 }, ".narrow": { width: 390, height: 640 } };

/** @type {(name: string, lang: string, ending: string) => URL} */
export const fileOf = (name, lang, ending) => inCheckout(`web/poster/figures/${name}${lang === "ko" ? ".ko" : ""}${ending}.svg`);

/**
 * Returns the options of a visit to a figure's embed.
 * @param {string} name
 */
export const embedOf = (name) => ({ query: { embed: "1", figure: name }, hash: `example=${name}`, waitFor: ".player__body p" });

/**
 * Returns the picture on the screen as an SVG document that has both themes.
 * @param {Page} page
 */
export async function trace(page) {
  await page.route("**/tracer/*", (route) => {
    const body = readFileSync(inCheckout(`web/pictures/${route.request().url().split("/").pop()}`));
    return route.fulfill({ body, contentType: "text/javascript" });
  });
  // The poster's caption has the title.
  await page.addStyleTag({ content: ".close-up__lead { display: none !important }" });
  await elapse(page, 500);
  return page.evaluate(traceBothThemes, ["./tracer/view.js", "./tracer/markup.js"]);
}

/**
 * Runs in the page.
 * @param {string[]} modules
 */
async function traceBothThemes(modules) {
  const [{ capture }, { Definitions, paint, tag, union }] = await Promise.all(modules.map((path) => import(path)));
  const MARGIN = 8;
  /** @param {string} theme */
  function traceIn(theme) {
    document.documentElement.dataset.theme = theme;
    const definitions = new Definitions();
    /** @type {{ markup: string, bounds: DOMRect }[]} */
    const shapes = capture({ describe: () => ({}) }, definitions).shapes;
    const bounds = shapes.map((shape) => shape.bounds).reduce(union);
    const [x, y] = [bounds.x, bounds.y].map((it) => Math.round(it) - MARGIN);
    const [width, height] = [bounds.width, bounds.height].map((it) => Math.round(it) + 2 * MARGIN);
    const background = tag("rect", { x, y, width, height, ...paint("fill", getComputedStyle(document.body).getPropertyValue("--surface")) });
    const children = [definitions.markup(), background, ...shapes.map((shape) => shape.markup)].join("\n");
    const svg = tag("svg", { xmlns: "http://www.w3.org/2000/svg", viewBox: `${x} ${y} ${width} ${height}`, width, height }, children);
    return new DOMParser().parseFromString(svg, "image/svg+xml").documentElement;
  }
  const dark = traceIn("dark");
  const light = traceIn("light");
  const darkElements = dark.querySelectorAll("*");
  const lightElements = light.querySelectorAll("*");
  if (darkElements.length !== lightElements.length) throw new Error("the themes differ in more than their colors");
  /** @type {string[]} The declarations of each class. */
  const rules = [];
  for (const [at, element] of lightElements.entries()) {
    const names = new Set([...element.getAttributeNames(), ...darkElements[at].getAttributeNames()]);
    const changed = [...names].filter((name) => element.getAttribute(name) !== darkElements[at].getAttribute(name));
    const rule = changed.map((name) => `${name}:${darkElements[at].getAttribute(name) ?? 1}`).join(";");
    if (rule && !rules.includes(rule)) rules.push(rule);
    if (rule) element.setAttribute("class", `c${rules.indexOf(rule)}`);
    // The tracer names this machine's fonts.
    if (!/mono/i.test(element.getAttribute("font-family") ?? "")) element.removeAttribute("font-family");
    else element.setAttribute("font-family", "ui-monospace,monospace");
  }
  light.setAttribute("font-family", getComputedStyle(document.body).fontFamily.replaceAll('"', "'"));
  const style = document.createElementNS(light.namespaceURI, "style");
  style.textContent = `@media (prefers-color-scheme:dark){${rules.map((rule, at) => `.c${at}{${rule}}`).join("")}}`;
  light.prepend(style);
  return `${new XMLSerializer().serializeToString(light)}\n`;
}

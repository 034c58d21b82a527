// Takes the pictures of the manual and the README, in both languages: `cargo xtask picture`.
//
// Arguments choose pictures by name; `figures` stands for those of web/poster/figures, and `film`
// for the README's animation.
// ImageMagick reduces their colors, for the site's size budget.

import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";
import { filmStory } from "./lib/animation.mjs";
import { launchOptions, Profile } from "./lib/browser.mjs";
import { embedOf, figures, fileOf, frames, trace } from "./lib/figures.mjs";
import { link } from "./lib/link.mjs";
import { Playground, sizes } from "./lib/playground.mjs";
import { openDetails, paste, pause, pods, press, run } from "./lib/screen.mjs";
import { ended, FRAGILE, rows, startTest } from "./lib/stress.mjs";
import { elapse, idle, ready } from "./lib/wait.mjs";

/** @import { Page } from "playwright-core" */

/**
 * @typedef {object} Picture
 * @property {string} [script] The script that the page opens.
 * @property {object} [options] Further options of the visit.
 * @property {string} [manualPage] The page of the manual to open instead of the playground.
 * @property {(page: Page) => Promise<unknown>} [act]
 * @property {string} [clip] The selector of the part to take; by default the whole window.
 * @property {number} [colors]
 */

/** @param {string} path */
const inDocs = (path) => fileURLToPath(new URL(`../../docs/${path}`, import.meta.url));

/**
 * Returns the first code block of a page, so that its picture shows what the reader will try.
 * @param {string} name
 */
const firstBlock = (name) => readFileSync(inDocs(`use/${name}.md`), "utf8").split(/^```\w*\n/m)[1];

/**
 * Returns a script of these commands, and of waits for these numbers of seconds.
 * @param {(string | number)[]} steps
 */
function scriptOf(...steps) {
  const lines = steps.map((step) => (typeof step === "number" ? `wait ${step}s` : step.trim().replace(/^/gm, "$ ")));
  return ["cluster teaching", ...lines, ""].join("\n");
}

/** @param {number} replicas */
const web = (replicas) => `kubectl create deployment web --image=nginx:1.27 --replicas=${replicas}`;
const CENTRE = ".page__centre";
const APP = { query: { view: "app" } };
const SMALL_WINDOW = { size: { width: 1100, height: 600 } };

/** @type {Record<string, Picture>} */
const PICTURES = {
  "use/playground": {
    options: { paused: false },
    colors: 255,
    async act(page) {
      await page.locator("#apply").click();
      await page.locator(".steps__go").nth(3).click();
    },
  },
  "use/story": {
    script: scriptOf(web(3), 20, "kubectl delete $(kubectl get pods -o name | head -1)", 3),
    act: (page) => page.getByRole("button", { name: /^(Details|상세)$/ }).click(),
  },
  "start/drain": { script: scriptOf(web(3), 20, "kubectl drain node-2 --ignore-daemonsets", 20), clip: CENTRE },
  "start/tutorial": {
    manualPage: "getting-started",
    options: { paused: false },
    async act(page) {
      for (const index of [0, 1, 2]) {
        const block = page.locator("orrery-block").nth(index);
        await block.locator("button.run").click();
        await block.locator(".done").waitFor();
      }
    },
  },
  "use/map": { script: scriptOf(web(30), 30, "kubectl set image deployment/web nginx=nginx:1.28", 5), clip: CENTRE },
  "use/editor": {
    async act(page) {
      await paste(page, firstBlock("editor"));
      await page.locator("#fix-all").click();
    },
    clip: ".dialog",
  },
  "use/why": {
    script: scriptOf("kubectl create deployment web --image=nginx:1.27-alpne", 20),
    options: SMALL_WINDOW,
    act: (page) => openDetails(page, pods(page)),
  },
  "use/pod": {
    script: `cluster teaching
file shop.yaml <<EOF
${firstBlock("pod")}EOF
$ kubectl apply -f shop.yaml
wait 30s
$ kubectl exec shop -- rm /tmp/ready
wait 6s
`,
    act: (page) => pods(page).dblclick(),
    clip: CENTRE,
  },
  "use/traffic": {
    script: scriptOf(web(3), "kubectl expose deployment web --port=80", 20, "traffic start web", 15, "kubectl rollout restart deployment web", 3),
    options: APP,
    clip: CENTRE,
  },
  "use/app": { script: scriptOf(firstBlock("app"), 20, "kubectl scale deployment db --replicas=0", 5), options: { ...APP, size: { width: 1366, height: 500 } }, clip: CENTRE },
  "use/ingress": { script: scriptOf(firstBlock("add-ons"), "traffic start ingress/web", 20), options: APP, clip: CENTRE },
  "use/raft": {
    options: { query: { view: "raft" } },
    async act(page) {
      await press(page, /^(Write a value|값 쓰기)/);
      await idle(page);
      await page.locator("#time-next").click();
    },
    clip: CENTRE,
  },
  "use/terminal": {
    script: scriptOf(web(3), 20),
    act: (page) => run(page, "kubectl get pods -o wide", "NOMINATED"),
    clip: `${CENTRE}, .page__console`,
  },
  "use/large": {
    script: `cluster bare qps=1000\nnodes 1000 zones=5\n$ ${web(10_000)}\nwait 60s\n`,
    options: { realTime: true },
    act: (page) => page.locator(".large__size", { hasText: "10,000" }).waitFor(),
    clip: CENTRE,
  },
  "use/lesson": {
    options: { ...SMALL_WINDOW, hash: "example=first-deployment" },
    act: (page) => page.locator(".player__body").waitFor().then(() => pause(page)),
  },
  "use/share": { script: scriptOf(web(3), 20), act: (page) => page.locator("#share-button").click(), clip: ".dialog" },
  "check/stress-test": {
    options: { size: sizes.desktop },
    async act(page) {
      await paste(page, FRAGILE);
      await startTest(page);
      await rows(page, 7);
      await ended(page);
    },
    clip: ".dialog",
  },
};

/**
 * Runs in the page: returns the rectangle around these elements.
 * @param {Element[]} elements
 */
function boundsOf(elements) {
  const boxes = elements.map((element) => element.getBoundingClientRect());
  const x = Math.min(...boxes.map((box) => box.left));
  const y = Math.min(...boxes.map((box) => box.top));
  const width = Math.max(...boxes.map((box) => box.right)) - x;
  const height = Math.max(...boxes.map((box) => box.bottom)) - y;
  return { x, y, width, height };
}

/**
 * @param {Page} page
 * @param {Picture} picture
 */
async function capture(page, { script, manualPage, act, clip }) {
  if (!manualPage) await ready(page);
  if (script) await idle(page);
  await act?.(page);
  await page.mouse.move(0, 0);
  await elapse(page, 500);
  const style = ".toasts, .tooltip { display: none !important }";
  return page.screenshot({ style, clip: clip ? await page.locator(clip).evaluateAll(boundsOf) : undefined });
}

/**
 * @param {string} name
 * @param {string} lang
 */
async function take(name, lang) {
  const picture = PICTURES[name];
  const { script, manualPage, colors = 64 } = picture;
  const suffix = lang === "ko" ? ".ko" : "";
  const path = manualPage && `docs/${manualPage}${suffix}.html`;
  /** @type {any} The untyped `visit` takes any subset of its options. */
  const options = { lang, path, size: sizes.laptop, hash: script && link(script), ...picture.options };
  const input = await playground.visit(options, (/** @type {Page} */ page) => capture(page, picture));
  const file = `${name}${suffix}.png`;
  execFileSync("convert", ["png:-", "-strip", "+dither", "-colors", String(colors), "-quality", "90", `png8:${inDocs(file)}`], { input });
  console.log(`docs/${file}`);
}

/**
 * @param {string} name
 * @param {string} lang
 */
async function traceFigure(name, lang) {
  for (const [ending, size] of Object.entries(frames)) {
    /** @type {any} */
    const options = { ...embedOf(name), lang, size };
    writeFileSync(fileOf(name, lang, ending), await playground.visit(options, trace));
  }
  console.log(`web/poster/figures/${name} (${lang})`);
}

/** @param {string} lang */
async function film(lang) {
  const file = `.github/story${lang === "ko" ? ".ko" : ""}.gif`;
  /** @type {any} */
  const options = { lang, size: { width: 1180, height: 600 }, paused: false, motion: "no-preference", realTime: true };
  await playground.visit(options, (/** @type {Page} */ page) => filmStory(page, inDocs(`../${file}`)));
  console.log(file);
}

const requested = process.argv.slice(2);
const names = [...Object.keys(PICTURES).map((name) => basename(name)), "figures", "film"];
const unknown = requested.find((name) => !names.includes(name));
if (unknown) {
  console.error(`No picture is named ${unknown}. The names are: ${names.join(", ")}`);
  process.exit(1);
}
const { executablePath, args } = launchOptions({ testing: true });
// Text with colored fringes would use up the palette.
const browser = await chromium.launch({ executablePath, args: [...args, "--disable-lcd-text"] });
const playground = new Playground(undefined);
await playground.start(await Profile.open(browser));
try {
  for (const name of Object.keys(PICTURES)) {
    if (requested.length > 0 && !requested.includes(basename(name))) continue;
    for (const lang of ["en", "ko"]) await take(name, lang);
  }
  for (const name of requested.length === 0 || requested.includes("figures") ? Object.keys(figures) : []) {
    for (const lang of ["en", "ko"]) await traceFigure(name, lang);
  }
  for (const lang of requested.length === 0 || requested.includes("film") ? ["en", "ko"] : []) await film(lang);
} finally {
  await playground.stop();
  await browser.close();
}

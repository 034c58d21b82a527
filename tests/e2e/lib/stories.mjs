// One story of each kind, and a check that no text of its frames is covered or cut.

import { link } from "./link.mjs";
import { idle } from "./wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

const WEB = "$ kubectl create deployment web --image=nginx:1.27 --replicas=3\nwait 15s";
const EXPOSE = "$ kubectl expose deployment web --port=80";
const UPDATE = "$ kubectl set image deployment/web nginx=nginx:1.28";
const MASTERS = ["master-1", "master-2", "master-3"];

/** @param {string} program */
const stopEverywhere = (program) => MASTERS.map((master) => `stop ${program} ${master}`).join("\n");

/** The scripts, each of which ends with the command whose story is meant. */
export const stories = {
  delete: `${WEB}\n$ kubectl delete --wait=false $(kubectl get pods -o name | head -1)`,
  scale: `${WEB}\n$ kubectl scale deployment web --replicas=30`,
  rollout: `${WEB}\n${EXPOSE}\nwait 5s\n${UPDATE}`,
  drain: `${WEB}\ntype kubectl drain node-1 --ignore-daemonsets`,
  "lost node": `${WEB}\npower off node-2`,
  crash: "$ kubectl create deployment app --image=busybox -- sh -c 'sleep 1; exit 3'",
  job: "$ kubectl create job once --image=busybox -- sleep 12",
  service: `${WEB}\n${EXPOSE}`,
  quota: "$ kubectl create quota small --hard=pods=2\n$ kubectl create deployment web --image=nginx --replicas=3",
  "no scheduler": `${stopEverywhere("kube-scheduler")}\nwait 5s\n$ kubectl create deployment web --image=nginx`,
};

/**
 * Returns the fragment of a link that opens a script some seconds after its end.
 * @param {string} script
 * @param {number} seconds
 */
export const after = (script, seconds) => link(`cluster teaching\nseed 7\n${script}\nwait ${seconds}s\n`);

/**
 * Goes through the open story, and calls `visit` in the last frame of each step, from 1.
 * @param {Page} page
 * @param {(step: number) => Promise<void>} visit
 */
export async function walkStory(page, visit) {
  const number = page.locator(".caption__step");
  const total = Math.max(...(await number.innerText()).split(/\D+/).map(Number));
  for (let step = 1; step <= total; step += 1) {
    if (step > 1) await page.locator("#time-next").click();
    await number.filter({ hasText: new RegExp(`(^|\\D)${step}(\\D|$)`) }).waitFor();
    await idle(page);
    await visit(step);
  }
}

/**
 * Returns a problem for each text of the caption and the map that is cut, or that another covers.
 * @param {Page} page
 * @returns {Promise<string[]>}
 */
export const textFaults = (page) => page.evaluate(findTextFaults);

/** Runs in the page. */
function findTextFaults() {
  /** A line's box is higher than its letters. */
  const LEADING = 0.2;
  /** @type {{ text: string, node: Node, left: number, top: number, right: number, bottom: number }[]} */
  const lines = [];
  /** @type {string[]} */
  const problems = [];

  /** @type {(element: Element | null, line: (typeof lines)[number]) => boolean} */
  const isCut = (element, line) => {
    if (!element) return line.left < -1 || line.right > innerWidth + 1 || line.bottom > innerHeight + 1;
    const { left, top, right, bottom } = element.getBoundingClientRect();
    const { overflow, display } = getComputedStyle(element);
    const clips = overflow !== "visible" && display !== "contents";
    const lost = Math.max(left - line.left, top - line.top, line.right - right, line.bottom - bottom);
    return (clips && lost > 1) || isCut(element.parentElement, line);
  };

  /** @param {HTMLElement} element A note for which a node has no room wraps wholly out of view. */
  const isLeftOut = (element) =>
    element.matches(".map__note") && element.offsetTop >= (element.parentElement?.clientHeight ?? 0) - 2;

  for (const root of document.querySelectorAll(".caption, .map, .masters, .ring, .film")) {
    const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node; node = walker.nextNode()) {
      const text = node.textContent?.trim();
      const parent = node.parentElement;
      const isShown = parent?.checkVisibility({ visibilityProperty: true, opacityProperty: true });
      // A text for screen readers has a box of one pixel.
      if (!text || !parent || !isShown || parent.closest(".unseen") || isLeftOut(parent)) continue;
      if (getComputedStyle(parent).clipPath === "inset(50%)") continue;
      const range = document.createRange();
      range.selectNodeContents(node);
      for (const { left, top, right, bottom, height } of range.getClientRects()) {
        const line = { text, node, left, right, top: top + LEADING * height, bottom: bottom - LEADING * height };
        if (isCut(parent, line)) problems.push(`"${text}" is cut`);
        for (const other of lines) {
          const width = Math.min(line.right, other.right) - Math.max(line.left, other.left);
          const overlap = Math.min(line.bottom, other.bottom) - Math.max(line.top, other.top);
          if (width > 1 && overlap > 1 && other.node !== node) problems.push(`"${text}" covers "${other.text}"`);
        }
        lines.push(line);
      }
    }
  }
  return problems;
}

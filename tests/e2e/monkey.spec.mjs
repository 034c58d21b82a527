// A seeded monkey presses whatever the page offers. Any panic or other error fails the visit.

import assert from "node:assert/strict";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

/** @import { Page } from "playwright-core" */

const ACTIONS = 1000;
const SEED = Number(process.env.ORRERY_SEED || 1);

const LINES = [
  "kubectl create deployment web --image=nginx:1.27 --replicas=3",
  "kubectl create deployment bad --image=busybox -- sh -c 'sleep 3; exit 3'",
  "kubectl scale deployment web --replicas=12",
  "kubectl set image deployment/web nginx=nginx:1.28",
  "kubectl rollout undo deployment/web",
  "kubectl expose deployment web --port=80",
  "kubectl delete --wait=false $(kubectl get pods -o name | head -1)",
  "kubectl drain node-1 --ignore-daemonsets --timeout=10s; kubectl uncordon node-1",
  "kubectl create job once --image=busybox -- sleep 2",
  "kubectl get pods",
];
const KEYS = ["Escape", "Escape", "ArrowLeft", "ArrowRight", ".", ",", "Tab"];
const TARGETS = "button:enabled, [role=button], [role=menuitem], [role=tab], .menu__item, .scrubber";
/** What steers stories is pressed more often than the rest. */
const FAVORITES = "#step-through, #apply, .time-bar button:enabled, .scrubber, .caption button, .happened button";
/** These leave the page, ask the browser for something, or keep both cores busy. */
const AVOIDED = /manual|file|download|export|import|save|copy|image|video|stress|test|scorm|new cluster|한국어/i;

/**
 * Returns a generator of numbers in [0, 1), by Park and Miller's method.
 * @param {number} seed
 */
function randomFrom(seed) {
  let state = seed;
  return () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
}

/**
 * Runs in the page: returns the point at a share of the uncovered targets.
 * @param {{ selector: string, share: number, avoided: RegExp }} choice
 */
function findTarget({ selector, share, avoided }) {
  const points = [...document.querySelectorAll(selector)].flatMap((element) => {
    const { left, top, width, height } = element.getBoundingClientRect();
    const x = left + width * (element.matches(".scrubber") ? share : 0.5);
    const y = top + height / 2;
    const name = `${element.textContent} ${element.getAttribute("aria-label")}`;
    return element.contains(document.elementFromPoint(x, y)) && !avoided.test(name) ? [{ x, y }] : [];
  });
  return points[Math.floor(share * points.length)];
}

/**
 * @param {Page} page
 * @param {() => number} random
 */
async function act(page, random) {
  /** @type {<T>(all: T[]) => T} */
  const pick = (all) => all[Math.floor(random() * all.length)];
  const kind = random();
  const input = page.locator("#terminal-input:visible");
  if (kind < 0.12 && (await input.count()) && !(await page.locator(".dialog, .menu").count())) {
    await input.fill(pick(LINES));
    return input.press("Enter");
  }
  if (kind < 0.25) return page.keyboard.press(pick(KEYS));
  const selector = kind < 0.6 ? FAVORITES : TARGETS;
  const point = await page.evaluate(findTarget, { selector, share: random(), avoided: AVOIDED });
  if (!point) return page.keyboard.press("Escape");
  return page.mouse.click(point.x, point.y, { button: kind > 0.95 ? "right" : "left" });
}

test(`${ACTIONS} random actions cause no panic (seed ${SEED})`, () =>
  playground.visit({ paused: false, motion: "no-preference" }, async (/** @type {Page} */ page) => {
    await ready(page);
    const random = randomFrom(SEED);
    for (let done = 0; done < ACTIONS; done += 1) {
      await act(page, random);
      await page.evaluate(() => new Promise((resolve) => setTimeout(resolve, 40)));
      assert.equal(await page.locator("#rescue:visible").count(), 0, `the page failed at action ${done}`);
    }
  }));

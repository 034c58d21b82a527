// Online Boutique: the speed of the App view under traffic, and of the editor's findings.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { link } from "./link.mjs";
import { paste, play, see } from "./screen.mjs";
import { ready } from "./wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

const requestsPerSecond = 25;
const measuredMs = 20_000;

function boutique() {
  const folder = process.env.ORRERY_CONFORMANCE;
  if (!folder) throw new Error("Online Boutique's manifest is in the folder that ORRERY_CONFORMANCE names");
  return readFileSync(join(folder, "calls/manifests/boutique.yaml"), "utf8");
}

/**
 * Prints the median time from a key to the editor's findings. Each key makes or corrects a typo
 * in the selector of a last Service, so half of the checks also try a fix.
 *
 * @param {Page} page
 */
export async function measureFindings(page) {
  await ready(page);
  const service = "apiVersion: v1\nkind: Service\nmetadata: {name: extra}\nspec:\n  ports: [{port: 8080}]";
  await paste(page, `${boutique()}\n---\n${service}\n  selector:\n    app: frontend`);
  await see(page, ".problems__head", /valid/i);
  const times = [];
  for (let key = 0; key < 20; key += 1) times.push(await page.evaluate(timeKey, key % 2 === 0));
  console.log(`findings-boutique-browser ${times.sort((a, b) => a - b)[times.length / 2].toFixed(1)} ms`);
}

/**
 * Runs in the page: types a letter or deletes it, and returns the time until the findings follow.
 *
 * @param {boolean} isTypo
 * @returns {Promise<number>}
 */
function timeKey(isTypo) {
  return new Promise((resolve) => {
    const start = performance.now();
    const observer = new MutationObserver(() => {
      if (document.querySelector(".problems")?.textContent?.includes("app=frontendx") !== isTypo) return;
      observer.disconnect();
      resolve(performance.now() - start);
    });
    observer.observe(document.body, { subtree: true, childList: true, characterData: true });
    document.execCommand(isTypo ? "insertText" : "delete", false, "x");
  });
}

/**
 * Prints the simulated seconds in each real second, at the highest speed.
 *
 * @param {{ visit: (options: object, body: (page: Page) => Promise<void>) => Promise<void> }} playground
 */
export function measureBoutique(playground) {
  const hash = link(`# Online Boutique
cluster teaching
file boutique.yaml <<EOF
${boutique()}
EOF
$ kubectl apply -f boutique.yaml
wait 120s
$ traffic start frontend-external --rate ${requestsPerSecond}
wait 2s
`);
  return playground.visit({ hash, query: { view: "app" }, motion: "no-preference" }, async (page) => {
    await ready(page);
    const answered = async () => {
      const text = await page.locator(".users").innerText();
      return Number(/([\d,]+)\s+answered/.exec(text)?.[1].replaceAll(",", ""));
    };
    await page.locator(".app-edge--active .app-edge__label").first().waitFor();
    await play(page);
    // These keys choose the highest speed.
    for (const key of "llllll") await page.locator(".scrubber").press(key);
    const before = await answered();
    const start = Date.now();
    await page.waitForTimeout(measuredMs);
    const simulatedMs = (((await answered()) - before) / requestsPerSecond) * 1000;
    console.log(`boutique-browser ${(simulatedMs / (Date.now() - start)).toFixed(1)} x`);
  });
}

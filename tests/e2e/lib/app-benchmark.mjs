// The speed of the App view with Online Boutique under traffic.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { link } from "./link.mjs";
import { play } from "./screen.mjs";
import { ready } from "./wait.mjs";

/** @typedef {import("playwright-core").Page} Page */

const requestsPerSecond = 25;
const measuredMs = 20_000;

/**
 * Prints the simulated seconds in each real second, at the highest speed.
 *
 * @param {{ visit: (options: object, body: (page: Page) => Promise<void>) => Promise<void> }} playground
 */
export function measureBoutique(playground) {
  const folder = process.env.ORRERY_CONFORMANCE;
  if (!folder) throw new Error("boutique reads its manifest from the folder that ORRERY_CONFORMANCE names");
  const hash = link(`# Online Boutique
cluster teaching
file boutique.yaml <<EOF
${readFileSync(join(folder, "calls/manifests/boutique.yaml"), "utf8")}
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

// A rollout of six pods that breaks its spread constraint, and the speed of its reruns.

import { link } from "./link.mjs";
import { ready } from "./wait.mjs";

/** @import { Page } from "playwright-core" */

export const SKEWED = `cluster teaching
nodes 3 cpu=2 memory=4Gi zones=3
seed 3
file web.yaml <<EOF
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 6
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      topologySpreadConstraints:
      - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}
      containers: [{name: web, image: nginx}]
EOF
$ kubectl apply -f web.yaml
wait 30s
$ kubectl rollout restart deploy/web
wait 60s
`;

/**
 * Prints the times from *Run it 20 times* until the twenty runs have ended, and until the twenty
 * with the fix have ended too.
 *
 * @param {{ visit: (options: object, body: (page: Page) => Promise<void>) => Promise<void> }} playground
 */
export function measureReruns(playground) {
  return playground.visit({ hash: link(SKEWED) }, async (page) => {
    await ready(page);
    await page.locator(".application__spread").click();
    const start = page.locator("#run-again");
    await start.click();
    const began = performance.now();
    for (const [name, count] of Object.entries({ reruns: 20, "reruns-with-fix": 40 })) {
      await page.waitForFunction((runs) => document.querySelectorAll(".spread__run:enabled").length >= runs, count);
      console.log(`${name}-browser ${(performance.now() - began).toFixed(0)} ms`);
    }
  });
}

// The branch comparison: two branches side by side, both driven by the time bar.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden, resize } from "./lib/fit.mjs";
import { link } from "./lib/link.mjs";
import { sizes } from "./lib/playground.mjs";
import { pods, press, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

/** Two branches with the same running pod, whose readiness probe fails on the second. */
const unreadyBranch = link(`cluster teaching
file web.yaml <<EOF
apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  containers:
    - name: web
      image: busybox
      command: [sh, -c, "touch /tmp/ok; sleep 3600"]
      readinessProbe: {exec: {command: [cat, /tmp/ok]}, periodSeconds: 1}
EOF
$ kubectl apply -f web.yaml
wait 20s
back 1 write
$ kubectl exec web -- rm /tmp/ok
wait 10s
`);

test("a comparison lists and draws what differs, follows the time, and ends with Escape", () =>
  playground.visit({ hash: unreadyBranch, size: sizes.laptop }, async (page) => {
    await ready(page);
    await page.locator("#branch-menu").click();
    await page.getByRole("group", { name: "Compare with" }).getByRole("menuitem").first().click();
    const row = page.locator(".compare__table tr", { hasText: "pod/web" });
    assert.match(await row.innerText(), /0\/1 Running, node-\d\s+1\/1 Running, node-\d/);
    const maps = page.locator(".compare__map");
    await pods(maps.last(), "ready").waitFor();
    assert.equal(await pods(maps.first(), "ready").count(), 0);
    assert.deepEqual(await hidden(page, ".compare .pod-card--changed", 2), []);
    await assertAccessible(page);

    await resize(page, sizes.phone);
    assert.deepEqual(await hidden(page, ".compare__table tr", 2), []);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), sizes.phone.width);
    await resize(page, sizes.laptop);
    await press(page, /^Diverged at/);
    await see(page, ".compare__count", "No differences");
    assert.equal(await maps.locator(".pod-card--changed").count(), 0);
    await page.locator(".compare").press("Escape");
    await page.locator("#branch-menu:focus").waitFor();
    assert.equal(await maps.count(), 0);
  }));

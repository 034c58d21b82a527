// The branch comparison: two branches side by side, both driven by the time bar.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden, resize } from "./lib/fit.mjs";
import { link } from "./lib/link.mjs";
import { sizes, variants } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

const uiText = {
  en: { compare: "Compare with", end: "End comparison", same: /No differences/ },
  ko: { compare: "비교 대상", end: "비교 종료", same: /두 브랜치가 같습니다/ },
};

/** Runs a command and waits for the expected output. */
async function run(page, line, printed) {
  const input = page.locator("#terminal-input");
  await input.fill(line);
  await input.press("Enter");
  await page.locator(".terminal__line", { hasText: printed }).last().waitFor();
  await idle(page);
}

/** Plays the simulation until `pods` pods are running. */
async function playUntil(page, pods) {
  const play = page.locator(".transport__button--main");
  await play.click();
  await page.locator(".pod__face", { hasText: "Running" }).nth(pods - 1).waitFor();
  await play.click();
}

/** Creates a second branch with one more pod and compares it with the first. */
async function compare(page, ui) {
  await ready(page);
  await run(page, "kubectl create deployment web --image=nginx", "created");
  await playUntil(page, 1);
  await page.locator(".scrubber").focus();
  await page.keyboard.press("ArrowLeft");
  await page.locator(".rewound").waitFor();
  await idle(page);
  await run(page, "kubectl scale deployment web --replicas=2", "scaled");
  await playUntil(page, 2);
  await page.locator("#branch-menu").click();
  await page.getByRole("group", { name: ui.compare }).getByRole("menuitem").first().click();
  await page.locator(".compare__map svg").nth(1).waitFor();
  await idle(page);
}

const marks = (page, side) => page.locator(".compare__map").nth(side).locator("path[stroke-linecap]");

for (const variant of twins(variants)) {
  test(`differences between branches are highlighted and listed (${variant.name})`, () =>
    playground.visit(variant, async (page) => {
      const ui = uiText[variant.lang];
      await compare(page, ui);
      const row = page.locator(".compare__table tr", { hasText: "deployment/web" });
      assert.match(await row.innerText(), /2\/2\s+1\/1/);
      assert.ok((await marks(page, 0).count()) > 0, "objects unique to this branch are highlighted");
      await assertAccessible(page);
      // The branches are identical before they diverge.
      await page.locator(".compare__head .button").click();
      await page.locator(".compare__count", { hasText: ui.same }).waitFor();
      await idle(page);
      assert.equal(await marks(page, 0).count(), 0);
      await page.getByRole("button", { name: ui.end }).click();
      await page.locator(".stage__port").waitFor();
      await page.locator("#branch-menu:focus").waitFor();
    }));
}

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

for (const lang of twins(["en", "ko"])) {
  test(`the table is in view and lists a pod that is ready on one branch only (${lang})`, () =>
    playground.visit({ lang, hash: unreadyBranch }, async (page) => {
      await ready(page);
      await page.locator("#branch-menu").click();
      const others = page.getByRole("group", { name: uiText[lang].compare });
      await others.getByRole("menuitem").first().click();
      const row = page.locator(".compare__table tr", { hasText: "pod/web" });
      assert.match(await row.innerText(), /0\/1 Running, node-\d\s+1\/1 Running, node-\d/);
      for (const size of [sizes.phone, sizes.tablet, { width: 1280, height: 720 }]) {
        await resize(page, size);
        assert.deepEqual(await hidden(page, ".compare__table tr", 2), [], String(size.width));
      }
      assert.deepEqual(await hidden(page, ".compare__map", 2), []);
    }));
}

test("both branches follow the time bar, and Escape ends the comparison", () =>
  playground.visit({}, async (page) => {
    await compare(page, uiText.en);
    const count = page.locator(".compare__count");
    const before = await count.innerText();
    const play = page.locator(".transport__button--main");
    await play.click();
    await page.waitForFunction(
      (text) => document.querySelector(".compare__count").innerText !== text,
      before,
    );
    await play.click();
    await page.locator(".compare").focus();
    await page.keyboard.press("Escape");
    await page.locator(".stage__port").waitFor();
  }));

test("the maps are stacked on a phone", () =>
  playground.visit({}, async (page) => {
    await compare(page, uiText.en);
    await page.setViewportSize(sizes.phone);
    await page.waitForFunction(() => {
      const [first, second] = document.querySelectorAll(".compare__side");
      return second.offsetTop >= first.offsetTop + first.offsetHeight;
    });
    const width = await page.evaluate(() => document.documentElement.scrollWidth);
    assert.equal(width, sizes.phone.width, "no horizontal overflow");
    await assertAccessible(page);
  }));

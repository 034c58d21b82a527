// First steps, taken as a beginner takes them: by the page's buttons and the lessons' own hints.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden } from "./lib/fit.mjs";
import { link } from "./lib/link.mjs";
import { failures, outage } from "./lib/network.mjs";
import { advance, button, foot, solved, stored, type, uiText } from "./lib/player.mjs";
import { sizes } from "./lib/playground.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

const laptop = { width: 1280, height: 720 };
const title = (page, text) => page.locator(".player__head", { hasText: text }).waitFor();

/** Plays a lesson to its task, opens every hint, and clicks the commands of the last. */
async function solveByHints(page, ui) {
  await advance(page, ui);
  while (await button(foot(page), ui.hint).count()) await button(foot(page), ui.hint).click();
  await page.locator(".player__hint").last().locator(".prose__command").last().click();
  await solved(page).waitFor();
}

test("Learn opens on First steps, downloads only the lesson that is opened, and Next follows the path", () => {
  const downloads = [];
  const prepare = (page) => page.on("request", (request) => downloads.push(...(/lazy\/lessons\/\w+\/(?!glossary)(.*)/.exec(request.url())?.slice(1) ?? [])));
  return playground.visit({ size: laptop, prepare }, async (page) => {
    await ready(page);
    await page.locator("#learn-button").click();
    await page.locator("#learn-title", { hasText: "First steps" }).waitFor();
    assert.deepEqual([await page.locator(".learn__link").count(), downloads], [16, []]);
    await assertAccessible(page);
    await button(page, "Start").click();
    await title(page, "What is a pod?");
    assert.deepEqual(downloads.toSorted(), ["first-pod.case.txt", "first-pod.en.md.txt"]);

    await solveByHints(page, uiText.en);
    assert.equal(await stored(page), "orrery-progress 1\nsolved first-pod\n");
    await page.reload();
    await solved(page).waitFor();
    await page.locator(".header__lang").click();
    await title(page, "파드란");
    await button(foot(page), "다음 레슨").click();
    await title(page, "어디");
    assert.deepEqual(downloads.filter((file) => file.startsWith("first-node")).toSorted(), ["first-node.case.txt", "first-node.ko.md.txt"]);
    await page.locator("#learn-button").click();
    assert.equal(await page.locator(".learn__link[aria-current]").getAttribute("href"), "?lang=ko#example=first-node");
  });
});

test("a slider scales the Deployment at once, on a phone", () =>
  playground.visit({ lang: "ko", theme: "dark", size: sizes.phone, hash: "example=first-deployment" }, async (page) => {
    const [ui, slider] = [uiText.ko, page.getByRole("slider", { name: /replicas/ })];
    const go = button(foot(page), ui.next).or(button(foot(page), ui.noIdea)).or(button(foot(page), ui.show)).first();
    for (await go.waitFor(); !(await slider.count()); await go.waitFor()) await go.click();
    await slider.press("End");
    await page.locator(".pod__face").nth(5).waitFor();
    assert.equal(await slider.getAttribute("aria-valuetext"), "6");
    assert.deepEqual(await hidden(page, ".player__control, .player__foot .button"), []);
    await assertAccessible(page);
    await solveByHints(page, ui);
  }));

test("on a phone, an action opens its own file, and Apply leads to the picture", () =>
  playground.visit({ size: sizes.phone, hash: "example=settings" }, async (page) => {
    await page.locator(".cm-line", { hasText: "kind: ConfigMap" }).waitFor();
    await button(page.locator(".problems"), /^Apply/).click();
    await page.locator(".pod-card .cited", { hasText: "BANNER=Welcome" }).first().waitFor();
  }));

test("the terminal is one Tab from a task, marks cited output, and a broken check comes into view", () => {
  const text = "> A paragraph.\n".repeat(30);
  const script = `# T\ncluster bare\ntask S\n${text}show output created\ngoal namespace/a\nalways no namespace/b\n`;
  return playground.visit({ size: laptop, hash: link(script) }, async (page) => {
    await page.locator(".player__count").waitFor();
    await page.locator("#player-heading").press("Tab");
    await page.keyboard.press("Enter");
    await page.locator("#terminal-input:focus").waitFor();
    await type(page, "kubectl create namespace b");
    await page.locator("mark.cited", { hasText: "created" }).waitFor();
    await page.waitForFunction(() => document.querySelector(".player__body").scrollTop > 0);
    assert.match(await page.locator(".player__check--broken").innerText(), /Press Reset/);
    const check = await page.locator(".player__check--broken").boundingBox();
    const body = await page.locator(".player__body").boundingBox();
    assert.ok(check.y >= body.y && check.y + check.height <= body.y + body.height);
    await assertAccessible(page);
  });
});

test("on a phone, Reset keeps the editor, and a second click on Skip ahead stays in the lesson", () => {
  const file = "file a.yaml <<EOF\n{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: a, image: nginx}]}}\nEOF\n";
  const action = "action S\nshow files a.yaml\n$ kubectl create namespace b\ngoal namespace/b\n";
  const script = `cluster bare\n${file}$ kubectl apply -f a.yaml\n${action}beat T\nwait 10m\n`;
  return playground.visit({ size: sizes.phone, hash: link(script), realTime: true }, async (page) => {
    await title(page, "Lesson");
    await button(page.locator(".problems"), /^Apply/).click();
    await page.locator(".pod__face").waitFor();
    await page.locator("#tab-editor").click();
    await button(foot(page), "Reset").click();
    await button(foot(page), "Reset").waitFor();
    await page.waitForTimeout(800);
    assert.ok(await page.locator(".cm-content").isVisible());

    await button(foot(page), "Show me").click();
    await button(foot(page), "Next").click();
    await button(foot(page), "Skip ahead").waitFor();
    const isHitAtOnce = page.waitForFunction(() => {
      const keep = document.querySelector(".player__after-skip");
      const box = keep?.getBoundingClientRect();
      return keep && [document.elementFromPoint(box.x + 9, box.y + 9) === keep];
    });
    await button(foot(page), "Skip ahead").click();
    assert.deepEqual(await (await isHitAtOnce).jsonValue(), [false]);
    await button(foot(page), uiText.en.keep).click();
    await page.locator(".player").waitFor({ state: "detached" });
  });
});

test("on a tablet, a mistake leaves the file readable, and a toast does not cover Apply", () => {
  const script = "cluster bare\nfile a.yaml <<EOF\nkind: Pod\nEOF\ntask S\nshow files a.yaml\ngoal namespace/a\n";
  return playground.visit({ size: { width: 768, height: 1024 }, hash: link(script) }, async (page) => {
    await page.locator(".player__count").waitFor();
    await page.locator(".problems--listed").waitFor();
    const editor = await page.locator(".cm-scroller").boundingBox();
    assert.ok(editor.width > 400 && editor.height > 100, JSON.stringify(editor));
    const corner = await page.locator(".toasts").evaluate((it) => it.getBoundingClientRect().bottom);
    assert.ok(corner < editor.y);
  });
});

test("on a phone, a lesson brings the root cause into view", () =>
  playground.visit({ size: sizes.phone, hash: "example=root-cause" }, async (page) => {
    await button(foot(page), "Next").click();
    await button(foot(page), "Show me").click();
    await page.waitForFunction(() => {
      const card = document.querySelector(".app-card--cause")?.getBoundingClientRect();
      const port = document.querySelector(".app__port").getBoundingClientRect();
      return card && card.top >= port.top && card.bottom <= port.bottom;
    });
  }));

test("a choice does not outlive its question", () => {
  const step = "## S\n### Ask\nHow many?\n\n- `0` None.\n- `1` One.\n";
  const script = `cluster bare\n${"beat\nask ? pod/default\nwait 1s\n".repeat(2)}text en <<EOF\n# T\n${step.repeat(2)}EOF\n`;
  return playground.visit({ size: laptop, hash: link(script) }, async (page) => {
    await page.locator(".player").getByRole("radio").first().check();
    await button(foot(page), "Play and find out").click();
    await button(foot(page), "Next").click();
    await page.locator(".player").getByRole("radio").first().waitFor();
    assert.equal(await page.locator(".player").getByRole("radio", { checked: true }).count(), 0);
  });
});

test("the last lesson of First steps ends its path", () =>
  playground.visit({ size: laptop, hash: "example=first-shop" }, async (page) => {
    for (let task = 0; task < 3; task++) {
      await solveByHints(page, uiText.en);
      await button(foot(page), "Next").click();
      await solved(page).waitFor({ state: "detached" });
    }
    await button(foot(page), "More lessons").click();
    await page.locator(".learn__link--solved", { hasText: "empty file" }).waitFor();
    await page.getByRole("link", { name: /^Running in production/ }).click();
    await page.locator(".learn__link", { hasText: "Canary" }).waitFor();
    await page.goBack();
    await page.locator("#learn-title", { hasText: "First steps" }).waitFor();
  }));

test("a lesson whose download failed opens after a retry", () => {
  const lost = outage(/\/lazy\/lessons\/\w+\/first-pod\.en/, failures.aborted);
  return playground.visit({ ...lost.options, query: { learn: "1" } }, async (page) => {
    await ready(page);
    await button(page, "Start").click();
    await page.locator("#download-error").waitFor();
    lost.repair();
    await page.locator("#download-retry").click();
    await title(page, "What is a pod?");
  });
});

test("a lesson's text has bold, https links and tables, and no other markup", () => {
  const text = "**a** [b](https://example.org/) [c](javascript:d) <i>e</i>\n\n| f |\n|---|\n| g |";
  const script = `cluster bare\nbeat\nwait 1s\ntext en <<EOF\n# T\n## S\n${text}\nEOF\n`;
  return playground.visit({ hash: link(script) }, async (page) => {
    const body = page.locator(".player__body");
    await body.getByRole("columnheader", { name: "f" }).waitFor();
    assert.deepEqual(await body.locator("b, a, i, td").allTextContents(), ["a", "b", "g"]);
    assert.equal(await body.getByRole("link").getAttribute("href"), "https://example.org/");
    await body.getByText("[c](javascript:d) <i>e</i>").waitFor();
  });
});

test("a file that the lesson rewrites stays one file, and Apply solves the task in a small embed", () =>
  playground.visit({ size: { width: 600, height: 400 }, query: { embed: "1" }, hash: "example=first-manifest" }, async (page) => {
    await advance(page, uiText.en);
    assert.equal(await page.getByText(/shop-\d\.yaml/).count(), 0);
    assert.deepEqual(await hidden(page, ".cm-line", 10), []);
    await page.locator(".cm-line", { hasText: "acme/shop:2" }).click();
    await page.keyboard.press("Home");
    await page.keyboard.insertText("    ");
    await button(page, /^Apply/).click();
    await solved(page).waitFor();
  }));

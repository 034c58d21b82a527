// Embeds: refused manifests, the link to the full page, the poster, and the host page's language.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { embedSizes, hidden, overlapping, resize } from "./lib/fit.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

const languages = [
  { lang: "en", theme: "light", refused: "could not apply", lesson: "Start the lesson", title: /Commit rule/ },
  { lang: "ko", theme: "dark", refused: "적용하지 못했습니다", lesson: "레슨 시작하기", title: /그림 8/ },
];
const embed = (view = "placement") => ({ query: { embed: "1", view }, size: embedSizes[0] });
const yaml = (text) => `yaml=${encodeURIComponent(text)}`;

for (const { lang, theme, refused, lesson, title } of twins(languages)) {
  test(`a refused manifest shows kubectl's error and offers no other example (${lang})`, () =>
    playground.visit({ lang, theme, ...embed(), hash: "example=rc-template" }, async (page) => {
      const report = page.locator(".apply-report--failed", { hasText: refused });
      await report.getByText('unknown field "spec.template.containers"').waitFor();
      assert.equal(await page.locator(".invitation").isVisible(), false);
      for (const size of embedSizes) {
        await resize(page, size);
        assert.deepEqual(await hidden(page, ".apply-report"), []);
        assert.deepEqual(await overlapping(page, ".apply-report", ".stage"), []);
      }
      await assertAccessible(page);
    }));

  test(`the poster shows a lesson's title and members, and opens at its first step (${lang})`, () =>
    playground.visit(
      { lang, theme, path: "embed/", hash: "example=figure-8", size: embedSizes[0] },
      async (page) => {
        await page.getByRole("heading", { name: title }).waitFor();
        for (const size of embedSizes) {
          await page.setViewportSize(size);
          assert.deepEqual(await hidden(page, ".member", 5), []);
          assert.deepEqual(await overlapping(page, ".poster__text", ".member"), []);
        }
        await page.getByRole("link", { name: lesson }).click();
        await page.locator(".player__progress", { hasText: /^1 \// }).waitFor();
        assert.doesNotMatch(page.url(), /play=/);
        await assertAccessible(page);
      },
    ));

  test(`Open full takes along what was done (${lang})`, () =>
    playground.visit({ lang, theme, ...embed("terminal,placement") }, async (page) => {
      await ready(page);
      await page.locator("#terminal-input").fill("kubectl create namespace mine");
      await page.keyboard.press("Enter");
      await page.getByText("namespace/mine created").first().waitFor();
      const opened = page.context().waitForEvent("page");
      await page.locator(".embed__open").click();
      const full = await opened;
      await full.locator(".page .terminal__line", { hasText: "namespace/mine created" }).waitFor();
      assert.equal(await full.locator("html").getAttribute("lang"), lang);
    }));
}

test("a manifest without pods shows what it created", () => {
  const hash = yaml("apiVersion: v1\nkind: Namespace\nmetadata:\n  name: dev\n");
  return playground.visit({ ...embed(), hash }, async (page) => {
    await page.locator(".apply-report:not(.apply-report--failed)").getByText("namespace/dev created").waitFor();
    assert.equal(await page.locator(".invitation").isVisible(), false);
  });
});

test("a manifest that lacks its namespace runs after its remedy", () =>
  playground.visit({ ...embed(), hash: "example=pod-dev" }, async (page) => {
    await page.locator(".apply-report").getByText('namespaces "dev" not found').waitFor();
    await page.locator("#problem-line").click();
    await page.locator(".embed__panel .application__problem").getByRole("button").first().click();
    await page.locator(".worker .pod").waitFor();
    assert.equal(await page.locator(".embed__panel").count(), 0);
  }));

test("a lesson's text is beside the map even if Details is a pane of its own", () =>
  playground.visit({ ...embed("placement,inspector"), hash: "example=spread" }, async (page) => {
    await page.locator("#player-heading").waitFor();
    assert.deepEqual(await hidden(page, "#player-heading, .stage", 2), []);
  }));

test("a plain iframe speaks the language of a host page of the same origin", () => {
  const body = `<!doctype html><html lang="ko"><title>Course</title><link rel="icon" href="icon.svg">
    <main><iframe src="embed/#example=spread"></iframe><iframe src="./?embed=1"></iframe></main>`;
  const prepare = (page) => page.route("**/course.html*", (route) => route.fulfill({ contentType: "text/html", body }));
  return playground.visit({ path: "course.html", prepare }, async (page) => {
    await page.frameLocator("iframe").first().getByText("레슨 시작하기").waitFor();
    await page.frameLocator("iframe").last().getByRole("link", { name: "전체 보기" }).waitFor();
  });
});

test("a refused block is explained at its line, waits, and runs once it is corrected", () => {
  const pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers: [{name: a, imgae: nginx}]";
  const query = { embed: "1", play: "1" };
  return playground.visit({ query, size: embedSizes[0], hash: yaml(pod) }, async (page) => {
    await page.locator(".problems__one", { hasText: /5:\d+.*image/ }).first().waitFor();
    await page.getByRole("button", { name: "Play", exact: true }).waitFor();
    await page.locator(".cm-content").fill(pod.replace("imgae", "image"));
    await page.getByRole("button", { name: "Apply", exact: true }).click();
    await page.locator(".pod__face", { hasText: "Running" }).waitFor();
  });
});

test("a poster shows what will come, and a click anywhere starts it", async () => {
  await playground.visit({ path: "embed/", query: { view: "raft", members: 5 } }, async (page) => {
    await page.getByRole("heading", { name: "Raft" }).waitFor();
    assert.equal(await page.locator(".member").count(), 5);
  });
  await playground.visit({ path: "embed/", hash: "example=deployment", size: embedSizes[0] }, async (page) => {
    assert.equal(await page.locator(".host .pod").count(), 3);
    await page.mouse.click(300, 150);
    await page.locator(".legend__ready", { hasText: "3/3" }).waitFor();
    await page.getByRole("button", { name: "Pause" }).click();
    for (const size of embedSizes) {
      await resize(page, size);
      assert.deepEqual(await hidden(page, ".legend__ready"), []);
    }
  });
});

// Embeds: the poster, the parts that `view` lists, the API, and being a guest on another page.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { embedSizes, hidden, overlapping, resize } from "./lib/fit.mjs";
import { button, nodes, openDetails, output, paste, pause, pods, press, printed, run, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

const size = { width: 700, height: 420 };

test("a poster starts a figure whose map has the frame, and stays in place under Details", () =>
  playground.visit({ path: "embed/", hash: "example=deployment", size }, async (page) => {
    assert.deepEqual(await hidden(page, ".host .pod", 3), []);
    await page.emulateMedia({ media: "print" });
    assert.match(await page.getByRole("link").innerText(), /#example=deployment$/);
    await page.emulateMedia({ media: "screen" });
    const entries = await page.evaluate(() => history.length);
    await page.mouse.click(300, 150);
    await pods(page, "ready").nth(2).waitFor();
    await pause(page);
    assert.equal(await page.evaluate(() => history.length), entries);

    const map = await page.locator(".map").boundingBox();
    assert.ok(map.width === 700 && map.height >= 310, JSON.stringify(map));
    await assertAccessible(page);
    const details = await openDetails(page, page.locator(".pod__face"));
    assert.deepEqual(await page.locator(".map").boundingBox(), map);
    await press(details, "Close");
    for (const other of embedSizes) {
      await resize(page, other);
      assert.deepEqual(await hidden(page, ".pod-card, .time-bar, .embed__open", 5), []);
    }
  }));

test("a reload and Open full keep the reader's work, until Start over", () =>
  playground.visit({ path: "embed/index.html", query: { view: "terminal" }, size }, async (page) => {
    const poster = page.url();
    await page.getByRole("link", { name: "Run this cluster" }).click();
    await ready(page);
    assert.equal(await page.locator(".time-bar, .map").count(), 0);
    await run(page, "kubectl create namespace mine", "namespace/mine created");
    const opened = page.context().waitForEvent("page");
    await page.getByRole("link", { name: "Open full" }).click();
    const full = await opened;
    await printed(full, "namespace/mine created");
    await full.close();

    await page.goto(poster);
    await page.getByRole("link", { name: "Continue" }).click();
    await printed(page, "namespace/mine created");
    const reloaded = page.waitForEvent("load");
    await press(page, "Start over");
    await reloaded;
    await ready(page);
    assert.equal(await output(page, "namespace/mine").count(), 0);
  }));

test("a refused manifest waits in the editor, and runs after a correction or a remedy", async () => {
  const pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers: [{name: a, imgae: nginx}]";
  const hash = `yaml=${encodeURIComponent(pod)}`;
  await playground.visit({ query: { embed: "1", play: "1" }, size, hash }, async (page) => {
    await see(page, ".problems__one", /5:\d+.*image/);
    await see(page, ".apply-report", "unknown field");
    await button(page, "Play").waitFor();
    assert.deepEqual(await hidden(page, "#apply, .apply-report > h2", 2), []);
    await paste(page, pod.replace("imgae", "image"));
    await press(page, "Apply");
    await pods(page, "ready").waitFor();
    assert.equal(await page.locator(".editor").count(), 0);
  });
  await playground.visit({ query: { embed: "1" }, size, hash: "example=pod-dev" }, async (page) => {
    await see(page, ".apply-report", 'namespaces "dev" not found');
    const details = await openDetails(page, page.locator("#problem-line"));
    await details.locator(".application__problem").getByRole("button").first().click();
    await pods(page, "ready").waitFor();
    await details.waitFor({ state: "detached" });
  });
});

test("a lesson opens at its first step, follows the color scheme, and obeys a presenter's remote", () =>
  playground.visit({ lang: "ko", path: "embed/", query: { theme: "" }, hash: "example=figure-8", size }, async (page) => {
    await see(page, "h1", "그림 8");
    assert.deepEqual(await hidden(page, ".member", 5), []);
    await page.getByRole("link", { name: "레슨 시작하기" }).click();
    await see(page, ".player__progress", /^1 \//);
    await ready(page);
    await page.emulateMedia({ colorScheme: "dark" });
    await page.locator("html[data-theme=dark]").waitFor();
    await assertAccessible(page);
    const next = page.locator(".player__next");
    await next.press("PageDown");
    await see(page, ".player__progress", /^2 \//);
    for (const other of embedSizes) {
      await resize(page, other);
      assert.deepEqual(await hidden(page, "#player-heading, .player__next, .embed__open", 3), []);
      assert.deepEqual(await overlapping(page, ".player", ".raft"), []);
    }
    await next.press("PageUp");
    await see(page, ".player__progress", /^1 \//);
    await next.press("PageUp");
    await page.locator(".embed :focus").waitFor({ state: "detached" });
  }));

test("the API shows every pane, refuses bad requests, and answers without animation frames", () =>
  playground.visit({ path: "embed/", size, realTime: true }, async (page) => {
    const cluster = await page.evaluateHandle(async () => {
      const { embed } = await import("./orrery.js");
      document.body.replaceChildren();
      return embed(document.body, { load: "eager", view: "placement,yaml,raft,time" }).ready;
    });
    const frame = page.frameLocator("iframe");
    await ready(frame);
    await press(frame, "Editor");
    await frame.locator(".editor").waitFor();
    const parts = {
      app: ".app",
      network: ".network",
      raft: ".raft",
      objects: ".dashboard",
      yaml: ".editor",
      placement: ".map",
      terminal: ".terminal__output",
      record: ".record",
      inspector: ".inspector",
    };
    for (const [name, selector] of Object.entries(parts)) {
      await cluster.evaluate((it, pane) => it.show(pane), name);
      await frame.locator(selector).first().waitFor();
    }

    const results = await cluster.evaluate(async (it) => {
      for (const message of [null, 7, "x", {}, { orrery: 1 }, { id: {}, type: [] }]) {
        it.frame.contentWindow.postMessage(message, "*");
      }
      const calls = [it.apply(12), it.exec({}), it.seek(-1), it.seek(NaN), it.step(1e9), it.show("<b>")];
      return (await Promise.allSettled(calls)).map(({ status }) => status);
    });
    assert.deepEqual(results, Array(6).fill("rejected"));
    assert.match(await cluster.evaluate((it) => it.getState()), /^s1\./);

    // The methods of the npm package need no playback.
    const shared = await cluster.evaluate(async (it) => {
      const events = [];
      const stop = await it.watch("pods", ({ type, object }) => events.push(`${type} ${object.status.phase}`));
      const missing = await it.run("kubectl get pod web");
      await it.run("kubectl run web --image=nginx");
      await it.advance(20);
      await stop();
      const [pod] = await it.list("pods");
      const refusal = await it.list("pots").catch(({ message }) => message);
      return { missing, events: [events[0], events.at(-1)], name: pod.metadata.name, refusal, link: await it.link() };
    });
    assert.deepEqual(shared.missing, { stdout: "", stderr: 'Error from server (NotFound): pods "web" not found\n', exitCode: 1 });
    assert.deepEqual([shared.name, ...shared.events], ["web", "ADDED Pending", "MODIFIED Running"]);
    assert.match(shared.refusal, /no resource of the type "pots"/);
    assert.match(shared.link, /\/index\.html#s1\./);
    const answer = await cluster.evaluate(async (it) => {
      it.frame.contentWindow.requestAnimationFrame = () => 1;
      await it.play();
      return it.exec("kubectl get namespace default -o name");
    });
    assert.equal(answer, "namespace/default");
  }));

test("a sandboxed embed leaves keys and wheel to its host until it is clicked", () => {
  const body = `<!doctype html><html lang="ko"><title>Course</title><link rel="icon" href="icon.svg">
    <main style="height: 3000px">
    <iframe width="700" height="420" sandbox="allow-scripts" src="./?embed=1&lang=en"></iframe>
    <iframe src="embed/#example=spread"></iframe></main>`;
  const prepare = (page) => page.route("**/course.html*", (route) => route.fulfill({ contentType: "text/html", body }));
  return playground.visit({ path: "course.html", prepare }, async (page) => {
    // A frame of the same origin has its host's language.
    await page.frameLocator("iframe").last().getByText("레슨 시작하기").waitFor();
    const pressed = await page.evaluateHandle(() => {
      const keys = [];
      addEventListener("keydown", (event) => keys.push(event.key));
      return keys;
    });
    const frame = page.frameLocator("iframe").first();
    await ready(frame);
    await nodes(frame).nth(2).waitFor();
    await page.keyboard.press("a");
    await page.mouse.move(300, 200);
    await page.mouse.wheel(0, 200);
    await page.waitForFunction(() => scrollY === 200);
    await frame.locator(".caption").click();
    await page.keyboard.press("b");
    await page.keyboard.press("Escape");
    await page.waitForFunction(() => document.activeElement.tagName !== "IFRAME");
    await page.keyboard.press("c");
    assert.deepEqual(await pressed.jsonValue(), ["a", "c"]);

    // The sandbox's own refusal would be logged as an error.
    await frame.locator("body").evaluate(() => (window.open = () => null));
    await frame.getByRole("link", { name: "Open full" }).click();
    assert.match(await frame.getByLabel("blocks new tabs").inputValue(), /^http/);
  });
});

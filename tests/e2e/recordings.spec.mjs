// Recorded lessons in an embed: they step without the engine, which takes over when it is needed.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { failures, files, hold, outage } from "./lib/network.mjs";
import { isExhaustive } from "./lib/scope.mjs";
import { press, printed, see } from "./lib/screen.mjs";
import { dist } from "./lib/server.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle } from "./lib/wait.mjs";

const size = { width: 700, height: 420 };
const embedOf = (name, query = {}) => ({ query: { embed: "1", ...query }, hash: `example=${name}`, size, waitFor: "#player-heading" });
const heading = (page) => page.locator("#player-heading").innerText();
const notice = (page) => page.locator(".loading-engine");

/** Presses a button of the player and waits for another step. */
async function turn(page, button) {
  const before = await page.locator('.player__steps [aria-current="step"]').textContent();
  await page.locator(button).click();
  await page.locator('.player__steps [aria-current="step"]').filter({ hasNotText: new RegExp(`^${before}$`) }).waitFor({ state: "attached" });
}
const next = (page) => turn(page, ".player__next");
const back = (page) => turn(page, ".player__previous");

test("recordings step to their end and back without the engine", async () => {
  const names = /data-recorded="([^"]*)"/.exec(readFileSync(`${dist}index.html`, "utf8"))[1].split(" ");
  assert.ok(names.length >= 25, String(names));
  const from = playground.server.requests.length;
  // A test of the presenter holds every step of every recording against the engine.
  const sample = names.filter((_, index) => index % 4 === 0);
  for (const name of isExhaustive ? names : sample) {
    await playground.visit(embedOf(name), async (page) => {
      const first = await heading(page);
      const steps = await page.locator(".player__steps li").count();
      for (let step = 1; step < steps; step += 1) await next(page);
      for (let step = 1; step < steps; step += 1) await page.locator(".player__previous").dispatchEvent("click");
      await idle(page);
      assert.equal(await heading(page), first, name);
      assert.equal(await notice(page).count(), 0, name);
    });
  }
  assert.deepEqual(playground.server.requests.slice(from).filter((path) => /engine-|descriptions|editor/.test(path)), []);
});

test("a command leaves a recording at its first, a middle and its last step", async () => {
  for (const [step, values] of [[1, "blue"], [4, "green default-scheduler"], [7, "green other"]]) {
    const engine = hold(files.engineWasm);
    await playground.visit({ ...embedOf("etcd", { step, view: "placement,terminal" }), prepare: engine.prepare }, async (page) => {
      await page.locator(".inside").waitFor();
      const text = await heading(page);
      await page.locator(".terminal__input").fill("echo found: $(kubectl get configmaps,pods -o jsonpath='{.items[*].data.color} {.items[*].spec.schedulerName}' | xargs).");
      await page.keyboard.press("Enter");
      await notice(page).waitFor();
      await see(page, ".terminal__queued", "echo found");
      engine.release();
      await printed(page, `found: ${values}.`);
      assert.equal(await notice(page).count(), 0);
      assert.equal(await heading(page), text);
    });
  }
});

test("after a failed download the steps still turn, and a retry shows what was clicked", async () => {
  const engine = outage(files.engineWasm, failures.aborted);
  await playground.visit({ ...embedOf("components", { figure: "components" }), ...engine.options }, async (page) => {
    const pod = page.locator(".pod__face").first();
    await pod.click();
    await page.locator("#download-error").waitFor();
    await press(page.locator(".page__details"), "Close");
    await next(page);
    await pod.dispatchEvent("click");
    await see(page, ".page__details", "Loading the simulation");
    engine.repair();
    await page.locator("#download-retry").click();
    await see(page, ".page__details", /web-5zftt/);
    await press(page.locator(".page__details"), "Close");
    assert.equal(await page.locator('.player__steps [aria-current="step"]').textContent(), "2");
  });
});

test("a reload and Open full keep the step, and a lesson plays on without its recording", async () => {
  await playground.visit(embedOf("one-heartbeat"), async (page) => {
    await next(page);
    await next(page);
    const text = await heading(page);
    await page.reload();
    await see(page, "#player-heading", text);
    const opened = page.context().waitForEvent("page");
    await page.getByRole("link", { name: "Open full" }).click();
    const full = await opened;
    await see(full, "#player-heading", text);
    assert.doesNotMatch(full.url(), /step=/);
    await full.close();
  });
  const missing = outage(/\/one-heartbeat\.bin/, failures["not found"]);
  await playground.visit({ ...embedOf("one-heartbeat", { step: "4" }), ...missing.options }, async (page) => {
    await see(page, "#player-heading", "One heartbeat is enough");
    await back(page);
  });
});

test("the field descriptions come with the first kubectl explain", () =>
  playground.visit({ query: { embed: "1", view: "terminal" }, size }, async (page) => {
    const from = playground.server.requests.length;
    const downloads = () => playground.server.requests.slice(from).filter((path) => path.endsWith("descriptions.txt")).length;
    for (const [line, output, count] of [["kubectl get nodes", "node-1", 0], ["kubectl explain pod.spec.nodeName", "NodeName indicates", 1]]) {
      await page.locator(".terminal__input").fill(line);
      await page.keyboard.press("Enter");
      await printed(page, output);
      assert.equal(downloads(), count);
    }
  }));

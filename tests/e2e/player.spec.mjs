// One player for every kind of lesson, in the page and in small frames.

import assert from "node:assert/strict";
import { hidden, resize } from "./lib/fit.mjs";
import { playground, test } from "./lib/test.mjs";
import { enter, firstVisit, press, see, snippetAddress } from "./lib/visitor.mjs";

const visit = firstVisit(playground);
const frames = [600, 390].map((width) => ({ width, height: 400 }));

test("narrated lessons, large ones and those of the course have the same layout", async () => {
  const places = new Set();
  for (const name of ["one-heartbeat", "silent-node", "large-spread"]) {
    await visit({ hash: `example=${name}` }, async (page) => {
      await see(page, ".player__foot", "Back");
      places.add(JSON.stringify(await page.locator(".player").boundingBox()));
      assert.equal(await page.locator(".terminal").isVisible(), name === "silent-node", name);
    });
  }
  assert.equal(places.size, 1);
});

test("a lesson ends with the next one, and leaving returns to the visitor's cluster", () =>
  visit({}, async (page) => {
    await enter(page, "kubectl create namespace mine");
    await press(page, "Examples");
    await page.getByRole("menuitem", { name: "One heartbeat" }).click();
    await page.locator(".player__steps button").nth(4).click();
    await see(page, ".player__end", "The leader sends heartbeats");
    await press(page, "Next lesson");
    await see(page, ".player__head", "One write");
    await press(page, "Leave lesson");
    await see(page, ".terminal__line", "namespace mine");
  }));

test("the poster of a shared lesson names it, and starts it at its first step", () =>
  visit({ hash: "example=one-write" }, async (page) => {
    await page.locator(".player__steps button").nth(3).click();
    await see(page, ".player__progress", "4 /");
    await page.locator("#share-button").click();
    await page.goto(await snippetAddress(page));
    await page.getByRole("heading", { name: "One write" }).waitFor();
    assert.doesNotMatch(await page.locator("#run").getAttribute("href"), /play=/);
    await page.locator("#run").click();
    await see(page, ".player__progress", "1 /");
  }));

// A lesson about time, two with long questions, and one with three workloads.
const asking = { "silent-node": "en", "one-command": "en", manifests: "ko", filter: "ko" };
for (const [name, lang] of Object.entries(asking)) {
  test(`every question of ${name} is in view with its choices, counts and clock (${lang})`, () =>
    visit({ lang, query: { embed: "1" }, hash: `example=${name}`, size: frames[0] }, async (page) => {
      const problems = [];
      const last = page.locator(".player__foot > .button:not([disabled], .player__previous)").last();
      while ((await page.locator(".player__end").count()) === 0) {
        for (const size of (await page.locator(".player--asking").count()) ? frames : []) {
          await resize(page, size);
          const parts = ".player__question, .player__choices > *, .player__clock, .player__foot > *";
          const found = [...(await hidden(page, parts, 6)), ...(await hidden(page, ".legend__ready", 0))];
          problems.push(...found.map((it) => `${size.width}: ${it}`));
        }
        // A task is passed by its solution, which is the button before the one that waits.
        await last.waitFor();
        await page.evaluate(() => {
          const buttons = ".player__foot > .button:not([disabled], .player__previous, .player__wait)";
          if (!document.querySelector(".player__end")) [...document.querySelectorAll(buttons)].at(-1)?.click();
          return new Promise(requestAnimationFrame);
        });
      }
      assert.deepEqual(problems, []);
    }));
}

test("Share, pressed while a lesson opens, shares that lesson", () =>
  visit({}, async (page) => {
    await press(page, "Examples");
    await page.getByRole("menuitem", { name: "Node failure" }).evaluate((/** @type {HTMLElement} */ item) => {
      item.click();
      document.getElementById("share-button")?.click();
    });
    assert.match(await page.locator(".dialog").getByRole("tabpanel").innerText(), /Node%20failure/);
  }));

test("Keep playing lets time run", () =>
  visit({ hash: "example=lost-node" }, async (page) => {
    await page.locator(".player__steps button").nth(4).click();
    await press(page, "Keep playing");
    await see(page, ".caption__state", "Playing");
  }));

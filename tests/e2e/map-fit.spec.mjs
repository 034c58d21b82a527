// The map fits its box: in every step of every lesson in an embed, and in the page's windows.

import assert from "node:assert/strict";
import { test } from "node:test";
import { assertLessonFits, embedded, hidden, lessons } from "./lib/fit.mjs";
import { overlapping, resize, truncated } from "./lib/fit.mjs";
import { sizes, usePlayground } from "./lib/playground.mjs";
import { ready } from "./lib/wait.mjs";

const playground = usePlayground();

const crown = ".part--leader .icon";
const pod = (text) => `.card .pod:has-text("${text}")`;

/** What each step speaks of besides the nodes, by lesson and step. */
const subjects = {
  spread: { 2: [".legend__entry--changed"], 3: [pod("web")], 5: [pod("web")] },
  pending: { 1: [".lane .pod", ".lane__reason"], 2: [".lane__reason"], 3: [pod("small")] },
  "lost-node": {
    2: ["#map-kubelet-node-2", '.card--off .card__word:text-is("Ready")'],
    3: ['.card--off .card__word:text-is("NotReady")'],
    4: [pod("Terminating")],
    5: ["#map-kubelet-node-2"],
  },
  autoscaler: { 2: [pod("load")], 3: [pod("shop")] },
  "stuck-update": { 3: [pod("Image")] },
  "over-quota": { 2: [".pod--uncreated", ".lane__reason"] },
  "lost-master": {
    1: [`#map-etcd-master-3${crown}`],
    2: [crown, ".master .badge--off", ".master .card__state"],
  },
  "bare-metal": { 2: ["#map-kubelet-node-1"], 3: [pod("coredns"), pod("flannel")] },
  cloud: { 1: ["#map-kubelet-node-1", ".lane .pod"] },
};

/** Returns the problems of a map: something out of view, cut off or covered. */
async function problems(page, required = []) {
  const all = await Promise.all([
    hidden(page, ".canvas, .card, .part, .pod", 2),
    hidden(page, ".worker"),
    hidden(page, ".legend__ready", 0),
    truncated(page, ".card__name, .worker .card__word"),
    overlapping(page, ".invitation, .lane, .workers-title, .hub", ".card"),
    overlapping(page, ".pod", ".part, .bars, .card__head"),
    spilled(page),
    ...required.map((selector) => hidden(page, selector)),
  ]);
  return all.flat();
}

/** Returns a problem for each name, state or pod that sticks out of its component or card. */
function spilled(page) {
  const contents = page.locator(".part > [class^=part__], .card__head > *, .card .pod");
  return contents.evaluateAll((all) =>
    all.flatMap((element) => {
      const inner = element.getBoundingClientRect();
      const outer = element.closest(".part, .card").getBoundingClientRect();
      const isInside = inner.right <= outer.right && inner.bottom <= outer.bottom;
      return isInside ? [] : [`"${element.textContent}" sticks out`];
    }),
  );
}

// The map has the same labels in every lesson, so the lessons take turns with the languages.
for (const [index, name] of (await lessons("lessons")).entries()) {
  const lang = index % 2 ? "ko" : "en";
  test(`every step of ${name} fits every embed (${lang})`, () =>
    playground.visit(embedded(name, "placement", lang), (page) =>
      assertLessonFits(page, ".stage", (step) => problems(page, subjects[name]?.[step])),
    ));
}

for (const lang of ["en", "ko"]) {
  test(`the empty state covers no node, and no name is cut (${lang})`, () =>
    playground.visit({ lang }, async (page) => {
      await ready(page);
      for (const size of [...Object.values(sizes), { width: 1280, height: 720 }]) {
        await resize(page, size);
        const found = await problems(page, [".invitation .button", "#map-kube-proxy-node-3"]);
        assert.deepEqual(found, [], `${size.width}x${size.height}`);
      }
    }));
}

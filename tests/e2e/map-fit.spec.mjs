// The map fits its box: in every step of every lesson in an embed, and in the page's windows.

import assert from "node:assert/strict";
import { embedded, lessons, misfits, resize, walk } from "./lib/fit.mjs";
import { apart, inside, inView, uncut, violations } from "./lib/layout.mjs";
import { sizes } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

const crown = ".part--leader .icon";
const pod = (text) => inView(".card .pod", 1, new RegExp(text, "i"));
const offNode = (state) => inView(".card--off .card__word", 1, new RegExp(`^${state}$`));

/** What each step speaks of besides the nodes, by lesson and step. */
const subjects = {
  spread: { 2: [".legend__entry--changed"], 3: [pod("web")], 5: [pod("web")] },
  pending: { 1: [".lane .pod", ".lane__reason"], 2: [".lane__reason"], 3: [pod("small")] },
  "lost-node": {
    2: ["#map-kubelet-node-2", offNode("Ready")],
    3: [offNode("NotReady")],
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

/** Returns the rules of a map that must also show `required`: selectors, or further rules. */
const rules = (required = []) => [
  inView(".canvas, .card, .part, .pod", 2),
  inView(".worker"),
  inView(".legend__ready", 0),
  uncut(".card__name, .worker .card__word"),
  apart(".invitation, .lane, .workers-title, .hub", ".card"),
  apart(".pod", ".part, .bars, .card__head"),
  inside(".part > [class^=part__], .card__head > *, .card .pod", ".part, .card"),
  ...required.map((it) => (typeof it === "string" ? inView(it) : it)),
];

// The map has the same labels in every lesson, so the lessons take turns with the languages.
for (const [index, name] of (await lessons("lessons")).entries()) {
  const lang = index % 2 ? "ko" : "en";
  test(`every step of ${name} fits every embed (${lang})`, () =>
    playground.visit(embedded(name, "placement", lang), async (page) => {
      const problems = [];
      await walk(page, async (step) => {
        problems.push(...(await misfits(page, step, ".stage", rules(subjects[name]?.[step]))));
      });
      assert.deepEqual(problems, []);
    }));
}

for (const lang of twins(["en", "ko"])) {
  test(`the empty state covers no node, and no name is cut (${lang})`, () =>
    playground.visit({ lang }, async (page) => {
      await ready(page);
      for (const size of [...Object.values(sizes), { width: 1280, height: 720 }]) {
        await resize(page, size);
        const found = await violations(page, rules([".invitation .button", "#map-kubelet-node-3"]));
        assert.deepEqual(found, [], `${size.width}x${size.height}`);
      }
    }));
}

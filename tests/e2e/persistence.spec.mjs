// After a reload or Back, and from an address or a file, the page restores the cluster, the moment
// and any unfinished input.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { assertAccessible } from "./lib/accessibility.mjs";
import { installClock } from "./lib/clock.mjs";
import { drop, savedFile } from "./lib/files.mjs";
import { variants } from "./lib/playground.mjs";
import { isExhaustive, twins } from "./lib/scope.mjs";
import {
  apply, button, chooseFrom, chooseFromFile, nodes, openDetails, openView, output, paste, pause, playUntil, pods,
  press, printed, run, see, setSpeed, toast,
} from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";
import { elapse, eventually, idle, ready } from "./lib/wait.mjs";

const visit = (options, body) => playground.visit(options, (page) => ready(page).then(() => body(page)));
const prompt = (page) => page.locator("#terminal-input");

/** Runs in the page: returns all that must be restored. */
function readScreen() {
  const texts = (selector) => [...document.querySelectorAll(selector)].map((it) => it.textContent.trim());
  return {
    view: document.querySelector(".header__view[aria-current]").textContent,
    moment: document.querySelector(".scrubber").ariaValueNow,
    end: document.querySelector(".scrubber").ariaValueMax,
    pods: texts(".pod__face").sort(),
    nodes: texts(".map__chassis"),
    files: document.querySelector("#file-menu").textContent,
    text: texts(".cm-line").slice(0, 10),
    typing: document.querySelector("#terminal-input").value,
    selected: texts(".inspector__name"),
  };
}

/** Reads the screen once the simulation is idle, because a command runs briefly after its output. */
async function settledScreen(page) {
  await idle(page);
  return page.evaluate(readScreen);
}

async function assertRestored(page, before) {
  await ready(page);
  await eventually(async () => assert.deepEqual(await page.evaluate(readScreen), before));
}

/** Returns the address's fragment, which the page writes a second after the last change. */
async function updatedHash(page) {
  await idle(page);
  await elapse(page, 1500);
  return new URL(page.url()).hash;
}

async function startPods(page) {
  await apply(page);
  await setSpeed(page, 5);
  await playUntil(page, pods(page, "ready").nth(2));
}

/** Returns a text that is too long for an address, even when compressed. */
function longText(seed) {
  let state = seed;
  const next = () => (state = (state * 48271) % 2147483647).toString(36);
  return `# ${seed}\n# ${Array.from({ length: 4000 }, next).join("")}\n`;
}

const reload = (page) => page.reload();
const leaveAndGoBack = (page) => page.goto("about:blank").then(() => page.goBack());

/** Each change builds on those before it, so one interruption checks several. */
const changes = [
  { name: "pods run", make: startPods },
  { name: "a manifest is half typed", make: (page) => paste(page, "kind: Pod\nmetadata:\n  na") },
  { name: "there is another file", make: (page) => chooseFromFile(page, "New file").then(() => paste(page, "# 메모\n")) },
  { name: "a command is half typed", make: (page) => prompt(page).fill("kubectl ge") },
  { name: "a node is off", make: (page) => chooseFrom(page, "#break-menu", "Stop node-2") },
  { name: "a pod is selected", make: (page) => openDetails(page, pods(page)), interruptions: [leaveAndGoBack] },
  { name: "time has stepped back", make: (page) => page.locator("#time-back").click(), interruptions: [reload] },
  { name: "there is a branch", make: (page) => run(page, "kubectl create namespace other", "other created") },
  { name: "Raft is open", make: (page) => openView(page, "Raft"), interruptions: [reload] },
  { name: "Objects is open", make: (page) => openView(page, "Objects"), interruptions: [leaveAndGoBack] },
];

test("reload and Back restore the screen, even before the address is written", () =>
  visit({}, async (page) => {
    for (const { name, make, interruptions = [] } of changes) {
      await test.step(name, async () => {
        await make(page);
        const before = await settledScreen(page);
        for (const interrupt of isExhaustive ? [reload, leaveAndGoBack] : interruptions) {
          await interrupt(page);
          await assertRestored(page, before);
        }
      });
    }
    await chooseFromFile(page, /^deployment.yaml$/);
    await see(page, ".cm-line", /^\s*na$/);
  }));

test("the address follows typing after a pause, a slow reload keeps the last key, and two tabs keep their long texts", () =>
  visit({}, async (page) => {
    const entries = await page.evaluate(() => history.length);
    assert.equal(await updatedHash(page), "", "nothing has been done");
    const log = await page.evaluateHandle(() => {
      const log = [];
      const record = () => log.push({ at: performance.now(), hash: location.hash });
      for (const type of ["beforeinput", "keyup"]) addEventListener(type, record, true);
      return log;
    });
    await prompt(page).pressSequentially("kubectl get nod", { delay: 100 });
    // A busy machine can stall between keys, after which the page may write the address.
    const keys = await log.jsonValue();
    const stall = keys.findIndex(({ at }, index) => index > 0 && at - keys[index - 1].at > 450);
    for (const { hash } of stall < 0 ? keys : keys.slice(0, stall)) assert.equal(hash, "");
    await page.waitForURL(/#s1\./);
    assert.equal(await page.evaluate(() => history.length), entries);

    const assertKept = async (act, line) => {
      await Promise.all([page.waitForEvent("load"), act()]);
      await ready(page);
      await eventually(async () => assert.equal(await prompt(page).inputValue(), line));
    };
    await page.route((url) => url.pathname.endsWith("/"), (route) => sleep(2000).then(() => route.continue()));
    await page.keyboard.type("e");
    await assertKept(() => page.reload(), "kubectl get node");
    await updatedHash(page);
    await assertKept(() => prompt(page).evaluate(typeDuringReload), "kubectl get nodes");

    await page.unrouteAll();
    await paste(page, longText(1));
    await page.waitForURL(/#saved\./);
    const second = await page.context().newPage();
    await second.addInitScript(installClock);
    await second.goto(page.url().split("#")[0]);
    await ready(second);
    await paste(second, longText(2));
    await second.waitForURL(/#saved\./);
    for (const [index, tab] of [page, second].entries()) {
      await tab.reload();
      await see(tab, ".cm-line", new RegExp(`^# ${index + 1}$`));
    }
  }));

/** Runs in the page. */
function typeDuringReload(input) {
  setTimeout(() => {
    input.value += "s";
    input.dispatchEvent(new Event("input", { bubbles: true }));
  }, 200);
  location.reload();
}

/** Runs in the page. */
function blockStorage() {
  const get = () => {
    throw new DOMException("denied", "SecurityError");
  };
  for (const name of ["sessionStorage", "localStorage", "indexedDB"]) Object.defineProperty(globalThis, name, { get });
}

test("the address alone or a file restores a session, and without storage a large one is offered as a file", async () => {
  const { before, address, file } = await visit({}, async (page) => {
    await startPods(page);
    await paste(page, "kind: Pod\nmetadata:\n  na");
    await prompt(page).fill("kubectl ge");
    assert.match(await updatedHash(page), /^#s1\./);
    return { before: await settledScreen(page), address: page.url(), file: await savedFile(page) };
  });

  const prepare = (page) => page.addInitScript(blockStorage);
  await visit({ hash: new URL(address).hash, prepare }, async (page) => {
    await assertRestored(page, before);
    await run(page, "kubectl scale deployment --all --replicas=4");
    await playUntil(page, pods(page, "ready").nth(3));
    await toast(page, "will not remember").waitFor();
    await updatedHash(page);
    const scaled = await settledScreen(page);
    await page.reload();
    await assertRestored(page, scaled);

    await paste(page, longText(1));
    const warning = toast(page, "too large for the URL");
    const large = await savedFile(page, () => press(warning, "Save as file"));
    assert.equal(large.name, "cluster.orrery");
    assert.ok(large.text.includes(longText(1)));
    await page.keyboard.press("Escape");
    await paste(page, longText(2));
    await updatedHash(page);
    assert.equal(await warning.count(), 0, "the warning appears only once");
  });

  await visit({}, async (page) => {
    // A tutorial's script saves its cluster as a link.
    for (const text of [file.text, address]) {
      await paste(page, "# other work");
      await drop(page, { "cluster.orrery": text });
      await assertRestored(page, before);
    }
  });
});

const labels = {
  en: { objects: "Objects", create: "New cluster", undo: "Undo", back: "Back to my cluster" },
  ko: { objects: "오브젝트", create: "새 클러스터", undo: "실행 취소", back: "내 클러스터로 돌아가기" },
};

for (const variant of twins(variants)) {
  test(`another view, a new cluster and a link all lead back to the user's cluster (${variant.name})`, () =>
    visit(variant, async (page) => {
      const label = labels[variant.lang];
      await run(page, "kubectl create namespace mine", "mine created");
      const before = await settledScreen(page);
      await openView(page, "Raft");
      await openView(page, label.objects);
      for (const [go, view] of [["goBack", "Raft"], ["goBack", before.view], ["goForward", "Raft"], ["goBack", before.view]]) {
        await page[go]();
        await see(page, ".header__view[aria-current]", view);
      }
      assert.equal(await output(page, "mine created").count(), 1);

      await page.locator("#main-menu").press("Enter");
      await page.locator(".menu :focus").waitFor();
      await page.getByRole("menuitem", { name: label.create }).press("Enter");
      await page.locator("#workers").fill("7");
      await assertAccessible(page);
      await page.locator("#workers").press("Enter");
      await nodes(page).nth(6).waitFor();
      await ready(page);
      await assertAccessible(page);
      await button(page, label.undo).press("Enter");
      await assertRestored(page, before);
      await page.goBack();
      await nodes(page).nth(6).waitFor();
      await page.goBack();
      await assertRestored(page, before);

      await run(page, "kubectl create namespace more", "more created");
      await pause(page);
      const changed = await settledScreen(page);
      await page.evaluate(() => (location.hash = "#yaml=kind%3A%20Pod%0A"));
      await button(page, label.back).waitFor();
      await eventually(async () => assert.equal((await page.evaluate(readScreen)).text[0], "kind: Pod"));
      await press(page, label.back);
      await assertRestored(page, changed);
    }));
}

test("dropped folders, charts, scripts and lessons open, and a chart's bytes survive a reload", () =>
  visit({}, async (page) => {
    const bytes = Buffer.from([0x89, 0x50, 0x0d, 0x0a, 0x0d, 0, 0xc7, 0xd1, 255]);
    await drop(page, {
      "app/kustomization.yaml": "resources: [web.yaml]\n",
      "app/web.yaml": "kind: Service\n",
      "app/.git/config": "hidden\n",
      "note.txt": "hello\n",
      "picture.png": bytes,
      "large.yaml": Buffer.alloc(50_000_000, "a"),
    });
    await toast(page, /Skipped: (large\.yaml, picture\.png|picture\.png, large\.yaml)/).waitFor();
    await page.locator("#file-menu").click();
    await page.locator(".menu :focus").waitFor();
    const names = await page.getByRole("menuitemradio").allTextContents();
    assert.deepEqual(names.sort(), ["app/kustomization.yaml", "app/web.yaml", "deployment.yaml", "note.txt"]);
    await page.keyboard.press("Escape");

    const rendered = (version) => `page: demo-${version} ${bytes.toString("base64")}`;
    for (const version of ["one", "two"]) {
      await drop(page, {
        "shop/Chart.yaml": "name: shop\nversion: 0.1.0\n",
        "shop/.helmignore": "draft.yaml\n",
        "shop/logo.png": bytes,
        "shop/templates/draft.yaml": "{{ fail }}\n",
        "shop/templates/page.yaml": `page: {{ .Release.Name }}-${version} {{ .Files.Get "logo.png" | b64enc }}\n`,
      });
      await see(page, ".cm-content", `-${version}`);
      await run(page, "helm template demo ./shop", rendered(version));
    }
    await page.reload();
    await printed(page, rendered("two"));
    await run(page, "helm template demo ./shop");
    await output(page, rendered("two")).nth(1).waitFor();
    assert.equal(await output(page, rendered("one")).count(), 1);

    await drop(page, { "a.orrery": "# Orrery 0.1.0\ncluster teaching\nnodse 3\n" });
    await toast(page, /3:1: /).waitFor();
    await see(page, ".cm-line", "nodse 3");

    const script = "cluster etcd\nmasters 3\nbeat\nwait 1s\n";
    await drop(page, { "one.case": script, "one.en.md": "# A title\n\n## First\n\nA text.\n", "one.ko.md": "# 제목\n\n## 첫째\n" });
    await see(page, ".player__body", "A text.");
    await drop(page, { "two.case": script, "two.en.md": "# A title\n" });
    await toast(page, /two\.en\.md:1:1: 0 headings/).waitFor();
  }));

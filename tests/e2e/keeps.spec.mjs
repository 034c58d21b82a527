// Nothing is lost: reload, Back, a tab that crashed and a broken link all lead to a page that can be
// used, with the cluster, the moment and the half-typed text that were there.

import assert from "node:assert/strict";
import { mkdtemp, mkdir, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { assertAccessible, usePlayground, variants } from "./lib/playground.mjs";
import { elapse, eventually, idle, ready } from "./lib/wait.mjs";

const playground = usePlayground();

/** Visits the page and waits until its cluster is up. */
function visit(variant, body) {
  return playground.visit(variant, async (page) => {
    await ready(page);
    await body(page);
  });
}

/** Everything that has to be the same again. */
const look = (page) =>
  page.evaluate(() => {
    const texts = (selector) =>
      [...document.querySelectorAll(selector)].map((element) => element.textContent.trim());
    const area = document.querySelector(".cm-content") ?? document.querySelector(".editor__area");
    return {
      view: texts(".header__view[aria-current]"),
      moment: texts(".position"),
      pods: texts(".pod__face").sort(),
      off: texts(".card--off .card__name"),
      files: texts(".file-bar__files > li"),
      text: area.value ?? area.innerText,
      typing: document.querySelector("#terminal-input").value,
      selected: texts(".inspector h2"),
    };
  });

/** How the page looks once time stands: a command runs on for a moment after it has printed. */
async function stands(page) {
  await idle(page);
  return look(page);
}

/** Waits until the page looks as it did. */
async function looks(page, before, when) {
  await ready(page);
  await eventually(async () => {
    const now = await look(page);
    assert.deepEqual(now, before, `${when}: ${JSON.stringify({ now, before }, null, 2)}`);
  });
}

const button = (page, name) => page.getByRole("button", { name, exact: true });
const editor = (page) => page.getByRole("textbox", { name: "Manifest" });
const toast = (page, text) => page.locator(".toasts__toast", { hasText: text });

/** Waits until the URL has been written, which the page does a second after the last change. */
async function rest(page) {
  await idle(page);
  await elapse(page, 1500);
}

async function run(page, line) {
  const input = page.locator("#terminal-input");
  await input.fill(line);
  await input.press("Enter");
}

async function write(page, text) {
  await editor(page).click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(text);
}

async function playUntil(page, locator) {
  await page.locator(".transport").getByRole("button", { name: "Play", exact: true }).click();
  await locator.waitFor();
  await button(page, "Pause").click();
}

/** Ten places where a person may be, each reached from the one before. */
const places = {
  "pods run": async (page) => {
    await button(page, /^Apply/).click();
    await playUntil(page, page.locator(".pod__face", { hasText: "Running" }).nth(2));
  },
  "a manifest is half typed": (page) => write(page, "kind: Pod\nmetadata:\n  na"),
  "there is another file": async (page) => {
    await button(page, "New file").click();
    await write(page, "# 메모\n");
  },
  "a command is half typed": (page) => page.locator("#terminal-input").pressSequentially("kubectl ge"),
  "a node is off": async (page) => {
    await button(page, "Break something").click();
    await page.getByRole("menuitem", { name: "Stop node-2" }).click();
  },
  "a pod is selected": (page) => page.locator(".pod__face").first().click(),
  "one step was taken back": (page) => button(page, "Step back").click(),
  "the past went otherwise": async (page) => {
    await run(page, "kubectl create namespace other");
    await page.locator(".terminal__line", { hasText: "other created" }).waitFor();
  },
  "etcd is looked at": (page) => button(page, "Raft").click(),
  "objects are looked at": (page) => button(page, "Objects").click(),
};

test("reload and Back lead to the same, wherever one is", () =>
  visit({}, async (page) => {
    for (const [place, go] of Object.entries(places)) {
      await go(page);
      // Not even a second is needed: what the address does not know yet is put away.
      const before = await stands(page);
      await page.reload();
      await looks(page, before, `reloaded when ${place}`);
      await page.goto("about:blank");
      await page.goBack();
      await looks(page, before, `back when ${place}`);
    }
  }));

test("the address alone is enough for a browser that knows nothing", () =>
  visit({}, async (page) => {
    for (const place of ["pods run", "a manifest is half typed", "a command is half typed"]) {
      await places[place](page);
    }
    await rest(page);
    const before = await stands(page);
    const { hash } = new URL(page.url());
    assert.match(hash, /^#s1\./);
    await visit({ hash, cold: true }, (other) => looks(other, before, "in another browser"));
  }));

test("an address is written when something was done, and never leaves litter", () =>
  visit({}, async (page) => {
    const entries = () => page.evaluate(() => history.length);
    const before = await entries();
    await rest(page);
    assert.equal(new URL(page.url()).hash, "", "nothing has been done");
    const log = await page.evaluateHandle(() => {
      const log = [];
      const record = () => log.push({ at: performance.now(), hash: location.hash });
      for (const type of ["beforeinput", "keyup"]) addEventListener(type, record, true);
      return log;
    });
    await page.locator("#terminal-input").pressSequentially("kubectl get nodes", { delay: 100 });
    // A busy machine can stall between two keys, and after such a pause the page is right to write.
    const keys = await log.jsonValue();
    const pause = keys.findIndex(({ at }, index) => index > 0 && at - keys[index - 1].at > 450);
    for (const { hash } of pause < 0 ? keys : keys.slice(0, pause)) {
      assert.equal(hash, "", "not at each key");
    }
    await rest(page);
    assert.match(new URL(page.url()).hash, /^#s1\./);
    assert.equal(await entries(), before);
  }));

test("views are steps of the history, and the cluster stays", () =>
  visit({}, async (page) => {
    const view = page.locator(".header__view[aria-current]");
    const shows = (name) => eventually(async () => assert.equal(await view.innerText(), name));
    await run(page, "kubectl get nodes");
    await page.locator(".terminal__line", { hasText: "node-1" }).first().waitFor();
    await idle(page);
    const lines = await page.locator(".terminal__line").count();
    await button(page, "Raft").click();
    await button(page, "Objects").click();
    await page.goBack();
    await shows("Raft");
    await page.goBack();
    await shows("Placement");
    await page.goForward();
    await shows("Raft");
    assert.equal(await page.locator(".terminal__line").count(), lines);
  }));

for (const variant of variants) {
  test(`another cluster can be had, and undone, by keyboard (${variant.name})`, () =>
    visit(variant, async (page) => {
      const ko = variant.lang === "ko";
      await run(page, "kubectl create namespace mine");
      await page.locator(".terminal__line", { hasText: "mine created" }).waitFor();
      const before = await stands(page);
      await page.locator("#size-menu").focus();
      await page.keyboard.press("Enter");
      await page.locator(".menu__item:focus").waitFor();
      await page.keyboard.press("Enter");
      const workers = page.getByRole("textbox", { name: ko ? "워커" : "Workers" });
      await workers.fill("7");
      await assertAccessible(page);
      await workers.press("Enter");
      await page.locator(".worker").nth(6).waitFor();
      await ready(page);
      await assertAccessible(page);
      await page.getByRole("button", { name: ko ? "실행 취소" : "Undo" }).press("Enter");
      await looks(page, before, "undone");
      await page.goBack();
      await page.locator(".worker").nth(6).waitFor();
      await page.goBack();
      await looks(page, before, "back");
    }));
}

test("a link that is opened does not replace one's own cluster", () =>
  visit({}, async (page) => {
    await run(page, "kubectl create namespace mine");
    await page.locator(".terminal__line", { hasText: "mine created" }).waitFor();
    const before = await stands(page);
    await page.evaluate(() => (location.hash = "#yaml=kind%3A%20Pod%0A"));
    await toast(page, "the cluster from the link").waitFor();
    assert.match((await look(page)).text, /^kind: Pod/);
    await button(page, "Back to my cluster").click();
    await looks(page, before, "taken back");
  }));

/** Hashes that lead nowhere. */
const broken = [
  "s1.",
  "s1.AAAA",
  "s1.%F0%9F%92%A5",
  "s9.rVNNb9swDL3nVxA9",
  "example=none",
  "tab.gone",
  `s1.${"x".repeat(50_000)}`,
];

test("a broken link leads to a page that can be used, and says so", () =>
  visit({}, async (page) => {
    for (const hash of broken) {
      await page.goto("about:blank");
      const address = new URL(playground.server.url);
      address.search = "lang=en";
      await page.goto(`${address}#${hash}`);
      await ready(page);
      await page.locator(".toasts__text").first().waitFor();
      await run(page, "kubectl get nodes");
      await page.locator(".terminal__line", { hasText: "node-1" }).first().waitFor();
    }
  }));

test("a script with mistakes stays in the editor, with its place", () =>
  visit({}, async (page) => {
    const script = "# Orrery 0.1.0\ncluster teaching\nnodse 3\n";
    await drop(page, { "a.orrery": script });
    await toast(page, /3:1: /).waitFor();
    await editor(page).getByText("nodse 3").waitFor();
  }));

test("text of a link never becomes HTML", () =>
  visit({}, async (page) => {
    const text = "<img src=x onerror=document.title='bad'><script>document.title='bad'</script>";
    const hash = `#yaml=${encodeURIComponent(`${text}\n`)}`;
    await visit({ hash }, async (other) => {
      await other.locator(".toasts__text, .terminal__line--error").first().waitFor();
      assert.equal(await other.locator("img").count(), 0);
      assert.notEqual(await other.title(), "bad");
    });
  }));

/** A text that no compression makes short. */
const long = (seed) => {
  let state = seed;
  const next = () => (state = (state * 48271) % 2147483647).toString(36);
  return `# ${seed}\n# ${Array.from({ length: 4000 }, next).join("")}\n`;
};

test("two tabs with long texts do not overwrite each other", () =>
  visit({}, async (page) => {
    await write(page, long(1));
    await rest(page);
    assert.match(new URL(page.url()).hash, /^#tab\./);
    const other = await page.context().newPage();
    await other.goto(page.url().split("#")[0]);
    await ready(other);
    await write(other, long(2));
    await rest(other);
    for (const [tab, first] of [[page, "# 1"], [other, "# 2"]]) {
      await tab.reload();
      await ready(tab);
      await editor(tab).getByText(first, { exact: true }).waitFor();
    }
  }));

/** A browser that lets the page store nothing. */
const prepare = (page) =>
  page.addInitScript(() => {
    for (const name of ["sessionStorage", "localStorage"]) {
      Object.defineProperty(globalThis, name, {
        get: () => {
          throw new DOMException("denied", "SecurityError");
        },
      });
    }
  });

test("without storage the address does, and what it cannot hold is offered as a file", () =>
  visit({ prepare }, async (page) => {
    await places["pods run"](page);
    await rest(page);
    const before = await stands(page);
    await page.reload();
    await looks(page, before, "without storage");
    await write(page, long(1));
    const warning = toast(page, "too large for the URL");
    await warning.waitFor();
    const download = page.waitForEvent("download");
    await warning.getByRole("button", { name: "Save as file" }).click();
    const file = await download;
    assert.equal(file.suggestedFilename(), "cluster.orrery");
    assert.ok((await readFile(await file.path(), "utf8")).includes(long(1)));
    await page.keyboard.press("Escape");
    await write(page, long(2));
    await rest(page);
    assert.equal(await warning.count(), 0, "it is said once");
  }));

test("an embed keeps nothing", () =>
  visit({ query: { embed: "1" } }, async (page) => {
    await page.locator(".pod__face, .worker").first().click();
    await rest(page);
    assert.equal(new URL(page.url()).hash, "");
    assert.equal(await page.evaluate(() => history.state), null);
    assert.equal(await page.evaluate(() => sessionStorage.length + localStorage.length), 0);
  }));

/** Drops files, and folders of files, from a folder of this machine. */
async function drop(page, tree) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-"));
  for (const [name, text] of Object.entries(tree)) {
    await mkdir(join(folder, name, ".."), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  const files = [...new Set(Object.keys(tree).map((name) => join(folder, name.split("/")[0])))];
  const devtools = await page.context().newCDPSession(page);
  const data = { items: [], files, dragOperationsMask: 1 };
  for (const type of ["dragEnter", "dragOver", "drop"]) {
    await devtools.send("Input.dispatchDragEvent", { type, x: 200, y: 200, data });
  }
}

test("files and folders can be dropped", () =>
  visit({}, async (page) => {
    await drop(page, {
      "app/kustomization.yaml": "resources: [web.yaml]\n",
      "app/web.yaml": "kind: Service\n",
      "app/.git/config": "hidden\n",
      "note.txt": "hello\n",
      "picture.png": Buffer.from([0x89, 0x50, 0x4e, 0x47, 0, 1, 2, 255]),
      "large.yaml": Buffer.alloc(50_000_000, "a"),
    });
    await toast(page, /Skipped: large\.yaml, picture\.png|Skipped: picture\.png, large\.yaml/).waitFor();
    const files = (await look(page)).files;
    for (const name of ["app/kustomization.yaml", "app/web.yaml", "note.txt"]) {
      assert.ok(files.includes(name), `${name} is among ${files}`);
    }
    assert.equal(files.length, 4, "and the one that was there");
  }));

test("a lesson takes its words from the files beside it", () =>
  visit({}, async (page) => {
    const script = "cluster etcd\nmasters 3\nbeat\nwait 1s\n";
    const words = { "one.en.md": "# A title\n\n## First\n\nA text.\n" };
    await drop(page, { "one.case": script, ...words, "one.ko.md": "# 제목\n\n## 첫째\n" });
    await page.locator(".telling__step--now", { hasText: "A text." }).waitFor();
    await drop(page, { "two.case": script, "two.en.md": "# A title\n" });
    await toast(page, /two\.en\.md:1:1: 0 headings/).waitFor();
  }));

test("a saved cluster is opened again from its file", () =>
  visit({}, async (page) => {
    await places["pods run"](page);
    const before = await stands(page);
    const download = page.waitForEvent("download");
    await page.locator("#size-menu").click();
    await page.getByRole("menuitem", { name: "Save as file" }).click();
    const script = await readFile(await (await download).path(), "utf8");
    await visit({}, async (other) => {
      await drop(other, { "cluster.orrery": script });
      await looks(other, before, "from a file");
    });
  }));

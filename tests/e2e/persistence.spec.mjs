// Session persistence: after a reload, Back or a tab crash, the page restores the cluster, the
// current time and any unfinished input. A broken link still opens a usable page.

import assert from "node:assert/strict";
import { mkdtemp, mkdir, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { assertAccessible } from "./lib/accessibility.mjs";
import { variants } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { elapse, eventually, idle, ready } from "./lib/wait.mjs";

/** Visits the page and waits until its cluster is up. */
function visit(variant, body) {
  return playground.visit(variant, async (page) => {
    await ready(page);
    await body(page);
  });
}

/** Returns the UI state that must be restored. */
const uiState = (page) =>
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

/** Returns the UI state once the simulation is idle; a command runs briefly after its output. */
async function settledState(page) {
  await idle(page);
  return uiState(page);
}

/** Waits until the UI state equals `before`. */
async function assertRestored(page, before, when) {
  await ready(page);
  await eventually(async () => {
    const now = await uiState(page);
    assert.deepEqual(now, before, `${when}: ${JSON.stringify({ now, before }, null, 2)}`);
  });
}

const button = (page, name) => page.getByRole("button", { name, exact: true });
const editor = (page) => page.getByRole("textbox", { name: "Manifest" });
const toast = (page, text) => page.locator(".toasts__toast", { hasText: text });

/** Waits until the URL has been written, which the page does a second after the last change. */
async function waitForUrlUpdate(page) {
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
  // Without storage the page does not start paused, so the first command has started time.
  if (!(await page.locator(".caption__state--playing").count())) {
    await page.locator(".transport").getByRole("button", { name: "Play", exact: true }).click();
  }
  await locator.waitFor();
  await button(page, "Pause").click();
}

/** Steps that lead to ten UI states, each starting from the previous one. */
const steps = {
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
  "stepped back once": (page) => button(page, "Step back").click(),
  "a branch was created": async (page) => {
    await run(page, "kubectl create namespace other");
    await page.locator(".terminal__line", { hasText: "other created" }).waitFor();
  },
  "the Raft view is open": (page) => button(page, "Raft").click(),
  "the Objects view is open": (page) => button(page, "Objects").click(),
};

test("reload and Back restore every UI state", () =>
  visit({}, async (page) => {
    for (const [step, go] of Object.entries(steps)) {
      await go(page);
      // No need to wait for the URL update: changes not yet in the URL are saved to storage.
      const before = await settledState(page);
      await page.reload();
      await assertRestored(page, before, `reloaded when ${step}`);
      await page.goto("about:blank");
      await page.goBack();
      await assertRestored(page, before, `back when ${step}`);
    }
  }));

test("a reload that takes longer than the URL update keeps the last change", () =>
  visit({}, async (page) => {
    await page.route(
      (url) => url.pathname.endsWith("/"),
      (route) => sleep(2000).then(() => route.continue()),
    );
    await steps["a command is half typed"](page);
    await waitForUrlUpdate(page);
    await page.keyboard.type("t");
    await Promise.all([page.waitForEvent("load"), page.reload()]);
    await ready(page);
    const typed = () => page.locator("#terminal-input").inputValue();
    await eventually(async () => assert.equal(await typed(), "kubectl get"));
  }));

test("a change that is saved while a reload waits is kept", () =>
  visit({}, async (page) => {
    await steps["a command is half typed"](page);
    await waitForUrlUpdate(page);
    await page.route(
      (url) => url.pathname.endsWith("/"),
      (route) => sleep(2000).then(() => route.continue()),
    );
    const loaded = page.waitForEvent("load");
    await page.locator("#terminal-input").evaluate((input) => {
      const type = () => {
        input.value += "t";
        input.dispatchEvent(new Event("input", { bubbles: true }));
      };
      setTimeout(type, 200);
      location.reload();
    });
    await loaded;
    await ready(page);
    const typed = () => page.locator("#terminal-input").inputValue();
    await eventually(async () => assert.equal(await typed(), "kubectl get"));
  }));

test("the URL alone restores the session in a fresh browser", () =>
  visit({}, async (page) => {
    for (const step of ["pods run", "a manifest is half typed", "a command is half typed"]) {
      await steps[step](page);
    }
    await waitForUrlUpdate(page);
    const before = await settledState(page);
    const { hash } = new URL(page.url());
    assert.match(hash, /^#s1\./);
    await visit({ hash, cold: true }, (other) => assertRestored(other, before, "in another browser"));
  }));

test("the URL is updated after changes without adding history entries", () =>
  visit({}, async (page) => {
    const entries = () => page.evaluate(() => history.length);
    const before = await entries();
    await waitForUrlUpdate(page);
    assert.equal(new URL(page.url()).hash, "", "nothing has been done");
    const log = await page.evaluateHandle(() => {
      const log = [];
      const record = () => log.push({ at: performance.now(), hash: location.hash });
      for (const type of ["beforeinput", "keyup"]) addEventListener(type, record, true);
      return log;
    });
    await page.locator("#terminal-input").pressSequentially("kubectl get nodes", { delay: 100 });
    // A busy machine can stall between keystrokes, after which the page may update the URL.
    const keys = await log.jsonValue();
    const pause = keys.findIndex(({ at }, index) => index > 0 && at - keys[index - 1].at > 450);
    for (const { hash } of pause < 0 ? keys : keys.slice(0, pause)) {
      assert.equal(hash, "", "no update per keystroke");
    }
    await waitForUrlUpdate(page);
    assert.match(new URL(page.url()).hash, /^#s1\./);
    assert.equal(await entries(), before);
  }));

test("switching views adds history entries and keeps the cluster", () =>
  visit({}, async (page) => {
    const view = page.locator(".header__view[aria-current]");
    const assertView = (name) => eventually(async () => assert.equal(await view.innerText(), name));
    await run(page, "kubectl get nodes");
    await page.locator(".terminal__line", { hasText: "node-1" }).first().waitFor();
    await idle(page);
    const lines = await page.locator(".terminal__line").count();
    await button(page, "Raft").click();
    await button(page, "Objects").click();
    await page.goBack();
    await assertView("Raft");
    await page.goBack();
    await assertView("Placement");
    await page.goForward();
    await assertView("Raft");
    assert.equal(await page.locator(".terminal__line").count(), lines);
  }));

for (const variant of twins(variants)) {
  test(`the cluster can be replaced and restored by keyboard (${variant.name})`, () =>
    visit(variant, async (page) => {
      const ko = variant.lang === "ko";
      await run(page, "kubectl create namespace mine");
      await page.locator(".terminal__line", { hasText: "mine created" }).waitFor();
      const before = await settledState(page);
      await page.locator("#file-menu").focus();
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
      await assertRestored(page, before, "undone");
      await page.goBack();
      await page.locator(".worker").nth(6).waitFor();
      await page.goBack();
      await assertRestored(page, before, "back");
    }));
}

test("opening a link does not discard the user's cluster", () =>
  visit({}, async (page) => {
    await run(page, "kubectl create namespace mine");
    await page.locator(".terminal__line", { hasText: "mine created" }).waitFor();
    const before = await settledState(page);
    await page.evaluate(() => (location.hash = "#yaml=kind%3A%20Pod%0A"));
    await toast(page, "the cluster from the link").waitFor();
    assert.match((await uiState(page)).text, /^kind: Pod/);
    await button(page, "Back to my cluster").click();
    await assertRestored(page, before, "after returning");
  }));

/** Invalid URL fragments. */
const broken = [
  "s1.",
  "s1.AAAA",
  "s1.%F0%9F%92%A5",
  "s9.rVNNb9swDL3nVxA9",
  "example=none",
  "tab.gone",
  "saved.gone",
  `s1.${"x".repeat(50_000)}`,
];

test("a broken link opens a usable page with a notice", () =>
  visit({}, async (page) => {
    for (const hash of broken) {
      await page.goto("about:blank");
      const url = new URL(playground.server.url);
      url.search = "lang=en";
      await page.goto(`${url}#${hash}`);
      await ready(page);
      await page.locator(".toasts__text").first().waitFor();
      await run(page, "kubectl get nodes");
      await page.locator(".terminal__line", { hasText: "node-1" }).first().waitFor();
    }
  }));

test("an invalid script opens in the editor and reports the error position", () =>
  visit({}, async (page) => {
    const script = "# Orrery 0.1.0\ncluster teaching\nnodse 3\n";
    await drop(page, { "a.orrery": script });
    await toast(page, /3:1: /).waitFor();
    await editor(page).getByText("nodse 3").waitFor();
  }));

test("text from a link is never interpreted as HTML", () =>
  visit({}, async (page) => {
    const text = "<img src=x onerror=document.title='bad'><script>document.title='bad'</script>";
    const hash = `#yaml=${encodeURIComponent(`${text}\n`)}`;
    await visit({ hash }, async (other) => {
      await other.locator(".toasts__text, .terminal__line--error").first().waitFor();
      assert.equal(await other.locator("img").count(), 0);
      assert.notEqual(await other.title(), "bad");
    });
  }));

/** Returns a long, poorly compressible text. */
const longText = (seed) => {
  let state = seed;
  const next = () => (state = (state * 48271) % 2147483647).toString(36);
  return `# ${seed}\n# ${Array.from({ length: 4000 }, next).join("")}\n`;
};

test("two tabs with long texts do not overwrite each other", () =>
  visit({}, async (page) => {
    await write(page, longText(1));
    await waitForUrlUpdate(page);
    assert.match(new URL(page.url()).hash, /^#saved\./);
    const other = await page.context().newPage();
    await other.goto(page.url().split("#")[0]);
    await ready(other);
    await write(other, longText(2));
    await waitForUrlUpdate(other);
    for (const [tab, first] of [[page, "# 1"], [other, "# 2"]]) {
      await tab.reload();
      await ready(tab);
      await editor(tab).getByText(first, { exact: true }).waitFor();
    }
  }));

/** Makes every access to web storage throw. */
const prepare = (page) =>
  page.addInitScript(() => {
    for (const name of ["sessionStorage", "localStorage", "indexedDB"]) {
      Object.defineProperty(globalThis, name, {
        get: () => {
          throw new DOMException("denied", "SecurityError");
        },
      });
    }
  });

test("without storage the URL holds the session, and an oversized one is offered as a file", () =>
  visit({ prepare }, async (page) => {
    await steps["pods run"](page);
    await waitForUrlUpdate(page);
    await toast(page, "will not remember").waitFor();
    const before = await settledState(page);
    await page.reload();
    await assertRestored(page, before, "without storage");
    await write(page, longText(1));
    const warning = toast(page, "too large for the URL");
    await warning.waitFor();
    const download = page.waitForEvent("download");
    await warning.getByRole("button", { name: "Save as file" }).click();
    const file = await download;
    assert.equal(file.suggestedFilename(), "cluster.orrery");
    assert.ok((await readFile(await file.path(), "utf8")).includes(longText(1)));
    await page.keyboard.press("Escape");
    await write(page, longText(2));
    await waitForUrlUpdate(page);
    assert.equal(await warning.count(), 0, "the warning appears only once");
  }));

test("an embed persists nothing", () =>
  visit({ query: { embed: "1" }, paused: false }, async (page) => {
    await page.locator(".pod__face, .worker").first().click();
    await waitForUrlUpdate(page);
    assert.equal(new URL(page.url()).hash, "");
    assert.equal(await page.evaluate(() => history.state), null);
    assert.equal(await page.evaluate(() => sessionStorage.length + localStorage.length), 0);
    assert.deepEqual(await page.evaluate(() => indexedDB.databases()), []);
  }));

/** Writes `tree` to a temporary directory and drops its top-level entries on the page. */
async function drop(page, tree) {
  const dir = await mkdtemp(join(tmpdir(), "orrery-"));
  for (const [name, text] of Object.entries(tree)) {
    await mkdir(join(dir, name, ".."), { recursive: true });
    await writeFile(join(dir, name), text);
  }
  const files = [...new Set(Object.keys(tree).map((name) => join(dir, name.split("/")[0])))];
  const devtools = await page.context().newCDPSession(page);
  const data = { items: [], files, dragOperationsMask: 1 };
  for (const type of ["dragEnter", "dragOver", "drop"]) {
    await devtools.send("Input.dispatchDragEvent", { type, x: 200, y: 200, data });
  }
}

test("files and directories can be dropped", () =>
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
    const files = (await uiState(page)).files;
    for (const name of ["app/kustomization.yaml", "app/web.yaml", "note.txt"]) {
      assert.ok(files.includes(name), `${name} is among ${files}`);
    }
    assert.equal(files.length, 4, "the three dropped files and the initial one");
  }));

test("a dropped chart renders, and dropping it again replaces its files", () =>
  visit({}, async (page) => {
    for (const version of ["one", "two"]) {
      await drop(page, {
        "shop/Chart.yaml": "name: shop\nversion: 0.1.0\n",
        "shop/.helmignore": "draft.yaml\n",
        "shop/templates/draft.yaml": "{{ fail }}\n",
        "shop/templates/page.yaml": `page: {{ .Release.Name }}-${version}\n`,
      });
      await eventually(async () => assert.match((await uiState(page)).text, new RegExp(version)));
      await run(page, "helm template demo ./shop");
      await page.locator(".terminal__line", { hasText: `page: demo-${version}` }).waitFor();
    }
    assert.equal(await page.locator(".terminal__line", { hasText: "page: demo-one" }).count(), 1);
  }));

test("a dropped chart keeps the bytes of its binary files, also after a reload", () =>
  visit({}, async (page) => {
    const bytes = Buffer.from([0x89, 0x50, 0x0d, 0x0a, 0x0d, 0, 0xc7, 0xd1, 255]);
    await drop(page, {
      "shop/Chart.yaml": "name: shop\nversion: 0.1.0\n",
      "shop/templates/logo.yaml": 'logo: {{ .Files.Get "zone.png" | b64enc }}\n',
      "shop/zone.png": bytes,
    });
    await eventually(async () => assert.ok((await uiState(page)).files.includes("shop/zone.png")));
    const line = page.locator(".terminal__line", { hasText: `logo: ${bytes.toString("base64")}` });
    await run(page, "helm template demo ./shop");
    await line.waitFor();
    await page.reload();
    await line.waitFor();
    await run(page, "helm template demo ./shop");
    await line.nth(1).waitFor();
  }));

test("a lesson loads its text from the Markdown files dropped with it", () =>
  visit({}, async (page) => {
    const script = "cluster etcd\nmasters 3\nbeat\nwait 1s\n";
    const markdown = { "one.en.md": "# A title\n\n## First\n\nA text.\n" };
    await drop(page, { "one.case": script, ...markdown, "one.ko.md": "# 제목\n\n## 첫째\n" });
    await page.locator(".player__body", { hasText: "A text." }).waitFor();
    await drop(page, { "two.case": script, "two.en.md": "# A title\n" });
    await toast(page, /two\.en\.md:1:1: 0 headings/).waitFor();
  }));

test("a saved cluster is restored from its file", () =>
  visit({}, async (page) => {
    await steps["pods run"](page);
    const before = await settledState(page);
    const download = page.waitForEvent("download");
    await page.locator("#file-menu").click();
    await page.getByRole("menuitem", { name: "Save as file" }).click();
    const script = await readFile(await (await download).path(), "utf8");
    await visit({}, async (other) => {
      await drop(other, { "cluster.orrery": script });
      await assertRestored(other, before, "from a file");
    });
    // A tutorial's script saves its cluster as a link.
    await waitForUrlUpdate(page);
    await visit({}, async (other) => {
      await drop(other, { "tutorial.orrery": page.url() });
      await assertRestored(other, before, "from a file with a link");
    });
  }));

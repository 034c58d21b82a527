// Tutorials: tutorial.js runs the blocks of another site's page in one cluster.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { kindOf } from "../../web/embed/kind.js";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden } from "./lib/fit.mjs";
import { sizes } from "./lib/playground.mjs";
import { button, chooseFrom, pods, printed, run as type, see } from "./lib/screen.mjs";
import { playground, test } from "./lib/test.mjs";

const POLICY = "default-src 'self'; require-trusted-types-for 'script'";
const NAMESPACE = "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: shop";

const code = (text, language = "sh") => `<pre class="language-${language}">${text}</pre>`;
const block = (page, number) => page.locator("orrery-block").nth(number - 1);
const seeOutput = (panel, hasText) => panel.locator("pre", { hasText }).waitFor();
const seeWarning = (page, text) => page.getByRole("alert").getByText(text).waitFor();
const storedText = (page) => page.evaluate(() => localStorage.getItem("orrery.tutorials"));
const read = (path) => readFile(new URL(path, import.meta.url), "utf8");

/** Runs a block, and waits until it has ended with this output. */
async function run(panel, output) {
  await panel.getByRole("button", { name: /^Run/ }).first().click();
  await seeOutput(panel, output);
  await button(panel, "Run again").waitFor();
}

/**
 * Opens a page with `content` under a strict policy. `body` gets the page, its requests, and a
 * function that opens it in another tab.
 */
function visit({ content, attributes = "", lang = "en", ...options }, body) {
  const html = `<!doctype html><html lang="${lang}"><meta charset="utf-8"><title>Course</title>
    <link rel="icon" href="../icon.svg"><script src="tutorial.js" ${attributes}></script>
    <main><h1>Course</h1>${content}</main>`;
  const headers = { "content-type": "text/html", "content-security-policy": POLICY };
  const serve = (tab) =>
    tab.route("**/course.html*", (route) => route.fulfill({ headers, body: html }));
  const openTab = async (page) => {
    const tab = await page.context().newPage();
    await serve(tab);
    await tab.goto(page.url());
    return tab;
  };
  const requests = [];
  const prepare = async (page) => {
    page.on("request", (request) => {
      if (!/course\.html|icon/.test(request.url())) requests.push(request.url().split("/").pop());
    });
    await serve(page);
    await options.prepare?.(page);
  };
  const host = { path: "embed/course.html", paused: false, realTime: true, ...options, prepare };
  return playground.visit({ ...host, waitFor: "orrery-block" }, (page) =>
    body(page, requests, () => openTab(page)),
  );
}

test("the script and the command agree on which blocks run", async () => {
  const rows = JSON.parse(await read("../tutorials/kinds.json"));
  assert.deepEqual(rows.map((row) => ({ ...row, kind: kindOf(row) })), rows);
});

test("the script loads the element of a figure only for a page that has one", () =>
  visit({ content: code("ls") }, async (page, requests) => {
    assert.deepEqual(requests, ["tutorial.js"]);
    await page.locator("main").evaluate((main) => {
      const figure = document.createElement("kube-orrery");
      figure.setAttribute("figure", "one-heartbeat");
      main.append(figure);
    });
    await page.frameLocator("kube-orrery iframe").getByText("Next (2 of 5)").waitFor();
  }));

test("the dock shows what each block touched, traces it, rewinds to it and resets", () => {
  const content =
    code("kubectl create ns shop\nkubectl -n shop create quota small --hard=pods=4") +
    code("kubectl -n shop create deployment web --image=nginx --replicas=2") +
    code("kubectl -n shop scale deployment web --replicas=3");
  return visit({ content, size: sizes.laptop, realTime: false }, async (page) => {
    const entries = await page.evaluate(() => history.length);
    await run(block(page, 1), "small created");
    const dock = page.frames()[1];
    await dock.locator('.stored__sheet[data-name="small"]').waitFor();
    await see(dock, ".caption", "small");
    assert.equal(await dock.locator(":focus").count(), 0);
    await button(block(page, 1), "Trace").click();
    await dock.getByRole("menuitem", { name: "create quota" }).click();
    await see(dock, ".caption__step", /^1 of/);
    await button(dock, "Skip").click();

    await run(block(page, 2), "web created");
    await pods(dock, "ready").nth(1).waitFor();
    await button(block(page, 2), "Trace").click();
    await see(dock, ".caption__step", /^1 of/);
    await seeOutput(block(page, 2), "web created");
    // A block that runs during a trace runs in the present.
    await run(block(page, 3), "web scaled");
    await pods(dock, "ready").nth(2).waitFor();
    assert.deepEqual(await hidden(dock, ".pod-card, .time-bar, #terminal-input", 5), []);

    await chooseFrom(dock, "#block-menu", /^2\./);
    await pods(dock).nth(2).waitFor({ state: "detached" });
    await block(page, 2).locator(".current").waitFor();
    await block(page, 3).locator(".next").waitFor();
    await button(dock, "Reset").click();
    await button(block(page, 1), "Run").waitFor();
    assert.equal(await page.locator(".current").count(), 0);
    assert.equal(await page.evaluate(() => history.length), entries);
  });
});

test("the reader edits, declines a download, and types in a container and beside a watch", () => {
  const commands = [
    "echo of-the-page > deployment.yaml\nkubectl run web --image=nginx",
    "kubectl edit namespace default",
    "kubectl apply -f https://k8s.io/examples/pod.yaml",
    "kubectl exec -it web -- sh",
    "kubectl get nodes -w",
  ];
  return visit({ content: commands.map((text) => code(text)).join(""), realTime: false }, async (page) => {
    await run(block(page, 1), "pod/web created");
    const dock = page.frames()[1];
    await button(dock, "Hide the cluster").click();
    await button(dock, "Show the cluster").waitFor();
    await button(block(page, 2), "Run").click();
    await see(dock, ".cm-content", "kind: Namespace");
    await button(dock, "Discard").click();
    await pods(dock).waitFor();
    await button(block(page, 3), "Run").click();
    await button(dock.getByRole("dialog"), "Cancel").click();
    await block(page, 3).locator(".failed").waitFor();

    await button(block(page, 4), "Run").click();
    await block(page, 4).locator("input:focus").waitFor();
    await page.keyboard.type("hostname; exit\n");
    await seeOutput(block(page, 4), /^web$/m);
    await button(block(page, 5), "Run").click();
    await seeOutput(block(page, 5), "node-1");
    await dock.locator(".shells__tab", { hasText: "Shell 2" }).waitFor({ state: "attached" });
    await type(dock, "cat deployment.yaml", /^of-the-page$/);
  });
});

test("100 blocks share one engine, which loads on demand, also after a reload", () => {
  const content =
    code(NAMESPACE, "yaml") +
    code("$ kubectl apply -f shop.yaml\nthe author's output") +
    code("kubectl get namespace shop").repeat(98);
  // The manifest's name is a guess, so the site is asked whether it has that file.
  return visit({ content, failedLoads: [/shop\.yaml/] }, async (page, requests) => {
    const text = await page.locator("body").textContent();
    assert.equal(await button(page, "Run").count(), 100);
    assert.deepEqual(requests, ["tutorial.js"]);
    await button(block(page, 1), "Run").click();
    await button(block(page, 2), "Run").press("Enter");
    await seeOutput(block(page, 2), "namespace/shop created");
    await button(block(page, 2), "Run again").waitFor();
    await block(page, 3).locator(".next").waitFor();
    assert.equal(await page.locator(".next").count(), 1);
    assert.equal(requests.filter((name) => /^engine-.*wasm$/.test(name)).length, 1);
    assert.equal(await page.locator("body").textContent(), text);
    const main = await page.locator("main").boundingBox();
    assert.ok(main.x + main.width <= (await page.locator("iframe").boundingBox()).x);

    await page.locator("body").evaluate(({ style }) => (style.color = "white"));
    await page.frameLocator("iframe").locator("html[data-theme=dark]").waitFor();
    await page.emulateMedia({ media: "print" });
    assert.equal(await page.locator("button:visible, iframe:visible").count(), 0);
    await page.emulateMedia({ media: "screen" });

    await page.reload();
    await seeOutput(block(page, 2), "namespace/shop created");
    assert.equal(page.frames().length, 1);
    await button(block(page, 3), "Run").click();
    await seeOutput(block(page, 3), /shop +Active/);
  });
});

test("on a phone without storage, a block runs ahead, stops and is edited above the sheet", () => {
  const content =
    code("kubectl create namespace shop") + "<p>본문</p>".repeat(30) + code("kubectl get ns -w");
  const prepare = (page) =>
    page.addInitScript(() => {
      Object.defineProperty(window, "localStorage", {
        get() {
          throw new DOMException("blocked", "SecurityError");
        },
      });
    });
  return visit({ content, prepare, lang: "ko", size: sizes.phone }, async (page) => {
    const watch = block(page, 2);
    await button(watch, "실행").click();
    await seeWarning(page, "저장소가 차단되어");
    await button(page, "닫기").click();
    // The first choice follows Edit and Run.
    await watch.getByRole("button").nth(2).click();
    await seeOutput(watch, /shop +Active/);
    const output = await watch.boundingBox();
    assert.ok(output.y + output.height <= (await page.locator("iframe").boundingBox()).y + 1);
    await button(watch, "중지").click();
    await button(watch, "편집").click();
    await watch.getByRole("textbox", { name: "편집" }).fill("echo '<b>text</b>'");
    await button(watch, "다시 실행").click();
    await seeOutput(watch, "<b>text</b>");
    assert.equal(await page.getByRole("alert").count(), 0);
  });
});

test("a course needs its set-up, keeps its cluster on the next page, and a separate block has its own", () => {
  const create = code("kubectl create namespace shop");
  const content = `${create}<!-- orrery: separate -->${create}`;
  const attributes = 'data-course="basics" data-setup="lab.case"';
  const prepare = (page) =>
    page.route("**/lab.case", (route) => route.fulfill({ body: "node worker-a\n" }));
  return visit({ content, attributes, prepare, failedLoads: [/lab.case/] }, async (page) => {
    await page.route("**/lab.case", (route) => route.fulfill({ status: 404 }), { times: 1 });
    await button(block(page, 1), "Run").click();
    await page.getByText(/did not load: lab.case .*404/).waitFor();
    assert.equal(page.frames().length, 1);
    for (const number of [1, 2]) await run(block(page, number), "namespace/shop created");
    await page.locator("main").evaluate((main) => {
      const pre = document.createElement("pre");
      pre.append("kubectl get nodes,namespaces");
      history.pushState(null, "", "second.html");
      main.replaceChildren(pre);
    });
    await button(page, "Run").click();
    await seeOutput(block(page, 1), /worker-a.*shop/s);
    assert.equal(page.frames().length, 2);
  });
});

test("on a slide, a block survives its replacement and a reload, and the remote reaches the deck", () => {
  const slide = `<section>${code("echo begun; sleep 12; echo ended")}${"<p>Text</p>".repeat(8)}</section>`;
  return visit({ content: `<div class="marpit">${slide}</div>`, realTime: false }, async (page) => {
    await button(page, "Run").evaluate((run) => {
      run.click();
      const pre = document.querySelector("pre");
      pre.replaceWith(pre.cloneNode(true));
    });
    await seeOutput(block(page, 1), "begun");
    await page.reload();
    await button(page, "Resume cluster").click();
    await seeOutput(block(page, 1), "ended");
    await page.locator("h1").evaluate((title) => {
      document.onkeydown = ({ code }) => title.append(` ${code}`);
    });
    await button(page, "Run again").click();
    await page.keyboard.press("Space");
    await page.frameLocator("iframe").locator(".tutorial__logo").click();
    await page.keyboard.press("PageDown");
    await page.getByText("Course Space PageDown").waitFor();
  });
});

test("a course that 0.9.0 stored resumes, and damaged progress is set aside with a notice", async () => {
  const content = code("kubectl create namespace shop") + code("kubectl get namespace shop");
  const stored = await read("../tutorials/stored-0.9.0.json");
  await visit({ content, attributes: 'data-course="basics"', realTime: false }, async (page) => {
    const store = (text) => page.evaluate((text) => localStorage.setItem("orrery.tutorials", text), text);
    const copies = () =>
      page.evaluate(() => Object.keys(localStorage).filter((key) => key.includes(".damaged.")).sort().map((key) => localStorage[key]));
    await store(stored);
    await page.reload();
    await seeOutput(block(page, 1), "namespace/shop created");
    await run(block(page, 2), /shop +Active/);
    assert.deepEqual(await copies(), []);

    const damaged = [stored.slice(0, 100), "{}", JSON.stringify([[JSON.parse(stored)[0][0], { state: "s1.x" }]])];
    for (const text of damaged) {
      await store(text);
      await run(block(page, 2), /shop +Active/);
      await seeWarning(page, "set aside");
      await button(page, "Close").click();
    }
    await run(block(page, 1), "already exists");
    assert.equal(await page.getByRole("alert").count(), 0);
    assert.deepEqual(await copies(), damaged);
    await page.reload();
    await seeOutput(block(page, 1), "already exists");
  });
});

test("an older tab overwrites nothing until the reader chooses whose progress to keep", () => {
  const content = code("kubectl create ns one") + code("kubectl create ns two");
  return visit({ content }, async (older, _requests, openTab) => {
    const newer = await openTab();
    await run(block(older, 1), "one created");
    await block(newer, 1).locator(".done").waitFor();
    await run(block(newer, 2), "two created");
    await seeWarning(older, "Another tab");
    await button(older, "Close").click();
    await run(block(older, 1), "already exists");
    await newer.reload();
    await seeOutput(block(newer, 2), "two created");
    assert.doesNotMatch(await storedText(newer), /already exists/);

    await button(older, "Keep only the other tab's").press("Enter");
    await block(older, 2).locator("button:focus").waitFor();
    await run(block(older, 2), "already exists");
    await button(block(newer, 1), "Edit").click();
    await button(older, "Keep only this tab's").click();
    await button(newer, "Undo edits").waitFor({ state: "detached" });
    assert.equal(await older.getByRole("alert").count(), 0);
  });
});

test("full storage keeps a course of 0.9.2 and other tutorials, and offers a file", async () => {
  const content = code("kubectl create namespace shop") + code("kubectl get namespace shop");
  const sample = JSON.parse(await read("../recordings/stored/0.9.2/tutorials.json"));
  const other = ["/other", { state: "", views: {}, edits: { key: "x".repeat(9000) } }];
  const before = JSON.stringify([...sample, other]);
  const file = await visit({ content, attributes: 'data-course="basics"' }, async (page) => {
    await page.evaluate((text) => {
      localStorage.setItem("orrery.tutorials", text);
      for (let size = 2 ** 23; size >= 1; size /= 2) {
        try {
          localStorage.setItem("host", (localStorage.getItem("host") ?? "") + "x".repeat(size));
        } catch {
          // A smaller piece may fit.
        }
      }
    }, before);
    await page.reload();
    await run(block(page, 2), "namespace/shop");
    await seeWarning(page, "Storage is full");
    await assertAccessible(page);
    assert.equal(await storedText(page), before);
    const download = page.waitForEvent("download");
    await button(page, "Save cluster as file").click();

    await button(page, "Delete other tutorials' progress").click();
    await page.reload();
    await seeOutput(block(page, 2), "namespace/shop");
    return readFile(await (await download).path(), "utf8");
  });
  await playground.visit({ hash: new URL(file).hash }, (page) =>
    printed(page, /^namespace\/shop$/),
  );
});

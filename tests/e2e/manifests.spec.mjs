// Manifests as people have them: at an address, in Windows encodings, and pasted from a blog.
//
// Every request to another site is intercepted, so no test contacts a real host.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { variants } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { eventually, idle, ready } from "./lib/wait.mjs";

const RAW = "https://raw.githubusercontent.com";
const ADDRESS = "https://files.example/dev.yaml";
const APPLY = `kubectl apply -f ${ADDRESS}`;
const CORS = { "access-control-allow-origin": "*" };

const namespace = (name) => `apiVersion: v1\nkind: Namespace\nmetadata:\n  name: ${name}\n`;
const utf16 = (text) => Buffer.from(`\ufeff${text}`, "utf16le");
const serve = (body) => (route) => route.fulfill({ headers: CORS, body });

const dialog = (page) => page.getByRole("dialog");
const line = (page, text) => page.locator(".terminal__line", { hasText: text }).last();
const hint = (page) => page.locator(".terminal__line--hint").last();
const confirm = (page) => dialog(page).locator(".button--primary").click();

async function type(page, command) {
  await page.locator("#terminal-input").fill(command);
  await page.locator("#terminal-input").press("Enter");
}

/** Visits the page with `respond` as the whole internet, and passes `body` the requests to it. */
function visit({ respond = serve(namespace("dev")), prepare, ...options }, body) {
  const requests = [];
  const intercept = async (page) => {
    await page.route(
      (url) => url.origin !== new URL(playground.server.url).origin,
      (route) => {
        requests.push(route.request());
        return respond(route);
      },
    );
    await prepare?.(page);
  };
  return playground.visit({ ...options, prepare: intercept }, async (page) => {
    if (!options.path && !prepare) await ready(page);
    await body(page, requests);
  });
}

for (const variant of twins(variants)) {
  test(`an address is fetched once its host is confirmed (${variant.name})`, () =>
    visit(variant, async (page, requests) => {
      await type(page, "kubectl apply -f https://k8s.io/examples/admin/dev.yaml");
      assert.equal(await page.locator(".download__host").innerText(), "raw.githubusercontent.com");
      await assertAccessible(page);
      assert.deepEqual(requests, []);
      await confirm(page);
      await line(page, "namespace/dev created").waitFor();
      assert.deepEqual(
        requests.map((request) => request.url()),
        [`${RAW}/kubernetes/website/main/content/en/examples/admin/dev.yaml`],
      );
      await page.locator("#terminal-input:focus").waitFor();
    }));
}

test("a request has no credentials or referrer, and rewinding or reopening repeats none", () =>
  visit({}, async (page, requests) => {
    const cookie = { name: "login", value: "1", url: ADDRESS, sameSite: "None", secure: true };
    await page.context().addCookies([cookie]);
    await type(page, APPLY);
    await confirm(page);
    await line(page, "namespace/dev created").waitFor();
    const headers = await requests[0].allHeaders();
    assert.deepEqual([headers.cookie, headers.referer], [undefined, undefined]);

    await page.locator(".scrubber").focus();
    await page.keyboard.press("Home");
    await line(page, "namespace/dev created").waitFor({ state: "detached" });
    await page.keyboard.press("End");
    await line(page, "namespace/dev created").waitFor();
    await page.waitForURL(/#s1\./);
    await page.reload();
    await line(page, "namespace/dev created").waitFor();
    await type(page, `kubectl get -f ${ADDRESS} -o name`);
    await line(page, /^namespace\/dev$/).waitFor();
    assert.equal(requests.length, 1);
  }));

test("each host is confirmed once, for kubectl, curl and wget", () => {
  const respond = (route) => serve(utf16(namespace(/(\w+)\.yaml/.exec(route.request().url())[1])))(route);
  return visit({ respond }, async (page, requests) => {
    const blob = "https://github.com/o/r/blob/main/a.yaml";
    await type(page, `kubectl create -f ${blob} -f ${RAW}/o/r/main/b.yaml -f https://files.example/c.yaml`);
    await confirm(page);
    await page.locator(".download__host", { hasText: "files.example" }).waitFor();
    assert.deepEqual(
      requests.map((request) => request.url()),
      [`${RAW}/o/r/main/a.yaml`, `${RAW}/o/r/main/b.yaml`],
    );
    await confirm(page);
    await line(page, "namespace/c created").waitFor();
    await type(page, "curl -sL https://files.example/d.yaml | kubectl apply -f -");
    await line(page, "namespace/d created").waitFor();
    await type(page, "wget -q https://files.example/e.yaml && kubectl apply -f e.yaml");
    await line(page, "namespace/e created").waitFor();
  });
});

test("Escape declines, and the hint says how to paste the file in both languages", () =>
  visit({}, async (page, requests) => {
    await type(page, APPLY);
    await dialog(page).waitFor();
    await page.keyboard.press("Escape");
    assert.match(await hint(page).innerText(), /You canceled.*paste its text into the editor/);
    await page.getByRole("button", { name: /한국어/ }).click();
    await line(page, /취소했습니다.*편집기에 붙여 넣고/).waitFor();
    assert.equal(await page.locator(".terminal__line--hint").count(), 1);
    assert.deepEqual(requests, []);
  }));

const redirect = { status: 302, headers: { ...CORS, location: "/moved.yaml" } };
for (const [failure, respond, reason, failedLoads] of [
  ["not found", (route) => route.fulfill({ status: 404, headers: CORS }), /responded with 404/, [/dev\.yaml/]],
  ["offline", (route) => route.abort("internetdisconnected"), /offline.*CORS/, [/dev\.yaml/]],
  ["a redirect", (route) => route.fulfill(redirect), /redirects/, [/dev\.yaml/]],
  ["binary", serve(Buffer.from([0x7f, 0x45, 0, 0xff])), /not text/, []],
]) {
  test(`a failed download names its reason (${failure})`, () =>
    visit({ respond, failedLoads }, async (page, requests) => {
      await type(page, APPLY);
      await confirm(page);
      assert.match(await hint(page).innerText(), reason);
      await line(page, `error: unable to read URL "${ADDRESS}"`).waitFor();
      assert.equal(requests.length, 1);
    }));
}

test("an endless response is abandoned at the size limit", () =>
  visit({}, async (page) => {
    // A route can only deliver a whole body, so this response is made in the page.
    await page.evaluate(() => {
      window.fetch = async (_, { signal }) => {
        window.download = { signal, bytes: 0 };
        const pull = (stream) => {
          window.download.bytes += 65536;
          stream.enqueue(new Uint8Array(65536).fill(35));
        };
        return new Response(new ReadableStream({ pull }));
      };
    });
    await type(page, APPLY);
    await confirm(page);
    assert.match(await hint(page).innerText(), /limit of 3 MiB/);
    assert.ok(await page.evaluate(() => window.download.signal.aborted && window.download.bytes < 4e6));
  }));

test("a download that stalls can be canceled", () =>
  visit({ respond: () => {}, failedLoads: [/dev\.yaml/] }, async (page, requests) => {
    await type(page, APPLY);
    await confirm(page);
    await eventually(() => assert.equal(requests.length, 1));
    const aborted = page.waitForEvent("requestfailed");
    await dialog(page).getByRole("button", { name: "Cancel" }).click();
    await aborted;
    assert.match(await hint(page).innerText(), /You canceled/);
  }));

/** Opens files, given as bytes by name, with the file picker. */
async function open(page, files) {
  const chooser = page.waitForEvent("filechooser");
  await page.locator("#file-menu").click();
  await page.getByRole("menuitem", { name: "Open…" }).click();
  const entries = Object.entries(files);
  await (await chooser).setFiles(entries.map(([name, buffer]) => ({ name, buffer, mimeType: "text/plain" })));
}

test("a lesson and the library's addresses request nothing", () =>
  visit({}, async (page, requests) => {
    await open(page, { "lesson.case": utf16(`cluster teaching\r\nbeat Apply\r\n$ ${APPLY}\r\n`) });
    assert.match(await hint(page).innerText(), /only for a command that you type/);
    await type(page, "kubectl apply -f https://github.com/kubernetes-sigs/metrics-server/releases/latest/download/components.yaml");
    await line(page, "deployment.apps/metrics-server created").waitFor();
    assert.equal(await dialog(page).count(), 0);
    assert.deepEqual(requests, []);
  }));

test("the API of an embed requests nothing, even from a host that its reader confirmed", () =>
  visit({ path: "embed/sample.html" }, async (page, requests) => {
    await page.evaluate(async () => {
      const { embed } = await import("./orrery.js");
      const target = document.body.appendChild(document.createElement("div"));
      Object.assign(target, { id: "target", style: "height: 400px" });
      window.cluster = embed(target, { load: "eager", view: "terminal", lang: "en" });
      await window.cluster.play();
    });
    const frame = page.frameLocator("#target iframe");
    await frame.locator(".embed").click();
    await type(frame, APPLY);
    await confirm(frame);
    await line(frame, "namespace/dev created").waitFor();
    const output = await page.evaluate(() => window.cluster.exec("kubectl apply -f https://files.example/b.yaml"));
    assert.match(output, /^error: unable to read URL.*\nhint: .*paste/);
    assert.equal(requests.length, 1);
  }));

test("files in UTF-16, with a BOM and with CP949 comments open and apply", () =>
  visit({}, async (page) => {
    const cp949 = Buffer.concat([Buffer.from([0x23, 0x20, 0xc7, 0xd1, 0xb1, 0xdb, 0x0a]), Buffer.from(namespace("d"))]);
    await open(page, {
      "a.yaml": utf16(namespace("a").replaceAll("\n", "\r\n")),
      "b.yaml": utf16(namespace("b")).swap16(),
      "c.yaml": Buffer.from(`\ufeff${namespace("c")}`),
      "d.yaml": cp949,
    });
    await page.locator(".cm-line", { hasText: "# 한글" }).waitFor();
    await type(page, "kubectl apply -f a.yaml,b.yaml,c.yaml,d.yaml");
    for (const name of "abcd") await line(page, `namespace/${name} created`).waitFor();
  }));

const PASTED = "# “kept”\napiVersion: v1\nkind: Namespace\nmetadata:\n\u00a0\u00a0name: “blog”\n";
const CORRECTED = '# “kept”\napiVersion: v1\nkind: Namespace\nmetadata:\n  name: "blog"\n';

for (const variant of twins(variants)) {
  test(`the editor names pasted characters and replaces them (${variant.name})`, () =>
    visit(variant, async (page) => {
      const text = async () => (await page.locator(".cm-line").allTextContents()).join("\n");
      await page.locator(".cm-content").click();
      await page.keyboard.press("Control+a");
      await page.keyboard.insertText(PASTED);
      const name = variant.lang === "en" ? /no-break space/ : /NBSP/;
      await page.locator(".problems__one", { hasText: name }).waitFor();
      await assertAccessible(page);
      await page.locator("#fix-all").press("Enter");
      await page.locator('.fix [data-sign="+"]', { hasText: 'name: "blog"' }).waitFor();
      await assertAccessible(page);
      await page.keyboard.press("Enter");
      await page.locator(".cm-focused").waitFor();
      assert.equal(await text(), CORRECTED);
      await page.keyboard.press("Control+z");
      assert.equal(await text(), PASTED);
    }));
}

test("the plain text area offers the same fix, and both ways to undo it", () => {
  const prepare = (page) => page.route(/\/lazy\/editor\.js/, (route) => route.abort());
  return visit({ prepare, failedLoads: [/editor\.js/] }, async (page) => {
    await page.locator(".editor__area").fill(PASTED);
    const undoButton = page.getByRole("button", { name: "Undo", exact: true });
    for (const undo of [() => page.keyboard.press("Control+z"), () => undoButton.click()]) {
      await page.locator("#fix-all").click();
      await page.getByRole("button", { name: "Change the file" }).click();
      await page.locator(".editor__area:focus").waitFor();
      assert.equal(await page.locator(".editor__area").inputValue(), CORRECTED);
      await undo();
      await idle(page);
      assert.equal(await page.locator(".editor__area").inputValue(), PASTED);
    }
  });
});

test("a form fills in a template, and many problems leave the text eight lines", () =>
  visit({ size: { width: 1280, height: 720 } }, async (page) => {
    const namespace = (metadata) => `apiVersion: v1\nkind: Namespace\nmetadata:\n  ${metadata}\n---\n`;
    await page.locator(".cm-content").fill(namespace("name: {{ .Values.team }}"));
    await page.getByRole("button", { name: "Fix line 4" }).click();
    await page.locator(".fix__field input").fill("blue");
    await page.locator('.fix [data-sign="+"]', { hasText: "name: blue" }).waitFor();
    await page.keyboard.press("Enter");
    await page.getByText("The YAML is valid").waitFor();
    await page.locator(".cm-content").fill([..."ABCDEF"].map((it) => namespace(`name: ${it}`)).join(""));
    await page.locator(".problems__head", { hasText: "6 problems" }).waitFor();
    assert.ok((await page.locator(".editor__field").boundingBox()).height >= 160);
  }));

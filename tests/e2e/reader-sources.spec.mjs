// What the reader makes of an address, and what it stores. These tests need no browser and no built page.
// A model wrote the pages, in the forms that kubernetes.io has.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { setImmediate as settle } from "node:timers/promises";
import { test } from "@playwright/test";
import { inlineTokens, parse, plainText } from "../../web/manual/markdown.js";
import { isNextPage, placeOf } from "../../web/reader/address.js";
import { folderPage, labsPage } from "../../web/reader/lists.js";
import { withoutPlatformSyntax } from "../../web/reader/platforms.js";
import { loadPage } from "../../web/reader/source.js";
import { readText, storeEdit, storedEdits } from "../../web/reader/store.js";

const SITE = "https://kubernetes.io";
const CONTENT = "https://raw.githubusercontent.com/kubernetes/website/main/content/";
const TREES = "https://api.github.com/repos/kubernetes/website/git/trees/main:";
const BASICS = "docs/tutorials/kubernetes-basics";

/** The text or the status of each address. */
let answers;
let requests;
let cacheListings;
let originals;

test.beforeEach(() => {
  answers = new Map();
  requests = [];
  cacheListings = 0;
  const stored = new Map();
  const items = new Map();
  const cache = {
    match: async (url) => stored.get(`${url}`)?.clone(),
    put: async (url, response) => void stored.set(`${url}`, response),
    delete: async (url) => stored.delete(url),
    keys: async () => {
      cacheListings += 1;
      return [...stored.keys()];
    },
  };
  const stubs = {
    fetch: async (url) => {
      requests.push(`${url}`);
      const answer = answers.get(`${url}`) ?? 404;
      return typeof answer === "number" ? new Response("", { status: answer }) : new Response(answer);
    },
    caches: { open: async () => cache },
    location: new URL("https://orrery.example/"),
    localStorage: { getItem: (key) => items.get(key) ?? null, setItem: (key, value) => items.set(key, value) },
    document: { documentElement: { lang: "en" } },
  };
  originals = Object.keys(stubs).map((name) => [name, Object.getOwnPropertyDescriptor(globalThis, name)]);
  for (const [name, value] of Object.entries(stubs)) Object.defineProperty(globalThis, name, { value, configurable: true });
});

test.afterEach(() => {
  for (const [name, original] of originals) {
    if (original) Object.defineProperty(globalThis, name, original);
    else delete globalThis[name];
  }
});

const front = (...fields) => `---\n${fields.join("\n")}\n---\n`;
const html = (body) => `${front("title: 제목")}\n<!DOCTYPE html>\n<html lang="ko">\n<body>\n    ${body}\n</body>\n</html>\n`;
const open = (address) => loadPage(placeOf(new URL(address, SITE).href));

/** Serves files below a folder of `content`, and the listing of that folder. */
function publish(folder, files) {
  for (const [path, text] of Object.entries(files)) answers.set(`${CONTENT}${folder}/${path}`, text);
  const names = new Set(Object.keys(files).map((path) => path.replace(/\/.*/, "/")));
  const tree = [...names].map((name) => ({ path: name.replace("/", ""), type: name.endsWith("/") ? "tree" : "blob" }));
  answers.set(TREES + encodeURIComponent(`content/${folder}`), JSON.stringify({ tree }));
}

/** Returns the title and the target of each link in Markdown. */
function linksIn(text) {
  const tokens = inlineTokens(parse(text));
  return tokens.flatMap((it, at) => (it.type === "link_open" ? [[plainText(tokens[at + 1]), it.attrGet("href")]] : []));
}

/** Returns the text of a page of kubernetes.io that has this source. */
async function expanded(source, language = "en") {
  publish(`${language}/docs`, { "sample.md": source });
  return (await open(`/${language}/docs/sample/`)).text;
}

test("a section lists its pages by weight and title, from one stored listing", async () => {
  publish("ko/docs/tasks", {
    "_index.md": `${front("title: 태스크")}소개 글.`,
    "apple.md": `${front("title: 사과")}weight: 1`,
    "brew.md": front('title: "차 [끓이기]"', "weight: 20 # second"),
    "cups/_index.md": front("title: 찻잔", "weight: 3"),
    "gone.html": front("title: 없음", "toc_hide: true"),
    "images/cup.svg": "<svg/>",
    "refused.md": 429,
    OWNERS: "",
  });
  const { text } = await open("/ko/docs/tasks/");
  assert.match(text, /소개 글/);
  const links = [["찻잔", "./cups/"], ["차 [끓이기]", "./brew/"], ["refused", "./refused/"], ["사과", "./apple/"]];
  assert.deepEqual(linksIn(text).slice(0, 2), links.slice(0, 2));
  assert.deepEqual(linksIn(text).toSorted(), links.toSorted());

  assert.equal((await open("/ko/docs/tasks/")).text, text);
  assert.deepEqual(requests.filter((url) => url.startsWith(TREES)), [`${TREES}content%2Fko%2Fdocs%2Ftasks`]);
  assert.equal(requests.filter((url) => url.endsWith("brew.md")).length, 1);
});

test("a large section downloads 60 titles, and names its other pages", async () => {
  const pages = Array.from({ length: 70 }, (_, at) => [`page-${at}.md`, front(`title: Title ${at}`)]);
  publish("en/docs/tasks", { "_index.md": front("title: Tasks"), ...Object.fromEntries(pages) });
  const links = linksIn((await open("/docs/tasks/")).text);
  assert.equal(links.length, 70);
  assert.equal(links.filter(([title]) => title.startsWith("Title")).length, 60);
  assert.equal(requests.filter((url) => url.includes("page-")).length, 60);
});

test("a section whose listing is refused keeps its text, and says so", async () => {
  publish("en/docs/tasks", { "_index.md": `${front("title: Tasks")}Some tasks.` });
  answers.set(TREES + encodeURIComponent("content/en/docs/tasks"), 403);
  assert.match((await open("/docs/tasks/")).text, /Some tasks\.[^]*GitHub did not list the pages/);
  document.documentElement.lang = "ko";
  assert.match((await open("/docs/tasks/")).text, /문서 목록을 받지 못했습니다/);
});

test("the modules of Basics are titled links to pages of the same language", async () => {
  const module = `  {{< tutorials/module\n      path="/${BASICS}/tea/tea-intro/"\n      alt="Module 1"\n      title="1. Brew tea" >}}`;
  const index = `${front("title: Basics", "no_list: true")}{{< tutorials/modules >}}\n${module}\n{{< /tutorials/modules >}}\n`;
  for (const [language, home, file] of [["en", "", "tea-intro.md"], ["ko", "/ko", "tea-intro.html"]]) {
    publish(`${language}/${BASICS}`, { "_index.md": index, [`tea/${file}`]: "Tea" });
    const links = linksIn((await open(`${home}/${BASICS}/`)).text);
    assert.deepEqual(links, [["1. Brew tea", `${home}/${BASICS}/tea/tea-intro/`]]);
    assert.ok(isNextPage(new URL(links[0][1], SITE), placeOf(`${SITE}${home}/${BASICS}/`)));
    assert.equal((await open(links[0][1])).path, `content/${language}/${BASICS}/tea/${file}`);
  }
  assert.deepEqual(requests.filter((url) => url.startsWith(TREES)), []);
});

test("the HTML pages of Basics open, and one without commands links to the English page", async () => {
  publish(`ko/${BASICS}`, {
    "_index.html": html("<p>{{< note >}}목차{{< /note >}}</p>"),
    "tea/tea-interactive.html": html("<p>차</p>"),
    "cup/cup-intro.html": html("<p><code>kubectl get pods</code></p>"),
  });
  assert.equal((await open(`/ko/${BASICS}/`)).text, html("<p><strong>참고:</strong>목차</p>"));
  assert.match((await open(`/ko/${BASICS}/tea/tea-interactive/`)).text, RegExp(`href="/${BASICS}/tea/tea-intro/"[^]*<p>차</p>`));
  assert.doesNotMatch((await open(`/ko/${BASICS}/cup/cup-intro/`)).text, /href/);
});

test("skew counts releases from the simulated one", async () => {
  const versions = {
    "skew currentVersion": "1.36",
    "skew currentPatchVersion": "1.36.2",
    'skew "prevMinorVersion"': "1.35",
    "skew oldestMinorVersion": "1.34",
    "skew nextMinorVersion": "1.37",
    "skew currentVersionAddMinor -1": "1.35",
    "skew currentVersionAddMinor 1": "1.37",
    'skew latestVersionAddMinor -3 "-"': "1-33",
    "latest-version": "v1.36",
    "latest-semver": "1.36",
  };
  for (const [shortcode, version] of Object.entries(versions)) assert.equal(await expanded(`{{< ${shortcode} >}}`), version);
});

test("feature-state gives a gate's stage in the simulated release", async () => {
  const stage = (name, version) => `  - stage: ${name}\n    defaultValue: true\n    fromVersion: "${version}"`;
  const gate = front("stages:", stage("alpha", "1.9"), stage("beta", "1.35"), stage("stable", "1.37"));
  publish("en/docs/reference/command-line-tools-reference/feature-gates", { "Tea.md": gate });
  const state = (args, language) => expanded(`{{< feature-state ${args} >}}`, language);
  assert.equal(await state('feature_gate_name="Tea"', "ko"), "**기능 상태:** `Kubernetes v1.35 [beta]` **기능 게이트:** `Tea`");
  assert.equal(await state('feature_gate_name="Cup"'), "**Feature gate:** `Cup`");
  assert.equal(await state('for_k8s_version="v1.20" state="alpha"'), "**Feature state:** `Kubernetes v1.20 [alpha]`");
});

test("the mermaid shortcode becomes a fence", async () => {
  const [fence] = parse(await expanded("{{< mermaid >}}\ngraph LR\n{{</ mermaid >}}\n\nText\n"));
  assert.deepEqual([fence.info, fence.content.trim()], ["mermaid", "graph LR"]);
});

test("a list of files or labs says when it is cut", () => {
  const files = (paths) => folderPage("", paths, "github.com/acme/labs");
  const labs = (paths) => labsPage(JSON.stringify({ items: paths.map((path) => ({ path })) }));
  const paths = Array.from({ length: 501 }, (_, at) => `entry-${at}`);
  for (const pageOf of [files, labs]) {
    assert.equal(linksIn(pageOf(paths)).length, 500);
    assert.match(pageOf(paths), /only the first 500\/501 entries/);
    assert.doesNotMatch(pageOf(paths.slice(1)), /only the first/);
  }
});

test("the address of a YAML file loads as a manifest", async () => {
  const file = "kind: Pod\n# ~~~\n";
  answers.set("https://raw.githubusercontent.com/acme/labs/main/pods/web.yaml", file);
  const { text, ...page } = await open("https://github.com/acme/labs/blob/main/pods/web.yaml");
  assert.deepEqual([page.kind, page.path, page.file], ["manifest", "pods/web.yaml", file]);
  const fence = parse(text).find(({ type }) => type === "fence");
  assert.deepEqual([fence.attrGet("data-title"), fence.content], ["web.yaml", file]);
});

test("an http address is valid only on the reader's own machine", () => {
  const { owner, top, paths } = placeOf("http://127.0.0.1:8123/draft/lab.md");
  assert.deepEqual([owner, top, paths], ["127.0.0.1:8123", "http://127.0.0.1:8123/", ["draft/lab.md"]]);
  assert.equal(placeOf("http://localhost:8123/lab.md").owner, "localhost:8123");
  for (const host of ["blog.example", "192.0.2.1:8123", "127.0.0.1.blog.example", "localhost@blog.example"]) {
    assert.equal(placeOf(`http://${host}/lab.md`), undefined, host);
  }
});

test("the first download of a visit trims the cache, and no other lists it", async () => {
  // Another instance of the module stands for a new visit.
  const visit = await import("../../web/reader/store.js?visit");
  const url = (at) => `https://blog.example/${at}.md`;
  const cache = await caches.open();
  for (let at = 0; at < 1000; at++) await cache.put(url(at), new Response("old"));
  for (const at of [1000, 1001, 1002]) {
    answers.set(url(at), "new");
    await visit.readText(url(at));
    await settle();
  }
  assert.equal(cacheListings, 1);
  assert.deepEqual((await cache.keys()).slice(0, 1), [url(1)]);
  answers.set(url(1002), 429);
  assert.deepEqual(await readText(url(1002)), { text: "new", isStored: true });
});

test("the edits that 0.11.0 stored still open", async () => {
  const sample = JSON.parse(await readFile(new URL("../recordings/stored/0.11.0/edits.json", import.meta.url), "utf8"));
  localStorage.setItem("orrery.edits", sample["orrery.edits"]);
  const block = "https://github.com/acme/labs/blob/HEAD/README.md\nkubectl get pods";
  assert.equal(storedEdits().get(block), "kubectl get pods -o wide # 노드");
  storeEdit(block);
  assert.deepEqual([...storedEdits().values()], ["kubectl set image pod/tea tea=nginx:1.29"]);
});

test("a quiz of Katacoda lists its choices, and folds its answers", () => {
  const source = ">>How many?<< \r\n( ) One\r\n(*) Two\r\n\r\n>>Which?<<\n=== web\n\n>>Do it.<<\n";
  const fold = (answer) => `\n<details>\n\n- ${answer}\n\n</details>\n`;
  const expected = `\n**How many?**\n\n- One\n- Two\n${fold("Two")}\n\n\n**Which?**\n\n${fold("web")}\n\n\n**Do it.**\n\n\n`;
  assert.equal(withoutPlatformSyntax(source), expected);
});

// A tutorial runs from top to bottom on real builds of MkDocs Material and VitePress.
//
// The sites use the settings of docs/teach/tutorials.md.
// The playground is on another site, without CORS.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdir, readFile, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect as baseExpect } from "@playwright/test";
import { startServer } from "./lib/server.mjs";
import { test, usePlayground } from "./lib/test.mjs";
import { TIMEOUT_MS } from "./lib/wait.mjs";

const expect = baseExpect.configure({ timeout: TIMEOUT_MS });
const execute = promisify(execFile);
const pathOf = (relative) => fileURLToPath(new URL(relative, import.meta.url));
const { MKDOCS_PACKAGES, ORRERY_CONFORMANCE, PYTHON = "python3" } = process.env;

test.skip(!MKDOCS_PACKAGES, "set ORRERY_CONFORMANCE to a directory with sites/");
const playground = usePlayground({ plain: true });

/** What each block with a button shows. The tutorial's last block has none. */
const BLOCKS = [
  { status: "Saved", file: "namespace.yaml" },
  { status: "Done", output: "namespace/shop created" },
  { status: "Saved", file: "settings.yaml" },
  { status: "Done", output: "configmap/settings created" },
  { status: "Saved", file: "web.yaml" },
  { status: "Done", output: /\/web created\nNAME +READY.*(\nweb-\S+ +1\/1 +Running.*){3}\s*$/ },
  { status: "Saved", file: "service.yaml" },
  { status: "Done", output: /service\/web created\n.*web-\w+ +IPv4 +80 .*web scaled/s },
  { status: "Applied", output: "pod/solo created" },
  { status: "Applied", output: "pod/short created" },
  { status: "Done", output: "pod/inline created" },
];

const FINAL_CHECK = `kubectl rollout status deployment/web -n shop
kubectl get deployment web -n shop
kubectl exec deployment/web -n shop -- printenv GREETING`;

async function write(path, text) {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, text);
}

async function buildMkDocs(directory, script) {
  const settings = {
    site_name: "Course",
    theme: {
      name: "material",
      font: false,
      features: ["content.code.copy"],
      palette: [
        { scheme: "default", toggle: { icon: "material/brightness-7", name: "Dark" } },
        { scheme: "slate", toggle: { icon: "material/brightness-4", name: "Light" } },
      ],
    },
    plugins: [],
    extra_javascript: [script],
    markdown_extensions: [
      { "pymdownx.highlight": { pygments_lang_class: true } },
      "pymdownx.superfences",
    ],
  };
  await write(join(directory, "mkdocs.yml"), JSON.stringify(settings));
  const env = { ...process.env, PYTHONPATH: MKDOCS_PACKAGES };
  await execute(PYTHON, ["-m", "mkdocs", "build"], { cwd: directory, env });
}

async function buildVitePress(directory, script) {
  const settings = {
    srcDir: "docs",
    outDir: "site",
    head: [
      ["script", { defer: "", src: script }],
      ["link", { rel: "icon", href: "data:," }],
    ],
  };
  const config = `export default ${JSON.stringify(settings)};`;
  await write(join(directory, ".vitepress/config.mjs"), config);
  await symlink(pathOf("../sites/node_modules"), join(directory, "node_modules"), "junction");
  const program = "node_modules/vitepress/bin/vitepress.js";
  await execute(process.execPath, [program, "build"], { cwd: directory });
}

const SITES = [
  {
    name: "MkDocs Material",
    build: buildMkDocs,
    hasStarted: () => Boolean(document.querySelector("article [data-clipboard-target]")),
    article: "article",
    darkSwitch: "label[title=Dark]",
  },
  {
    name: "VitePress",
    build: buildVitePress,
    hasStarted: () => "__vue_app__" in document.querySelector("#app"),
    article: ".vp-doc",
    darkSwitch: ".VPSwitchAppearance:visible",
  },
];

/** The button that leads to each status. A manifest has Run only until the cluster has loaded. */
const MAIN_BUTTONS = { Done: "Run", Saved: /^(Run|Save)$/, Applied: "Apply" };

const button = (panel, name) => panel.getByRole("button", { name, exact: true });

/** Returns the text of the article as the generator wrote it, before any script ran. */
function generatedText(page, article) {
  return page.evaluate(async (selector) => {
    const html = await (await fetch(location.href)).text();
    return new DOMParser().parseFromString(html, "text/html").querySelector(selector).textContent;
  }, article);
}

async function followTutorial(page, site) {
  await page.waitForFunction(site.hasStarted);
  const panels = page.locator("orrery-block");
  await expect(panels).toHaveCount(BLOCKS.length);
  for (const [index, { status, file, output = "" }] of BLOCKS.entries()) {
    const panel = panels.nth(index);
    await button(panel, MAIN_BUTTONS[status]).click();
    await expect(panel.getByRole("status")).toHaveText(status);
    await expect(panel.locator("pre")).toHaveText(output);
    if (file) await expect(panel.locator(".name")).toHaveText(file);
  }

  const last = panels.last();
  await button(last, "Edit").click();
  await last.getByRole("textbox", { name: "Edit" }).fill(FINAL_CHECK);
  await button(last, "Run again").click();
  await expect(last.locator("pre")).toHaveText(/\nweb +5\/5 .*\nhello\s*$/s);

  await page.locator(site.darkSwitch).click();
  await page.frameLocator("orrery-dock iframe").locator("html[data-theme=dark]").waitFor();
  const text = await page.locator(site.article).textContent();
  assert.equal(text, await generatedText(page, site.article));
}

for (const site of SITES) {
  test(`a tutorial runs on ${site.name}, and its text stays`, async () => {
    const directory = test.info().outputPath();
    const tutorial = await readFile(join(ORRERY_CONFORMANCE, "sites/tutorial.md"));
    await write(join(directory, "docs/index.md"), tutorial);
    await site.build(directory, `${playground.server.url}embed/tutorial.js`);
    const files = join(directory, "site");
    const server = await startServer({ files, basePath: "/", plain: true });
    const path = server.url.replace("127.0.0.1", "localhost");
    try {
      await playground.visit({ path, paused: false }, (page) => followTutorial(page, site));
    } finally {
      server.close();
    }
  });
}

// Lessons that come as files: a site's own, which its page downloads, and those of the library.

import assert from "node:assert/strict";
import { playground, test } from "./lib/test.mjs";

const namespaceLesson = [
  "# A <b>namespace\n\nKeep 100% of `dev`\napart.\n\n```orrery\n# The set-up\ncluster bare\n```\n",
  "## Create it\n\nCreate the namespace `dev`.\n\n```orrery\ntask\n$ kubectl create namespace dev\ngoal namespace/dev\n```\n",
  "### Goals\n\n- The namespace `dev` exists.\n",
].join("\n");

/** Opens a course page that holds `html`. `files` has the response for each file beside it. */
function visitCourse({ lang, html, files, failedLoads }, body) {
  const course = `<!doctype html><html lang="${lang}"><meta charset="utf-8"><title>Course</title>
    <link rel="icon" href="../icon.svg"><script defer src="../embed/orrery.classic.js"></script><main>${html}</main>`;
  const responses = { "index.html": { contentType: "text/html", body: course }, ...files };
  const prepare = (page) =>
    page.route("**/course/*", (route) => {
      const response = responses[new URL(route.request().url()).pathname.split("/").pop()];
      return response ? route.fulfill(response) : route.abort();
    });
  return playground.visit({ path: "course/index.html", prepare, failedLoads }, body);
}

test("a site's Markdown file gets a poster with its title and summary, and plays", () => {
  const files = { "lesson.md.txt": { body: namespaceLesson } };
  const html = '<kube-orrery src="lesson.md.txt?v=2" height="560">A lesson</kube-orrery>';
  return visitCourse({ lang: "en", html, files }, async (page) => {
    const frame = page.frameLocator("iframe");
    await frame.getByRole("heading", { name: "A <b>namespace" }).waitFor();
    const texts = await frame.locator("#steps, #about").allTextContents();
    assert.deepEqual(texts, ["Lesson · 1 step", "Keep 100% of dev\napart."]);
    const outcome = page.locator("kube-orrery").evaluate(
      ({ cluster }) => new Promise((resolve) => cluster.on("lesson", ({ outcome }) => outcome && resolve(outcome))),
    );
    await frame.getByRole("link", { name: "Start the lesson" }).click();
    await frame.getByRole("button", { name: "Show me" }).click();
    assert.equal(await outcome, "shown");
  });
});

test("a file that cannot be opened gets a message in the page's language, and requests reject", () => {
  const cases = {
    "missing.md": [{ status: 404, body: "not found" }, "HTTP 404"],
    "offline.md": [undefined, "내려받지 못했습니다"],
    "page.md": [{ contentType: "text/html", body: `\n<!doctype html>\n${namespaceLesson}` }, "웹 페이지를 보냈습니다"],
    "notes.markdown": [{ body: "# Notes\n\ncluster notes\n" }, "레슨 파일이 아닙니다"],
    "large.case": [{ body: `beat\n> ${"가".repeat(100_000)}` }, "300 kB"],
  };
  const files = Object.fromEntries(Object.entries(cases).map(([name, [response]]) => [name, response]));
  const html = Object.keys(cases).map((name) => `<kube-orrery src="${name}" load="eager"></kube-orrery>`).join("");
  return visitCourse({ lang: "ko", html, files, failedLoads: [/missing\.md$/, /offline\.md$/] }, async (page) => {
    for (const [name, [, message]] of Object.entries(cases)) {
      const element = page.locator(`[src="${name}"]`);
      const alert = await element.frameLocator("iframe").getByRole("alert").textContent();
      assert.ok(alert.includes(message) && alert.includes(`/course/${name}`), alert);
      await assert.rejects(element.evaluate(({ cluster }) => cluster.play()), /cannot open/);
    }
  });
});

test("a library lesson's path has a hash, and an HTML page in its place is a failed download", () => {
  const script = /\/lazy\/lessons\/[\da-f]{16}\/closed-shop\.case\.txt$/;
  const prepare = (page) =>
    page.route(script, (route) => route.fulfill({ contentType: "text/html", body: "<!doctype html><title>Home</title>" }));
  return playground.visit({ hash: "example=closed-shop", query: { embed: 1 }, prepare, waitFor: "#download-error" }, async (page) => {
    assert.match(await page.locator("#download-detail").textContent(), /closed-shop.case.txt: the server sent an HTML page/);
    await page.unroute(script);
    await page.getByRole("button", { name: "Try again" }).click();
    await page.locator(".player").getByRole("button", { name: "Show me", exact: true }).waitFor();
  });
});

// The checks that other tests rely on find the faults that they are meant to find.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { apart, inside, inView, uncut, violations } from "./lib/layout.mjs";
import { playground, test } from "./lib/test.mjs";

/** Opens a page with this content, and passes it to `body`. */
function visit(content, body) {
  const html = `<!doctype html><html lang="en" data-theme="light"><title>Faults</title>
    <link rel="icon" href="data:,"><main><h1>Faults</h1>${content}</main>`;
  const response = { contentType: "text/html", body: html };
  const prepare = (page) => page.route("**/faults.html*", (route) => route.fulfill(response));
  return playground.visit({ path: "faults.html", prepare }, body);
}

test("poor contrast in the other theme is found, also behind a transition", () => {
  const style = "h1 { transition: color 60s } [data-theme=dark] h1 { color: #eee }";
  return visit(`<style>${style}</style>`, async (page) => {
    await assert.rejects(assertAccessible(page), ({ actual }) =>
      /^color-contrast .* in the dark theme/.test(actual[0]),
    );
    assert.equal(await page.locator("html").getAttribute("data-theme"), "light");
  });
});

test("each layout rule finds its fault", () => {
  const content = `<div class="box" style="width: 100px; overflow: hidden"
    ><p class="wide" style="width: 150px">a</p></div><p class="gone" hidden>b</p>`;
  const cases = [
    [inView(".wide"), ['wide "a" is 50 px out of view']],
    [inView(".gone"), ['gone "b" is not shown']],
    [inView(".gone:visible, .box"), []],
    [inView(".box", 1, /b/), ["only 0 of .box /b/"]],
    [apart(".wide", ".wide, .box, h1"), ['wide "a" covers box "a"']],
    [inside(".wide", ".box"), ['wide "a" sticks out']],
    [uncut(".box, .wide"), ['box "a" is truncated']],
  ];
  return visit(content, async (page) => {
    for (const [rule, expected] of cases) {
      assert.deepEqual(await violations(page, [rule]), expected);
    }
  });
});

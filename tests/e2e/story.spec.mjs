// Stories: that of the first Apply, also before the engine has loaded, and those of later commands.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { hidden, resize } from "./lib/fit.mjs";
import { files, hold } from "./lib/network.mjs";
import { sizes } from "./lib/playground.mjs";
import { cases, daily } from "./lib/scope.mjs";
import { nodes, paste, pause, play, pods, press, printed, run, see } from "./lib/screen.mjs";
import { after, stories, textFaults, walkStory } from "./lib/stories.mjs";
import { playground, test } from "./lib/test.mjs";
import { idle, ready } from "./lib/wait.mjs";

/** @import { Page } from "playwright-core" */

const fresh = { size: sizes.laptop, paused: false };

/**
 * Presses Apply, and holds the story at the step with this index.
 * @param {Page} page
 * @param {number} step
 */
async function applyUntil(page, step) {
  await ready(page);
  await page.locator("#apply").click();
  await page.locator(".steps__go").nth(step).click();
}

test("the page works before its engine has loaded, which it downloads once, and the story can be skipped then", () => {
  const { prepare, release } = hold(files.engineWasm);
  const { requests } = playground.server;
  const requestsBefore = requests.length;
  return playground.visit({ ...fresh, prepare, cold: true, realTime: true }, async (/** @type {Page} */ page) => {
    await see(page, ".caption", "press Apply to watch it work");
    assert.deepEqual(await page.locator("h1:not(#rescue-title)").allTextContents(), ["Orrery"]);
    assert.match(String(await page.locator("link[rel=icon]").getAttribute("href")), /^data:image\/svg\+xml,/);
    await assertAccessible(page);
    await run(page, "kubectl get nodes");
    await page.locator("#apply").click();
    await page.locator("#story-skip").click();
    release();
    await printed(page, "control-plane");
    await see(page, ".caption", "You created the Deployment storefront.");

    await pods(page, "ready").nth(2).waitFor();
    await page.locator(".cm-line", { hasText: "kind: Deployment" }).waitFor({ state: "attached" });
    assert.equal(requests.slice(requestsBefore).filter((path) => files.engineWasm.test(path)).length, 1);
  });
});

test("the example's story moves while the engine downloads, which then goes on from the same step", () => {
  const { prepare, release } = hold(files.engineWasm);
  const options = { ...fresh, prepare, cold: true, realTime: true, motion: "no-preference" };
  return playground.visit(options, async (/** @type {Page} */ page) => {
    await page.locator("#apply").click();
    await page.locator(".motion__trail--write .motion__traveller").waitFor();
    await page.locator("#step-2").click();
    await page.locator(".motion__trail--watch .motion__traveller").waitFor();
    await see(page, ".motion__label", "wanted 3, present 0");
    release();
    await printed(page, "deployment.apps/storefront created");
    await page.locator(".page:not([data-booting], [data-preview])").waitFor();
    await see(page, ".caption", /3 of 7\s*The ReplicaSet controller/);
    await page.locator("#story-skip").click();
    await see(page, ".caption", "All 3 pods of storefront are ready.");
  });
});

test("the first Apply follows one pod by keyboard and leads to the slider, and Trace tells it again", () =>
  playground.visit(fresh, async (/** @type {Page} */ page) => {
    await ready(page);
    await idle(page);
    assert.equal((await page.locator(".time-bar__age").innerText()).trim(), "");
    await page.locator("#apply").press("Enter");
    await see(page, ".caption__step", "1 of 7");
    const labels = await page.locator(".steps__word").allTextContents();
    assert.equal(labels.join(), "Send,ReplicaSet,Pods,Schedule,Start,Ready,Result");
    await page.locator("#step-2").press("ArrowRight");
    await see(page, ".caption__step", "4 of 7");
    const sentence = await page.locator(".caption__text").innerText();
    const [, node, pod] = sentence.match(/^The scheduler .* chose (\S+) for the pod (\w+)/) ?? [];
    await nodes(page, node).getByText(pod).first().waitFor();
    await see(page, ".motion__label", `${pod} → ${node}`);
    assert.equal(await page.locator(".motion__traveller").count(), 0, "reduced motion shows only trails");
    await see(page, ".cm-marked", "cpu: 50m");
    await assertAccessible(page);
    for (let step = 4; step < 6; step += 1) await page.locator("#time-next").press("Enter");
    await see(page, ".caption", `${pod} is ready`);
    await pods(nodes(page, node), "ready").waitFor();
    for (let step = 6; step < 8; step += 1) await page.keyboard.press("Enter");
    await see(page, ".caption", "All 3 pods of storefront are ready.");
    await page.locator(".inspector").getByRole("slider").waitFor();
    await see(page, ".time-bar__age", "Cluster age");

    await press(page.locator(".inspector"), /^Trace/);
    await see(page, ".caption", /1 of 7\s*You created the Deployment storefront/);
    await pods(page).first().waitFor({ state: "detached" });
    await see(page, ".happened", "The ReplicaSet controller saw 0 of 3 pods");
    await page.locator("#story-skip").click();
    await see(page, ".caption", "All 3 pods of storefront are ready.");
  }));

test("a deleted pod is told while time runs on, and its story is shared as a link and as a figure", async () => {
  const told = /You deleted the pod \w+\. The ReplicaSet controller saw 2 of 3 pods/;
  const urls = await playground.visit({ ...fresh, hash: after(stories.scale.replace("=30", "=3"), 1) }, async (/** @type {Page} */ page) => {
    await pods(page, "ready").first().click({ button: "right" });
    await page.locator(".menu__item", { hasText: "Delete" }).click();
    await see(page, ".caption", told);
    await see(page, ".motion__label", "is ready");
    await page.locator(".map__footprint").waitFor();
    await page.locator(".time-bar[data-playing]").waitFor();
    await page.locator("#step-through").press("Enter");
    await see(page, ".happened", "The scheduler chose");
    await assertAccessible(page);
    await press(page, "Share this story");
    const link = await page.locator(".share input").first().inputValue();
    const frame = await page.locator(".share__line").innerText();
    return [link, frame.match(/ src="([^"]+)"/)?.[1].replaceAll("&amp;", "&") ?? frame];
  });
  for (const url of urls.map((/** @type {string} */ it) => new URL(it))) {
    const query = Object.fromEntries(url.searchParams);
    await playground.visit({ query, hash: url.hash }, async (/** @type {Page} */ page) => {
      await see(page, ".caption", /1 of \d\s*You deleted the pod/);
      await page.locator("#time-next").click();
      await see(page, ".motion__label", "wanted 3, present 2");
    });
  }
});

const embed = { width: 700, height: 420 };

for (const [index, [name, script]] of Object.entries(stories).entries()) {
  const [usual, further] = index % 2 ? ["ko", "en"] : ["en", "ko"];
  const details = ["crash", "lost node", "rollout", "service"].includes(name) ? {} : daily;
  for (const lang of cases([usual], [further])) {
    test(`no last frame of the story "${name}" has a text that is covered or cut (${lang})`, details, async () => {
      /** @type {string[]} */
      const problems = [];
      /** @type {(query: object, shapes: { width: number, height: number }[]) => Promise<void>} */
      const check = (query, shapes) =>
        playground.visit({ lang, query, hash: after(script, 4), size: shapes[0] }, async (/** @type {Page} */ page) => {
          await page.locator("#step-through").click();
          await page.locator(".motion > *").first().waitFor();
          await walkStory(page, async (step) => {
            for (const size of step % 2 ? shapes : shapes.toReversed()) {
              await resize(page, size);
              problems.push(...(await textFaults(page)).map((it) => `step ${step} at ${size.width}: ${it}`));
            }
          });
        });
      await check({}, cases([sizes.laptop], [sizes.desktop]));
      for (const size of cases([index % 3 ? embed : sizes.phone], [index % 3 ? sizes.phone : embed])) {
        await check(size === embed ? { embed: "1" } : {}, [size]);
      }
      assert.deepEqual(problems, []);
    });
  }
}

test("a command ends the story without a branch, the next Apply has none, and the page unmounts", () =>
  playground.visit(fresh, async (/** @type {Page} */ page) => {
    await applyUntil(page, 6);
    await page.locator("#step-0").click();
    await run(page, "kubectl get pods", "Running");
    await page.locator("#apply").click();
    await printed(page, "unchanged");
    assert.equal(await page.locator("#story-skip, #branch-menu").count(), 0);
    await page.locator(".time-bar[data-playing]").waitFor();

    await pause(page);
    await page.evaluate(() => {
      // The page's timers expect it to be there.
      for (let id = Number(setTimeout(() => {})); id > 0; id -= 1) clearTimeout(id);
      Reflect.get(globalThis, "orrery").unmount();
    });
    assert.equal(await page.locator(".page").count(), 0);
  }));

test("a story that fails ends at the cause, which Why explains", () =>
  playground.visit(fresh, async (/** @type {Page} */ page) => {
    const container = "{name: web, image: nginx, envFrom: [{secretRef: {name: keys}}]}";
    await paste(page, `apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [${container}]}`);
    await applyUntil(page, -1);
    await see(page, ".caption", /Something is wrong with the pod web\..*keys/);
    await press(page.locator(".caption"), "Why");
    await see(page, ".inspector", /Secret keys/);
  }));

test("a refused Apply keeps its fix in view, and the corrected one gets the story", () =>
  playground.visit(fresh, async (/** @type {Page} */ page) => {
    await ready(page);
    const service = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {ports: [{port: 80}]}\n---\n";
    const container = '{name: web, image: nginx, ports: [{containerPort: "80"}]}';
    await paste(page, `${service}apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [${container}]}`);
    await page.locator("#apply").click();
    await page.locator(".caption__fault").waitFor();
    await printed(page, "cannot unmarshal");
    await pause(page);
    assert.equal(await page.locator(".page__details").count(), 0);
    await play(page);
    await paste(page, `apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [${container.replaceAll('"', "")}]}`);
    await page.locator("#apply").click();
    await see(page, ".caption", /1 of \d\s*You created the pod web/);
  }));

test("a returning visitor is offered their last work", () =>
  playground.visit(fresh, async (/** @type {Page} */ page) => {
    await ready(page);
    assert.equal(await page.locator("#last-work").count(), 0);
    await run(page, "kubectl create namespace mine", "namespace/mine created");
    await page.waitForURL(/#./);
    await pause(page);
    const returned = await page.context().newPage();
    await returned.goto(page.url().split("#")[0]);
    await returned.locator("#last-work").click();
    await printed(returned, "namespace/mine created");
  }));

test("on a phone, the story plays on the map and leads to the slider", () =>
  playground.visit({ ...fresh, size: sizes.phone, lang: "ko", theme: "dark" }, async (/** @type {Page} */ page) => {
    await page.locator("#tab-editor").click();
    await applyUntil(page, 5);
    await see(page, ".caption", "준비되었다고 보고했습니다");
    assert.deepEqual(await hidden(page, ".caption__sentence, .time-bar > button", 5), []);
    await page.locator("#story-skip").click();
    await page.locator("#replicas").waitFor();
    await page.locator("#details-back").click();
    await see(page, ".caption", "파드 3개가 모두 준비되었습니다");
    await nodes(page).first().waitFor();
    await assertAccessible(page);
  }));

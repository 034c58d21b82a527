// Runs benchmarks in a headless browser: `cargo xtask bench --browser [NAME...]`.
//
// When opened as `index.html?bench=NAME,NAME` (an empty value selects all), the page writes one
// `NAME VALUE UNIT` line per result to `#bench-output`, then `done`. A line that starts with
// `error` fails the run. The page times its own frames: `frame-p95`, `traffic-frame-p95`,
// `cards-frame-p95`, `plots-frame-p95` and `close-up-frame-p95`.
//
// Two startup times are measured from outside the page, on a first visit at 10 Mbit/s from a host
// that sends no cache headers: `first-cluster`, until the live cluster is up; `first-pod`, until a
// pod runs after immediately pressing Apply and skipping its story.
// `return-cluster` is `first-cluster` on a second visit, from a host that allows caching.
// `first-beat` is that first visit until something travels in the story.
// It, `beat-frame-p95`, `masters-beat-frame-p95`, `first-figure`, `first-posters`, `figure-choice`,
// `offline-pod`, `large-10000`, `large-150000`, `boutique`, `findings-boutique` and `stress-test`
// run only when they are named.

import { measureBoutique, measureFindings } from "./lib/app-benchmark.mjs";
import { Connection } from "./lib/connection.mjs";
import { measureChoices, measureFigure, measureOffline, measurePosters } from "./lib/figure-benchmarks.mjs";
import { largeBenchmarks, measureLarge } from "./lib/large-benchmarks.mjs";
import { Playground } from "./lib/playground.mjs";
import { beatBenchmarks, measureBeats } from "./lib/story-benchmarks.mjs";
import { measureReruns } from "./lib/spread.mjs";
import { measureStress } from "./lib/stress.mjs";

const timeoutMinutes = 20;
const startupBenchmarks = ["first-cluster", "first-pod"];
/** Number of times the page is opened; the median is reported. */
const runs = 5;
const liveCluster = { selector: ".page:not([data-booting])", text: "" };
const runningPod = { selector: ".pod__face", text: "Running" };
const connection = new Connection({ bitsPerSecond: 10_000_000, roundTripMs: 20 });

const requested = process.argv.slice(2);
const outside = [...startupBenchmarks, ...Object.keys(largeBenchmarks), "stress-test", "boutique", "findings-boutique", "reruns", "return-cluster", "first-figure", "first-posters", "offline-pod", "first-beat", "figure-choice", ...Object.keys(beatBenchmarks)];
const inPage = requested.filter((name) => !outside.includes(name));

if (requested.includes("boutique")) await open(new Playground(), measureBoutique);
if (requested.includes("findings-boutique")) {
  await open(new Playground(), (playground) => playground.visit({}, measureFindings));
}
if (requested.includes("reruns")) await open(new Playground(), measureReruns);
if (requested.includes("stress-test")) {
  await open(new Playground(), (playground) => playground.visit({}, measureStress));
}
for (const name of requested.filter((name) => name in largeBenchmarks)) {
  await open(new Playground(), (playground) => measureLarge(playground, name));
}
if (!requested.length || requested.some((name) => startupBenchmarks.includes(name))) {
  await open(new Playground({ compressed: true, connection }), measureStartup);
}
if (!requested.length || requested.includes("return-cluster")) {
  await open(new Playground({ compressed: true, connection, cacheable: true }), measureReturn);
}
if (requested.includes("first-beat")) await open(new Playground({ compressed: true, connection }), measureFirstBeat);
for (const name of requested.filter((name) => name in beatBenchmarks)) {
  await open(new Playground(), (playground) => measureBeats(playground, name));
}
if (requested.includes("figure-choice")) await open(new Playground(), measureChoices);
if (requested.includes("first-figure")) await open(new Playground({ compressed: true, connection }), measureFigure);
if (requested.includes("first-posters")) await open(new Playground({ compressed: true }), measurePosters);
if (requested.includes("offline-pod")) {
  // Playwright's own clicks wait for a steady page, which here no download would hide.
  const runPod = async (page) => {
    for (const id of ["#apply", "#story-skip"]) {
      await page.evaluate(untilShown, { selector: `${id}:enabled`, text: "" });
      await page.evaluate((selector) => document.querySelector(selector).click(), id);
    }
    await page.evaluate(untilShown, runningPod);
  };
  await open(new Playground({ serviceWorker: true }), (playground) => measureOffline(playground, runPod));
}
if (!requested.length || inPage.length) {
  const query = { bench: inPage.join(",") };
  await open(new Playground(), (playground) =>
    playground.visit({ query, motion: "no-preference", prepare: exitOnPanic }, printResults),
  );
}

async function open(playground, body) {
  await playground.start();
  try {
    await body(playground);
  } finally {
    await playground.stop();
  }
}

async function applyAndSkip(page) {
  await page.locator("#apply").click();
  await page.locator("#story-skip").click();
}

async function measureStartup(playground) {
  const seconds = startupBenchmarks.map(() => []);
  for (let run = 0; run < runs; run += 1) {
    const times = await firstVisit(playground, applyAndSkip);
    times.forEach((at, index) => seconds[index].push(at));
  }
  for (const [index, name] of startupBenchmarks.entries()) {
    const median = seconds[index].sort((a, b) => a - b)[Math.floor(runs / 2)];
    console.log(`${name}-browser ${median.toFixed(2)} s`);
  }
}

async function measureFirstBeat(playground) {
  const seconds = [];
  for (let run = 0; run < runs; run += 1) {
    let start;
    const prepare = () => (start = Date.now());
    await playground.visit({ prepare, paused: false, motion: "no-preference" }, async (page) => {
      await page.locator("#apply").click();
      await page.evaluate(untilShown, { selector: ".motion__traveller", text: "" });
      seconds.push((Date.now() - start) / 1000);
      // A download that the visit's end cuts off would count as an error.
      await page.evaluate(untilShown, { selector: ".page:not([data-booting], [data-preview])", text: "" });
    });
  }
  const median = seconds.sort((a, b) => a - b)[Math.floor(runs / 2)];
  console.log(`first-beat-browser ${median.toFixed(2)} s`);
}

async function measureReturn(playground) {
  const seconds = [];
  await firstVisit(playground, async (page) => {
    const isUp = () => page.evaluate(untilShown, liveCluster);
    const url = page.url();
    await isUp();
    for (let run = 0; run < runs; run += 1) {
      await page.goto("about:blank");
      const start = Date.now();
      await page.goto(url);
      await isUp();
      seconds.push((Date.now() - start) / 1000);
    }
    await applyAndSkip(page);
  });
  const median = seconds.sort((a, b) => a - b)[Math.floor(runs / 2)];
  console.log(`return-cluster-browser ${median.toFixed(2)} s`);
}

/** Opens the page and calls `act`. Returns the seconds until the cluster is up and a pod runs. */
function firstVisit(playground, act) {
  let start;
  const prepare = () => (start = Date.now());
  const since = () => (Date.now() - start) / 1000;
  return playground.visit({ prepare, paused: false, motion: "no-preference" }, async (page) => {
    await act(page);
    return Promise.all([liveCluster, runningPod].map((it) => page.evaluate(untilShown, it).then(since)));
  });
}

/**
 * Runs in the page: resolves once an element matches `selector` and contains `text`. Playwright's
 * own waiting polls twice a second, which is too coarse for these times.
 *
 * @param {{ selector: string, text: string }} wanted
 * @returns {Promise<void>}
 */
function untilShown({ selector, text }) {
  return new Promise((resolve) => {
    const check = () => {
      if (![...document.querySelectorAll(selector)].some((it) => it.textContent?.includes(text))) return;
      observer.disconnect();
      resolve();
    };
    const observer = new MutationObserver(check);
    observer.observe(document, { subtree: true, childList: true, attributes: true, characterData: true });
    check();
  });
}

/** Ends the run if the engine panics, after which the page would write no further line. */
function exitOnPanic(page) {
  page.on("console", (message) => {
    if (!message.text().includes("panicked at")) return;
    console.error(message.text());
    process.exit(1);
  });
}

async function printResults(page) {
  const end = Date.now() + timeoutMinutes * 60_000;
  let printed = 0;
  while (Date.now() < end) {
    const lines = await page.evaluate(nextLines, [printed, end - Date.now()]);
    for (const line of lines) {
      if (line === "done") return;
      if (line.startsWith("error")) throw new Error(line);
      const [name, ...value] = line.split(" ");
      console.log([`${name}-browser`, ...value].join(" "));
    }
    printed += lines.length;
  }
  throw new Error(`the page did not finish its benchmarks in ${timeoutMinutes} minutes`);
}

// Runs in the page: waits for and returns the lines after the first `printed`. It uses a
// MutationObserver because polling would slow down the frames being measured.
function nextLines([printed, timeoutMs]) {
  const read = () => {
    const text = document.querySelector("#bench-output")?.textContent ?? "";
    // The text after the last newline is an incomplete line.
    return text.split("\n").slice(printed, -1);
  };
  return new Promise((resolve) => {
    const finish = () => {
      observer.disconnect();
      resolve(read());
    };
    const check = () => {
      const output = document.querySelector("#bench-output");
      if (output) observer.observe(output, { childList: true });
      if (read().length) finish();
    };
    const observer = new MutationObserver(check);
    observer.observe(document.body, { childList: true });
    setTimeout(finish, timeoutMs);
    check();
  });
}

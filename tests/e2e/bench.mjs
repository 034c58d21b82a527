// Measures in a headless browser: `cargo xtask bench --browser [NAME...]`.
//
// The page opened as `index.html?bench=NAME,NAME` (nothing after the sign: every name) writes its
// figures into the element `#bench-output`, one line `NAME VALUE UNIT` each, then a line `done`.
// A line that begins with `error` ends the run as a failure.
//
// Three figures are measured from outside, on a first visit at 10 Mbit/s from a host that sends no
// cache headers: `first-cluster`, until the live cluster is up; `first-pod`, until a pod runs when
// Apply and Play are pressed at once; `first-pod-example`, the same with Run an example.

import { Playground } from "./lib/playground.mjs";

const minutesMax = 20;
const openings = ["first-cluster", "first-pod", "first-pod-example"];
/** How often the page is opened; the figure is the median. */
const openingsCount = 5;
/** 10 Mbit/s, in bytes, and the way there and back. */
const connection = {
  offline: false,
  latency: 20,
  downloadThroughput: 10_000_000 / 8,
  uploadThroughput: 10_000_000 / 8,
};

const asked = process.argv.slice(2);
const inPage = asked.filter((name) => !openings.includes(name));

if (!asked.length || inPage.length < asked.length) {
  await open(new Playground({ packed: true }), measureOpening);
}
if (!asked.length || inPage.length) {
  const query = { bench: inPage.join(",") };
  await open(new Playground(), (playground) =>
    playground.visit({ query, motion: "no-preference" }, printFigures),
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

async function measureOpening(playground) {
  const seconds = openings.map(() => []);
  for (let opening = 0; opening < openingsCount; opening += 1) {
    const [cluster, pod] = await firstVisit(playground, async (page) => {
      await page.getByRole("button", { name: /^Apply/ }).click();
      await page.locator(".transport").getByRole("button", { name: "Play", exact: true }).click();
    });
    const [, example] = await firstVisit(playground, (page) =>
      page.getByRole("button", { name: "Run an example" }).click(),
    );
    [cluster, pod, example].forEach((at, index) => seconds[index].push(at));
  }
  for (const [index, name] of openings.entries()) {
    const median = seconds[index].sort((a, b) => a - b)[Math.floor(openingsCount / 2)];
    console.log(`${name}-browser ${median.toFixed(2)} s`);
  }
}

/** Opens the page and calls `act`. Returns the seconds until the cluster is up and a pod runs. */
function firstVisit(playground, act) {
  let start;
  const prepare = async (page) => {
    const devtools = await page.context().newCDPSession(page);
    await devtools.send("Network.enable");
    await devtools.send("Network.emulateNetworkConditions", connection);
    start = Date.now();
  };
  const since = () => (Date.now() - start) / 1000;
  return playground.visit({ prepare, motion: "no-preference" }, async (page) => {
    await act(page);
    const cluster = page.locator(".page[data-booting]").waitFor({ state: "detached" }).then(since);
    const pod = page.locator(".pod__face", { hasText: "Running" }).first().waitFor().then(since);
    return Promise.all([cluster, pod]);
  });
}

async function printFigures(page) {
  const end = Date.now() + minutesMax * 60_000;
  let shown = 0;
  while (Date.now() < end) {
    const lines = await page.evaluate(nextLines, [shown, end - Date.now()]);
    for (const line of lines) {
      if (line === "done") return;
      if (line.startsWith("error")) throw new Error(line);
      const [name, ...figure] = line.split(" ");
      console.log([`${name}-browser`, ...figure].join(" "));
    }
    shown += lines.length;
  }
  throw new Error(`the page did not finish its figures in ${minutesMax} minutes`);
}

// Runs in the page: the lines after the first `shown`, once there are any. The page tells when it
// wrote; asking it again and again would take time from the frames that are measured.
function nextLines([shown, millisecondsMax]) {
  const read = () => {
    const text = document.querySelector("#bench-output")?.textContent ?? "";
    // What follows the last line end is not complete.
    return text.split("\n").slice(shown, -1);
  };
  return new Promise((resolve) => {
    const answer = () => {
      observer.disconnect();
      resolve(read());
    };
    const look = () => {
      const output = document.querySelector("#bench-output");
      if (output) observer.observe(output, { childList: true });
      if (read().length) answer();
    };
    const observer = new MutationObserver(look);
    observer.observe(document.body, { childList: true });
    setTimeout(answer, millisecondsMax);
    look();
  });
}

// The search box of the manual's header.

import { textsIn } from "./texts.js";

const RESULTS_MAX = 20;

const { lang } = document.documentElement;
const texts = textsIn(lang);
const form = /** @type {HTMLFormElement} */ (document.querySelector(".search"));
const input = /** @type {HTMLInputElement} */ (form.querySelector("input"));
const panel = /** @type {HTMLElement} */ (form.querySelector(".search__results"));
const [status, list] = panel.children;

/** @type {ReturnType<typeof import("./search.js").loadSearch> | undefined} */
let loading;

/** @param {{ url: string, title: string, excerpt: string }} result */
function resultLink({ url, title, excerpt }) {
  const heading = document.createElement("strong");
  heading.textContent = title;
  const link = document.createElement("a");
  link.href = url;
  link.append(heading, excerpt);
  return link;
}

async function update() {
  loading ??= import("./search.js").then(({ loadSearch }) => loadSearch(lang));
  try {
    const search = await loading;
    const results = search(input.value);
    status.textContent = `${texts.results} ${results.length}`;
    list.replaceChildren(...results.slice(0, RESULTS_MAX).map(resultLink));
  } catch {
    status.textContent = texts.searchFailed;
  }
  panel.hidden = input.value.trim() === "";
}

input.addEventListener("focus", update);
input.addEventListener("input", update);
list.addEventListener("click", () => (panel.hidden = true));
form.addEventListener("submit", async (event) => {
  event.preventDefault();
  await update();
  list.querySelector("a")?.click();
});
form.addEventListener("keydown", (event) => {
  if (event.isComposing) return;
  if (event.key === "Escape") {
    input.value = "";
    input.focus();
    panel.hidden = true;
  } else if (event.key === "ArrowDown" || event.key === "ArrowUp") {
    event.preventDefault();
    const stops = [input, ...list.querySelectorAll("a")];
    const at = stops.findIndex((stop) => stop === event.target);
    stops[event.key === "ArrowDown" ? at + 1 : at - 1]?.focus();
  }
});

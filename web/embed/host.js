// Connects the page's embeds with the page: its language, its theme, and the keys of its deck.

/** The playground's directory. The build bundles this file into a script in `embed/`. */
export const baseUrl = new URL("../", import.meta.url);

/** The slides of reveal.js, Marp and Slidev. */
export const SLIDE = ".reveal .slides,[data-marpit-svg] section,.marpit>section,.slidev-page";

/** Marks a port that one of the scripts already serves. */
const SERVED = Symbol.for("orrery.served");

/** Returns the page's language, if the playground has it. */
export function pageLanguage() {
  return /^(en|ko)\b/.exec(document.documentElement.lang)?.[1];
}

/**
 * Returns the theme around `element`. Sites switch themes in many ways, but a dark one always has
 * light text.
 * @param {Element} element
 */
export function themeAround(element) {
  const { color } = getComputedStyle(element.parentElement ?? document.documentElement);
  const [first, second] = (color.match(/\b[\d.]+/g) ?? []).map(Number);
  // Lab and LCH begin with the lightness. In the other notations, green contributes most of it.
  let lightness = color.startsWith("rgb") ? second / 255 : second;
  if (/lab|lch/.test(color)) lightness = color.startsWith("ok") ? first : first / 100;
  return lightness > 0.6 ? "dark" : "light";
}

/**
 * Calls `update`, at most once a frame, when the page's theme or layout may have changed.
 * @param {() => void} update
 * @returns {() => void} A function that asks for one more call.
 */
export function watchLook(update) {
  let request = 0;
  const schedule = () => {
    cancelAnimationFrame(request);
    request = requestAnimationFrame(update);
  };
  new MutationObserver((mutations) => {
    if (mutations.some(({ target }) => /^(HTML|BODY|LINK|svg)$/.test(target.nodeName))) schedule();
  }).observe(document, { attributes: true, subtree: true });
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", schedule);
  for (const type of ["click", "load", "transitionend", "slidechanged"]) {
    document.addEventListener(type, schedule, true);
  }
  addEventListener("resize", schedule);
  return schedule;
}

/**
 * Returns the distance from the top of `element` to the end of its slide, in the slide's pixels.
 * Outside a deck it returns 0.
 * @param {Element} element
 */
export function roomOnSlide(element) {
  const slide = element.closest(SLIDE);
  if (!slide) return 0;
  const { bottom, height } = slide.getBoundingClientRect();
  return ((bottom - element.getBoundingClientRect().top) * slide.clientHeight) / height - 2;
}

/**
 * Takes the focus back from `frame`, and gives the page a key of a presenter's remote.
 * @param {HTMLIFrameElement} frame
 * @param {string} key
 */
function passKey(frame, key) {
  if (!/^Page(Up|Down)$/.test(key)) return;
  frame.blur();
  focus();
  const options = { key, code: key, keyCode: key === "PageUp" ? 33 : 34, bubbles: true };
  for (const type of ["keydown", "keyup"]) {
    document.body.dispatchEvent(new KeyboardEvent(type, options));
  }
}

/** Gives every embed the page's theme and takes its unused keys, also from plain iframes. */
export function serveEmbeds() {
  /** @type {Map<HTMLIFrameElement, { port: MessagePort, theme?: string }>} */
  const followers = new Map();
  const sendThemes = watchLook(() => {
    for (const [frame, follower] of followers) {
      if (!frame.isConnected) followers.delete(frame);
      const value = themeAround(frame);
      if (value !== follower.theme) follower.port.postMessage({ id: -1, type: "theme", value });
      follower.theme = value;
    }
  });
  addEventListener("message", ({ source, data, ports: [port] }) => {
    if (data?.orrery !== 1 || !port || SERVED in port) return;
    const frames = [...document.querySelectorAll("iframe")];
    const frame = frames.find(({ contentWindow }) => contentWindow === source);
    if (!frame) return;
    Reflect.set(port, SERVED, true);
    port.addEventListener("message", ({ data }) => {
      if (data.type === "key") passKey(frame, data.value);
    });
    port.start();
    // A theme that the author chose stays.
    if (frame.dataset.followsTheme || !/[?&]theme=/.test(frame.src)) followers.set(frame, { port });
    sendThemes();
  });
}

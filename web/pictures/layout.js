// Prepares a view for measuring. Every change is undone before the browser paints again.

/** The properties that a stand-in takes from its pseudo-element. */
const COPIED =
  `display position top right bottom left z-index box-sizing width height margin padding flex order
  align-self justify-self align-items justify-items justify-content grid-area vertical-align text-align white-space
  font-family font-size font-weight line-height color opacity visibility background-color background-image
  background-size background-position border-top border-right border-bottom border-left border-radius box-shadow
  clip-path transform transform-origin translate rotate scale`.split(/\s+/);
/** A view may grow with its container, so it gets only this many chances to fit. */
const GROWTH_ROUNDS = 4;

/** @typedef {(() => void)[]} Undo */

/**
 * Calls `measure` while nothing in `root` is scrolled out of sight, and its pseudo-elements are
 * elements.
 * @template T
 * @param {HTMLElement} root
 * @param {string} omitted The selector of the parts to leave alone.
 * @param {() => T} measure
 */
export function whileUnfolded(root, omitted, measure) {
  /** @type {Undo} */
  const undo = [() => root.removeAttribute("data-measuring")];
  root.toggleAttribute("data-measuring", true);
  try {
    const all = [...root.querySelectorAll("*")].filter((element) => element instanceof HTMLElement);
    const elements = all.filter(
      (element) => element.getClientRects().length > 0 && !element.closest(omitted),
    );
    grow(
      root,
      elements.filter((element) => scrolls(getComputedStyle(element))),
      undo,
    );
    replacePseudoElements(elements, undo);
    return measure();
  } finally {
    for (const step of undo.reverse()) step();
  }
}

/** @param {CSSStyleDeclaration} style */
export const scrolls = (style) => /auto|scroll/.test(style.overflow);

/** @type {(root: HTMLElement, ports: HTMLElement[], undo: Undo) => void} */
function grow(root, ports, undo) {
  for (const port of ports) {
    const { scrollLeft: left, scrollTop: top } = port;
    undo.push(() => port.scrollTo({ left, top, behavior: "instant" }));
    port.scrollTo({ left: 0, top: 0, behavior: "instant" });
  }
  /** @type {(element: HTMLElement, property: string, size: number) => void} */
  const set = (element, property, size) => {
    const before = element.style.getPropertyValue(property);
    undo.push(() => element.style.setProperty(property, before));
    element.style.setProperty(property, `${size}px`);
  };
  /** @param {HTMLElement} port */
  const hiddenHeight = (port) => port.scrollHeight - port.clientHeight;
  // Nothing stands beside or below the view itself, so it simply overflows.
  const inner = ports.filter(
    (port) => port.parentElement !== root || port.nextElementSibling?.clientHeight,
  );
  for (let round = 0; round < GROWTH_ROUNDS; round += 1) {
    const short = inner.filter((port) => hiddenHeight(port) > 1);
    if (short.length === 0) return;
    const heights = short.map((port) => port.offsetHeight);
    set(root, "min-height", root.offsetHeight + Math.max(...short.map(hiddenHeight)));
    for (const [at, port] of short.entries()) {
      if (port.offsetHeight === heights[at])
        set(port, "min-height", heights[at] + hiddenHeight(port));
    }
  }
}

/** @type {(elements: HTMLElement[], undo: Undo) => void} */
function replacePseudoElements(elements, undo) {
  const found = elements.map((element) => ({
    element,
    before: standIn(element, "::before"),
    after: standIn(element, "::after"),
  }));
  for (const { element, before, after } of found) {
    if (!before && !after) continue;
    // share.css hides the pseudo-elements.
    element.toggleAttribute("data-measured", true);
    if (before) element.prepend(before);
    if (after) element.append(after);
    undo.push(() => {
      before?.remove();
      after?.remove();
      element.removeAttribute("data-measured");
    });
  }
}

/** @type {(element: HTMLElement, pseudo: string) => HTMLElement | undefined} */
function standIn(element, pseudo) {
  const style = getComputedStyle(element, pseudo);
  if (["none", "normal"].includes(style.content) || style.display === "none") return undefined;
  const copy = document.createElement("stand-in");
  for (const property of COPIED) copy.style.setProperty(property, style.getPropertyValue(property));
  for (const [token, literal, attribute] of style.content.matchAll(
    /"((?:[^"\\]|\\.)*)"|attr\(([\w-]+)\)|\//g,
  )) {
    // The alternative text follows a slash.
    if (token === "/") break;
    copy.append(literal?.replace(/\\(.)/g, "$1") ?? element.getAttribute(attribute) ?? "");
  }
  return copy;
}

// Rules about the boxes of elements. One call into the page checks any number of them.
//
// Selectors are plain CSS, without Playwright's extensions, except for a final `:visible` in each
// part of a list.

/**
 * @typedef {{ kind: "inView", selector: string, least: number, text?: RegExp }
 *   | { kind: "apart" | "inside", selector: string, other: string }
 *   | { kind: "uncut", selector: string }} Rule
 */

/**
 * Each match, or each with this text, is wholly in view without scrolling, and there are `least` or
 * more of them.
 * @type {(selector: string, least?: number, text?: RegExp) => Rule}
 */
export const inView = (selector, least = 1, text) => ({ kind: "inView", selector, least, text });

/**
 * The visible part of a match overlaps no other element that matches `other`.
 * @type {(selector: string, other: string) => Rule}
 */
export const apart = (selector, other) => ({ kind: "apart", selector, other });

/**
 * No match sticks out of its closest ancestor that matches `other`.
 * @type {(selector: string, other: string) => Rule}
 */
export const inside = (selector, other) => ({ kind: "inside", selector, other });

/**
 * No visible match has text that is clipped or has an ellipsis.
 * @type {(selector: string) => Rule}
 */
export const uncut = (selector) => ({ kind: "uncut", selector });

/**
 * Returns a problem for each element that breaks a rule.
 * @param {import("playwright-core").Page} page
 * @param {Rule[]} rules
 */
export const violations = (page, rules) => page.evaluate(check, rules);

/**
 * Runs in the page.
 * @param {Rule[]} rules
 */
function check(rules) {
  /**
   * Returns an element's box, the part of it that the window and its ancestors do not clip, and
   * whether the user had to scroll to it.
   * @param {Element} element
   */
  function measure(element) {
    const box = element.getBoundingClientRect();
    const seen = {
      left: Math.max(box.left, 0),
      top: Math.max(box.top, 0),
      right: Math.min(box.right, innerWidth),
      bottom: Math.min(box.bottom, innerHeight),
    };
    let isScrolled = false;
    for (let parent = element.parentElement; parent; parent = parent.parentElement) {
      const { overflow, display } = getComputedStyle(parent);
      if (overflow === "visible" || display === "contents" || parent === document.body) continue;
      const clip = parent.getBoundingClientRect();
      seen.left = Math.max(seen.left, clip.left);
      seen.top = Math.max(seen.top, clip.top);
      seen.right = Math.min(seen.right, clip.right);
      seen.bottom = Math.min(seen.bottom, clip.bottom);
      isScrolled ||= parent.scrollTop > 0 || parent.scrollLeft > 0;
    }
    const name = `${element.classList[0]} "${element.textContent?.slice(0, 24)}"`;
    const isRendered = element.checkVisibility({ visibilityProperty: true });
    return { element, name, box, seen, isRendered, isScrolled };
  }

  /** @typedef {ReturnType<typeof measure>} Measured */

  /** @param {string} selector */
  function find(selector) {
    const all = [...document.querySelectorAll(selector.replaceAll(":visible", ""))].map(measure);
    const evenIfHidden = selector.replaceAll(":visible", ":not(*)");
    return all.filter(
      ({ element, box, isRendered }) =>
        (isRendered && box.width > 0 && box.height > 0) || element.matches(evenIfHidden),
    );
  }

  /** @param {Measured} match */
  function hidden({ name, box, seen, isRendered, isScrolled }) {
    const lost = Math.max(
      seen.left - box.left,
      seen.top - box.top,
      box.right - seen.right,
      box.bottom - seen.bottom,
    );
    if (!isRendered) return [`${name} is not shown`];
    if (lost > 1) return [`${name} is ${Math.round(lost)} px out of view`];
    return isScrolled ? [`${name} is scrolled to`] : [];
  }

  /** @type {(a: Measured, b: Measured) => string[]} */
  function overlapping(a, b) {
    const width = Math.min(a.seen.right, b.seen.right) - Math.max(a.seen.left, b.seen.left);
    const height = Math.min(a.seen.bottom, b.seen.bottom) - Math.max(a.seen.top, b.seen.top);
    const overlaps = a.isRendered && b.isRendered && width > 1 && height > 1;
    return overlaps && a.element !== b.element ? [`${a.name} covers ${b.name}`] : [];
  }

  /** @type {(match: Measured, ancestor: string) => string[]} */
  function spilled({ element, name, box }, ancestor) {
    const outer = element.closest(ancestor)?.getBoundingClientRect();
    const isInside = outer && box.right <= outer.right && box.bottom <= outer.bottom;
    return isInside ? [] : [`${name} sticks out`];
  }

  /** @param {Measured} match */
  function truncated({ element, name, isRendered }) {
    const isCut = element.scrollWidth > element.clientWidth || name.includes("…");
    return isRendered && isCut ? [`${name} is truncated`] : [];
  }

  return rules.flatMap((rule) => {
    const all = find(rule.selector);
    switch (rule.kind) {
      case "inView": {
        const { selector, least, text } = rule;
        const matches = all.filter(({ element }) => !text || text.test(element.textContent ?? ""));
        const shortage = `only ${matches.length} of ${selector} ${text ?? ""}`;
        return [...matches.flatMap(hidden), ...(matches.length < least ? [shortage] : [])];
      }
      case "apart":
        return find(rule.other).flatMap((b) => all.flatMap((a) => overlapping(a, b)));
      case "inside":
        return all.flatMap((match) => spilled(match, rule.other));
      case "uncut":
        return all.flatMap(truncated);
    }
  });
}

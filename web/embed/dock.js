// Places the cluster's frame beside the text or in a sheet below it, and makes room for it.
// Invariant: no attribute of the host's elements changes.

import { hideFromHydration, styleSheet } from "./additions.js";
import { SLIDE } from "./host.js";

const SIDE_WINDOW_MIN = 1200;
const FOLDED_HEIGHT = 52;
const SHEET_HEIGHT = 460;
/** The width from which the map has etcd beside the API server. A narrower one stacks them. */
const WIDE_MAP = 640;
/** The widths that a page needs for its text, and for a sidebar. */
const TEXT_WIDTH = 700;
const SIDEBAR_WIDTH = 190;

/**
 * MkDocs Material, VitePress and Docusaurus size their columns by the window. Beside the dock,
 * their table of contents gives way to the text.
 */
const THEME_CSS = `
.md-sidebar--secondary, .VPDoc .aside { display: none !important; }
.col:has(>.theme-doc-toc-desktop) { display: none !important; }
.VPDoc .content, .col[class*=docItemCol] { min-width: 0 !important; max-width: 100% !important; }
body { --vp-layout-max-width: 100vw; }`;

/** Returns the width of the dock beside the text. */
function sideWidth() {
  const bars = [...document.querySelectorAll("nav,aside")];
  const hasSidebar = bars.some((bar) => bar.clientHeight > 100);
  const room = innerWidth - TEXT_WIDTH - (hasSidebar ? SIDEBAR_WIDTH : 0);
  return room >= WIDE_MAP ? Math.min(room, 720) : Math.round(innerWidth * 0.35);
}

export class Dock {
  element;
  isFolded = false;
  #sheet = styleSheet("");
  #css = "";
  #owner;
  #side = { window: 0, width: 0 };
  /** @type {Animation[]} */
  #overrides = [];
  /** How much of the window's height the dock covers. */
  #covered = 0;

  /** @param {Element} [owner] The panel of a separate block, which holds its own dock. */
  constructor(owner) {
    this.#owner = owner;
    this.element = document.createElement(owner ? "div" : "orrery-dock");
    // Some sites replace their body when they navigate, but a full-screen deck shows only its body.
    const page = document.querySelector(SLIDE) ? document.body : document.documentElement;
    (owner ?? page).append(this.element);
    hideFromHydration(this.element);
    document.adoptedStyleSheets.push(this.#sheet);
  }

  /** Fits the dock and the page to the window, and returns the frame's layout. */
  arrange() {
    const isDeck = document.querySelector(SLIDE);
    const isWide = innerWidth >= (isDeck ? innerHeight : SIDE_WINDOW_MIN);
    // The dock may hide a sidebar, so only another window size changes the choice.
    if (this.#side.window !== innerWidth) this.#side = { window: innerWidth, width: sideWidth() };
    const { width } = this.#side;
    const openHeight = Math.min(SHEET_HEIGHT, innerHeight * (this.#owner ? 0.75 : 0.5));
    const height = this.isFolded ? FOLDED_HEIGHT : openHeight;
    const sheetLayout = this.isFolded ? "folded" : "sheet";
    if (this.#owner) {
      this.element.style.height = `${height}px`;
      return sheetLayout;
    }
    const isSide = isWide && !this.isFolded;
    this.#covered = isSide ? 0 : height;
    const side = `html { position: relative; width: calc(100% - ${width}px) !important; }
      body { min-width: 0 !important; }
      orrery-dock { top: 0; } ${THEME_CSS}`;
    const room = isDeck
      ? `html { position: relative; height: calc(100% - ${height}px) !important; }
        body { height: 100% !important; }`
      : `body::after { content: ""; display: block; flex: none; height: ${height}px; }`;
    const sheet = `${room} html { scroll-padding-bottom: ${height}px; }
      orrery-dock { height: ${height}px; border-radius: 16px 16px 0 0; }`;
    const css = `orrery-dock {
        position: fixed; right: 0; bottom: 0; z-index: 9999; overflow: hidden;
        width: ${isWide ? `${width}px` : "100%"}; box-shadow: 0 0 0 1px #8886, 0 0 24px #0002;
      }
      @media screen { ${isSide ? side : sheet} }
      @media print { orrery-dock { display: none; } }`;
    // A new page or window size brings other fixed elements.
    this.#restyle(`${css} /* ${innerWidth} ${location.pathname} */`, isSide ? width : 0);
    return isSide ? "side" : sheetLayout;
  }

  /**
   * @param {string} css
   * @param {number} width The width that the page loses.
   */
  #restyle(css, width) {
    if (css === this.#css) return;
    this.#css = css;
    this.#sheet.replaceSync(css);
    for (const override of this.#overrides.splice(0)) override.cancel();
    if (width) this.#moveFixedElements(width);
    // Decks and themes measure the page again.
    dispatchEvent(new Event("resize"));
  }

  /**
   * Narrows fixed headers and moves fixed sidebars, which ignore the page's width.
   * @param {number} width
   */
  #moveFixedElements(width) {
    const edge = this.element.offsetLeft;
    for (const element of document.querySelectorAll("body :not(pre *,orrery-dock)")) {
      if (getComputedStyle(element).position !== "fixed") continue;
      const { left, right } = element.getBoundingClientRect();
      if (right <= edge + 1 || left >= edge + width) continue;
      const narrowed = { maxWidth: `${edge - left}px`, marginRight: `${width}px` };
      const style = left < width ? narrowed : { translate: `-${width}px` };
      // A finished animation overrides a style without touching the element.
      this.#overrides.push(element.animate(style, { fill: "forwards" }));
    }
  }

  /**
   * Scrolls the end of a panel into view. Where the page cannot scroll that far, the sheet folds.
   * @param {Element} panel
   */
  uncover(panel) {
    if (panel.closest(SLIDE)) return;
    const isCovered = () => panel.getBoundingClientRect().bottom > innerHeight - this.#covered + 1;
    panel.scrollIntoView({ block: "nearest", behavior: "instant" });
    if (!this.#covered) return;
    if (isCovered()) panel.scrollIntoView({ behavior: "instant" });
    this.isFolded ||= isCovered();
  }

  remove() {
    this.element.remove();
    this.#restyle("", 0);
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((it) => it !== this.#sheet);
  }
}

// A warning with buttons. It floats over the page, since no block may be in view.

import { hideFromHydration, styleSheet } from "./additions.js";
import { SLIDE, themeAround } from "./host.js";
import { addChild, panelSheet, setText } from "./panel.js";
import { translate } from "./texts.js";

/** @import { TextKey } from "./texts.js" */
/** @typedef {[TextKey, () => void]} Choice A button's label and action. */

const noticeSheet = styleSheet(`
:host { display: contents; }
.card {
  position: fixed; top: 8px; left: 8px; z-index: 10000; max-width: min(48em, 100% - 16px);
  box-shadow: 0 0 0 2px var(--wait), 0 0 24px #0002; background: var(--surface);
}`);

export class Notice {
  #element = document.createElement("orrery-notice");
  #shadow = this.#element.attachShadow({ mode: "open" });
  #card = addChild(this.#shadow, "section", "card");
  #text = addChild(this.#card, "p", "notes");
  #buttons = addChild(this.#card, "p");

  /** @param {() => void} refocus Called when the button that a key pressed has disappeared. */
  constructor(refocus) {
    this.#shadow.adoptedStyleSheets = [panelSheet, noticeSheet];
    this.#text.role = "alert";
    this.#card.onclick = ({ detail }) => {
      if (!detail && !this.#shadow.activeElement) refocus();
    };
    this.#card.onkeydown = (event) => {
      if (/^( |Enter)$/.test(event.key)) event.stopPropagation();
    };
  }

  /**
   * @param {TextKey} text
   * @param {Choice[]} choices
   */
  show(text, choices) {
    if (!this.#element.isConnected) {
      const page = document.querySelector(SLIDE) ? document.body : document.documentElement;
      page.append(this.#element);
      hideFromHydration(this.#element);
    }
    this.#card.ariaLabel = translate("progress");
    setText(this.#text, translate(text));
    if (this.#buttons.textContent === choices.map(([label]) => translate(label)).join("")) return;
    this.#buttons.textContent = "";
    for (const [label, action] of choices) {
      const button = addChild(this.#buttons, "button");
      button.textContent = translate(label);
      button.onclick = action;
    }
  }

  /** @param {Element} element */
  matchTheme(element) {
    this.#card.classList.toggle("dark", themeAround(element) === "dark");
  }

  remove() {
    this.#element.remove();
  }
}

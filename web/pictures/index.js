// The picture controls of the Share dialog. `mount` is the bundle's whole interface.

import { animation, gif, markdown, steps, still, video } from "./files.js";
import { Refusal } from "./view.js";

/**
 * What page/src/share/session.rs provides. Times are in simulated seconds, and each promise waits
 * for the view.
 * @typedef {object} Session
 * @property {number} from The start of the suggested span.
 * @property {number} to
 * @property {number} steps The number of steps of a narrated lesson, or 0.
 * @property {() => number} end
 * @property {() => { title: string, time: string }} describe
 * @property {() => string} link
 * @property {() => Promise<() => Promise<void>>} hold Pauses, and returns the function that puts
 *   the session back.
 * @property {(time: number) => Promise<void>} seek
 * @property {(step: number) => Promise<void>} showStep
 * @property {boolean} hasScenes Whether there is a lesson, a story or a close-up to play.
 * @property {() => Promise<Scene[]>} scenes
 */

/**
 * A beat, or a step's last frame.
 * @typedef {{ isLast: boolean, show: () => Promise<void> }} Scene
 */

/**
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Partial<HTMLElementTagNameMap[Name]>} properties
 * @param {(Node | string)[]} children
 */
function create(name, properties, ...children) {
  const element = document.createElement(name);
  element.append(...children);
  Object.assign(element, properties);
  return element;
}

/** @type {(label: string, onclick: () => void) => HTMLButtonElement} */
const button = (label, onclick) =>
  create("button", { type: "button", className: "button", onclick }, label);

/** @param {Node[]} children */
const row = (...children) => create("div", { className: "share__buttons" }, ...children);

/** The longest that a browser may take to start a download. */
const DOWNLOAD_MS = 60_000;

class Controls {
  #isBusy = false;
  #isCanceled = false;

  /**
   * @param {Session} session
   * @param {Record<string, string>} texts
   */
  constructor(session, texts) {
    this.session = session;
    this.texts = texts;
    this.from = create("input", { inputMode: "decimal", value: session.from.toFixed(1) });
    this.to = create("input", { inputMode: "decimal", value: session.to.toFixed(1) });
    this.status = create("p", { className: "share__note", role: "status" });
    this.bar = create("progress", { ariaLabel: texts.rendering });
    this.progress = row(
      this.bar,
      button(texts.cancel, () => (this.#isCanceled = true)),
    );
    this.progress.hidden = true;
    this.snippet = create("div", { className: "share__snippet", hidden: true });
  }

  render() {
    const { session, texts } = this;
    const pictures = row(
      this.#action("PNG", () => this.#saveStill("png")),
      this.#action("SVG", () => this.#saveStill("svg")),
      this.#action(texts.copyImage, () => this.#copyImage()),
    );
    if (session.steps > 1)
      pictures.append(this.#action(texts.steps, () => this.#save(steps(session, this.#report))));
    if (session.hasScenes)
      pictures.append(this.#action(texts.gif, () => this.#save(gif(session, this.#report))));
    const spans = row(
      this.#action(texts.video, () => this.#save(video(session, this.#span(), this.#report))),
      this.#action(texts.animation, () =>
        this.#save(animation(session, this.#span(), this.#report)),
      ),
      row(
        create("label", { className: "share__second" }, texts.from, this.from),
        create("label", { className: "share__second" }, texts.to, this.to),
      ),
    );
    return [pictures, spans, this.progress, this.status, this.snippet];
  }

  /**
   * Returns a button for work that resolves to its status message. One piece of work runs at a
   * time.
   * @type {(label: string, work: () => Promise<string>) => HTMLButtonElement}
   */
  #action(label, work) {
    const element = button(label, async () => {
      if (this.#isBusy) return;
      this.#isBusy = true;
      this.#isCanceled = false;
      this.status.textContent = this.texts.rendering;
      try {
        this.status.textContent = await work();
      } catch (error) {
        this.status.textContent =
          error instanceof Refusal ? this.texts[error.message] : `${this.texts.failed} (${error})`;
      }
      if (this.progress.contains(document.activeElement)) element.focus();
      this.progress.hidden = true;
      this.#isBusy = false;
      (this.snippet.hidden ? this.status : this.snippet).scrollIntoView({ block: "nearest" });
    });
    return element;
  }

  /** @param {number} fraction */
  #report = (fraction) => {
    // Closing the dialog cancels too.
    if (this.#isCanceled || !this.bar.isConnected) throw new Refusal("canceled");
    this.progress.hidden = false;
    this.bar.value = fraction;
    if (fraction === 0) this.progress.scrollIntoView({ block: "nearest" });
  };

  #span() {
    const from = Number(this.from.value);
    const to = Number(this.to.value);
    const end = this.session.end();
    // The suggested end is rounded to a tenth.
    if (!(from >= 0 && from < Math.min(to, end) && to <= end + 0.1)) throw new Refusal("badSpan");
    return { from, to: Math.min(to, end) };
  }

  /** @param {File | Promise<File>} pending */
  async #save(pending) {
    this.snippet.hidden = true;
    const file = await pending;
    if (this.#isCanceled) throw new Refusal("canceled");
    const href = URL.createObjectURL(file);
    create("a", { href, download: file.name }).click();
    setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_MS);
    const saved = `${this.texts.saved} ${file.name}`;
    return file.type === "video/webm" ? `${saved}. ${this.texts.webm}` : saved;
  }

  /** @param {"png" | "svg"} format */
  async #saveStill(format) {
    // Time may be playing, so nothing is awaited between the picture and its link.
    const sheet = still(this.session);
    const words = `${sheet.title.slice(0, 60)} ${this.session.describe().time}`
      .toLowerCase()
      .match(/[\p{L}\p{N}]+/gu);
    const name = `${words?.join("-")}.${format}`;
    const text = markdown(sheet.title, name, this.session.link());
    const blob =
      format === "png" ? await sheet.png() : new Blob([sheet.svg()], { type: "image/svg+xml" });
    const message = await this.#save(new File([blob], name, { type: blob.type }));
    const field = create("input", {
      className: "share__address",
      readOnly: true,
      value: text,
      ariaLabel: "Markdown",
    });
    const copy = this.#action(this.texts.copyMarkdown, async () => {
      try {
        await navigator.clipboard.writeText(text);
        return this.texts.copied;
      } catch {
        field.select();
        return this.texts.textDenied;
      }
    });
    this.snippet.replaceChildren(field, copy);
    this.snippet.hidden = false;
    return message;
  }

  async #copyImage() {
    this.snippet.hidden = true;
    const png = still(this.session).png();
    try {
      // Safari allows the write only during the click, so it gets a promise.
      await navigator.clipboard.write([new ClipboardItem({ "image/png": png })]);
      return this.texts.copied;
    } catch {
      await png;
      return this.texts.imageDenied;
    }
  }
}

/** @type {(parent: HTMLElement, session: Session, texts: Record<string, string>) => void} */
export function mount(parent, session, texts) {
  parent.append(...new Controls(session, texts).render());
}

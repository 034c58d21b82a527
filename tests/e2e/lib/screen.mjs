// What a user does on the main screen, in either language.

import { idle } from "./wait.mjs";

/** @import { Locator, Page } from "playwright-core" */
/** @typedef {string | RegExp} Text */

/**
 * Returns the buttons with this name. A string must be the whole name.
 * @param {Page | Locator} within
 * @param {Text} name
 */
export const button = (within, name) => within.getByRole("button", { name, exact: true });

/**
 * Presses the first button with this name.
 * @param {Page | Locator} within
 * @param {Text} name
 */
export const press = (within, name) => button(within, name).first().click();

/**
 * Waits until a match of `selector` shows this text.
 * @param {Page | Locator} within
 * @param {string} selector
 * @param {Text} hasText
 */
export const see = (within, selector, hasText) => within.locator(selector, { hasText }).first().waitFor();

/**
 * Returns the terminal's lines of output that have this text.
 * @param {Page} page
 * @param {Text} [hasText]
 */
export const output = (page, hasText) => page.locator(".terminal__line:not(.terminal__line--prompt)", { hasText });

/**
 * Waits until the terminal, open or closed, has printed this text.
 * @param {Page} page
 * @param {Text} text
 */
export const printed = (page, text) => output(page, text).first().waitFor({ state: "attached" });

/**
 * Returns the notices that have this text.
 * @param {Page} page
 * @param {Text} [hasText]
 */
export const toast = (page, hasText) => page.locator(".toasts__toast", { hasText });

/**
 * Types a command, and waits until the terminal has printed `expected`, if that is given.
 * @param {Page} page
 * @param {string} command
 * @param {Text} [expected]
 */
export async function run(page, command, expected) {
  await page.locator("#terminal-input").fill(command);
  await page.locator("#terminal-input").press("Enter");
  if (expected) await printed(page, expected);
}

/**
 * Replaces the editor's text.
 * @param {Page} page
 * @param {string} text
 */
export async function paste(page, text) {
  await page.locator(".cm-content").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(text);
}

/**
 * Applies the editor's file, or `text` in its place, and skips the story if one starts.
 * @param {Page} page
 * @param {string} [text]
 */
export async function apply(page, text) {
  if (text !== undefined) await paste(page, text);
  const linesBefore = await output(page).count();
  await press(page, /^(Apply|적용)$/);
  const skip = button(page.locator(".time-bar"), /^(Skip|건너뛰기)$/);
  await skip.or(output(page).nth(linesBefore)).first().waitFor({ state: "attached" });
  if (await skip.count()) await skip.click();
}

/**
 * Opens the menu of the button `opener`, and chooses the first item whose name contains `name`.
 * @param {Page} page
 * @param {string} opener A selector.
 * @param {Text} name
 */
export async function chooseFrom(page, opener, name) {
  await page.locator(opener).click();
  await page.locator(".menu__item", { hasText: name }).first().click();
}

/**
 * Chooses an item of the Menu.
 * @param {Page} page
 * @param {Text} name
 */
export const chooseFromMenu = (page, name) => chooseFrom(page, "#main-menu", name);

/**
 * Chooses an item of the file's drop-down.
 * @param {Page} page
 * @param {Text} name
 */
export const chooseFromFile = (page, name) => chooseFrom(page, "#file-menu", name);

/**
 * Opens a view by its name in the header.
 * @param {Page} page
 * @param {Text} name
 */
export const openView = (page, name) => page.locator(".header__view", { hasText: name }).click();

/** @param {Page} page */
const playButton = (page) => button(page.locator(".time-bar"), /^(Play|재생)$/);
/** @param {Page} page */
const pauseButton = (page) => button(page.locator(".time-bar"), /^(Pause|일시 중지)$/);

/**
 * Starts time, unless it runs.
 * @param {Page} page
 */
export async function play(page) {
  if (!(await pauseButton(page).count())) await playButton(page).click();
  await pauseButton(page).waitFor();
}

/**
 * Stops time, and waits until the page is at rest.
 * @param {Page} page
 */
export async function pause(page) {
  if (!(await playButton(page).count())) await pauseButton(page).click();
  await idle(page);
}

/**
 * Chooses the speed of playback. A journey that waits only for lasting states needs fewer frames.
 * @param {Page} page
 * @param {number} times
 */
export const setSpeed = (page, times) => chooseFrom(page, "#time-speed", new RegExp(`^\\s*${times}×`));

/**
 * Plays until `locator` is on the page, then pauses.
 * @param {Page} page
 * @param {Locator} locator
 */
export async function playUntil(page, locator) {
  await play(page);
  await locator.first().waitFor({ state: "attached" });
  await pause(page);
}

/**
 * Returns the workers on the map, or the one with this name.
 * @param {Page} page
 * @param {string} [name]
 */
export const nodes = (page, name) => page.locator(name ? `.map__node[data-node="${name}"]` : ".map__node");

/**
 * Returns the pods that are drawn, or those in one state.
 * @param {Page | Locator} within
 * @param {string} [state] Such as `ready`.
 */
export const pods = (within, state) => within.locator(state ? `.pod-card[data-state="${state}"]` : ".pod-card");

/**
 * Clicks a pod or another part of a picture, and returns Details once it is open.
 * @param {Page} page
 * @param {Locator} target
 */
export async function openDetails(page, target) {
  await target.first().click();
  const details = page.locator(".inspector");
  await details.waitFor();
  return details;
}

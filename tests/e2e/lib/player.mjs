// Drives the lesson player.

import { button } from "./screen.mjs";

/** @import { Page } from "playwright-core" */

export const uiText = {
  en: { next: "Next", skip: "Skip", noIdea: "No idea", show: "Show me", hint: "Hint", keep: /^Keep playing/, exam: "Start in CKA style", finish: "Finish the exam", grade: "Finish and grade", back: "Back to the exam" },
  ko: { next: "다음", skip: "건너뛰기", noIdea: "모르겠음", show: "풀이 보기", hint: "힌트", keep: /계속 실험/, exam: "CKAD 유형으로 시작", finish: "시험 종료", grade: "종료하고 채점", back: "시험으로 돌아가기" },
};

/** @param {Page} page */
export const foot = (page) => page.locator(".player__foot");
/** @param {Page} page */
export const solved = (page) => page.locator(".player__outcome--solved");
/** @param {Page} page */
export const stored = (page) => page.evaluate(() => localStorage.getItem("orrery.progress"));

/**
 * Answers and advances by keyboard until a task or the end of the lesson. Actions are watched.
 * @param {Page} page
 * @param {typeof uiText.en} ui
 */
export async function advance(page, ui) {
  for (;;) {
    const stop = page.locator(".player__count").or(button(foot(page), ui.keep));
    const watch = foot(page).locator(".player__next", { hasText: ui.show });
    const go = button(foot(page), ui.next).or(button(foot(page), ui.noIdea)).or(button(foot(page), ui.skip)).or(watch);
    await page.locator(".player__steps button").first().waitFor({ state: "attached" });
    await stop.or(go).first().waitFor({ state: "attached" });
    if (await stop.count()) return;
    // A step that plays may end meanwhile, which replaces the button.
    await go.first().press("Enter", { timeout: 2000 }).catch(() => {});
    await page.evaluate(() => new Promise(requestAnimationFrame));
  }
}

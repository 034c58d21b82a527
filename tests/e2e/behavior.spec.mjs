// The inspector says what is assumed of an unknown image, and writes the annotations that
// override it.

import assert from "node:assert/strict";
import { assertAccessible } from "./lib/accessibility.mjs";
import { sizes } from "./lib/playground.mjs";
import { twins } from "./lib/scope.mjs";
import { playground, test } from "./lib/test.mjs";
import { ready } from "./lib/wait.mjs";

const uiText = {
  en: {
    play: "Play",
    assumed: "is assumed from the manifest",
    change: "Change the behavior",
    code: "Exit code",
    reset: "Reset",
    crash: /code 7/,
  },
  ko: {
    play: "재생",
    assumed: "매니페스트를 보고 가정한 것입니다",
    change: "동작 바꾸기",
    code: "종료 코드",
    reset: "초기화",
    crash: /종료 코드 7/,
  },
};

for (const variant of twins([
  { lang: "en", theme: "light" },
  { lang: "ko", theme: "dark" },
])) {
  test(`an unknown image is made to crash by keyboard, and recovers (${variant.lang})`, () =>
    playground.visit({ size: sizes.desktop, ...variant }, async (page) => {
      const [ui, inspector] = [uiText[variant.lang], page.locator(".inspector")];
      const running = page.locator(".worker .pod__face", { hasText: "Running" });
      await ready(page);
      await page.locator(".transport").getByRole("button", { name: ui.play, exact: true }).click();
      await page.locator(".terminal__input").fill("kubectl run shop --image=acme/shop:1 --port=80");
      await page.keyboard.press("Enter");
      await running.click({ timeout: 60_000 });
      await inspector.getByText(ui.assumed).waitFor();

      await inspector.getByText(ui.change).press("Enter");
      await inspector.getByLabel(ui.code).fill("7");
      await page.keyboard.press("Enter");
      await page.getByRole("log").getByText("orrery.sim/exit-code=7").waitFor();
      await inspector.locator(".diagnosis").getByText(ui.crash).first().waitFor();
      assert.equal(await inspector.getByLabel(ui.code).inputValue(), "7", "the form stays open");
      await assertAccessible(page);

      await inspector.getByRole("button", { name: ui.reset }).press("Enter");
      await running.waitFor({ timeout: 90_000 });
    }));
}

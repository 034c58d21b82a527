// Sets the theme before the first paint: the URL's, this tab's last choice, or the system's.

const KEY = "orrery.manual-theme";
const { dataset } = document.documentElement;

/** @param {string | null} choice */
function setTheme(choice) {
  try {
    if (choice) sessionStorage.setItem(KEY, choice);
    choice = sessionStorage.getItem(KEY);
  } catch {
    // Without storage, the choice holds for this page only.
  }
  const isDark = choice ? choice === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  dataset.theme = isDark ? "dark" : "light";
}

const url = new URL(location.href);
setTheme(url.searchParams.get("theme"));
// At a reload, the parameter would override a later choice.
url.searchParams.delete("theme");
history.replaceState(history.state, "", url);

addEventListener("click", ({ target }) => {
  if (target instanceof Element && target.matches(".top__theme")) {
    setTheme(dataset.theme === "dark" ? "light" : "dark");
  }
});

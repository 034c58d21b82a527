// Puts this site's own address in place of `HOST` in the manual's snippets.

const PLACEHOLDER = /(?:https:\/\/)?HOST\/(?=embed\/)/g;

const site = new URL("..", location.href);
for (const block of site.protocol === "file:" ? [] : document.querySelectorAll("pre")) {
  const walker = document.createTreeWalker(block, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    node.textContent = node.textContent?.replace(PLACEHOLDER, () => site.href) ?? "";
  }
}

export {};

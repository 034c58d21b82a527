// Makes the names of components in a text light them on the map.

/** Each part of the map, with the names that authors give it. */
const NAMES = {
  "api-server": "kube-api-?server|api[- ]?server|api ?서버",
  scheduler: "(?:kube-)?scheduler|스케[줄쥴]러",
  "controller-manager": "(?:kube-)?controller[- ]manager|컨트롤러 ?매니저",
  etcd: "etcd",
  kubelet: "kubelet",
  "kube-proxy": "kube-proxy",
  containerd: "containerd|container runtime|컨테이너 ?런타임",
};
const PARTS = Object.keys(NAMES);
/** A name that is no part of a longer one, such as `kubelet.conf`. */
const NAME = RegExp(`(?<![\\w./-])(?:(${Object.values(NAMES).join(")|(")}))(?![\\w/-]|\\.\\w)`, "gi");

/**
 * Returns the texts below an element, in order.
 * @param {Node} root
 */
export function textsIn(root) {
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  /** @type {Text[]} */
  const texts = [];
  while (walker.nextNode()) texts.push(/** @type {Text} */ (walker.currentNode));
  return texts;
}

/**
 * @param {string} name
 * @param {string} part
 * @param {(part: string) => void} light
 */
function nameButton(name, part, light) {
  const button = Object.assign(document.createElement("button"), { className: "reader__name", textContent: name });
  button.onpointerenter = () => light(part);
  button.onfocus = () => light(part);
  button.onclick = () => light(part);
  // A finger leaves at once, and the light should stay.
  button.onpointerleave = ({ pointerType }) => pointerType === "mouse" && light("");
  button.onblur = () => light("");
  return button;
}

/**
 * Turns the first mention of each component in each paragraph into a button. Returns their number.
 * @param {HTMLElement} article
 * @param {(part: string) => void} light Is given a part of the map, or nothing.
 */
export function markNames(article, light) {
  /** @type {Map<Element | null, Set<string>>} */
  const mentioned = new Map();
  let count = 0;
  for (const text of textsIn(article)) {
    if (!text.parentElement || text.parentElement.closest("pre, a, button, summary")) continue;
    const paragraph = text.parentElement.closest("p, li, td, th, h1, h2, h3, h4, h5, h6");
    const parts = mentioned.get(paragraph) ?? new Set();
    mentioned.set(paragraph, parts);
    /** @type {(string | Node)[]} */
    const pieces = [];
    let end = 0;
    for (const found of text.data.matchAll(NAME)) {
      const part = PARTS[found.slice(1).findIndex(Boolean)];
      if (parts.has(part)) continue;
      parts.add(part);
      pieces.push(text.data.slice(end, found.index), nameButton(found[0], part, light));
      end = found.index + found[0].length;
      count += 1;
    }
    if (end > 0) text.replaceWith(...pieces, text.data.slice(end));
  }
  return count;
}

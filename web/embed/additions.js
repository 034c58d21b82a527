// Adds nodes and styles to the host page.
// Invariant: Vue and React find the nodes that their server rendered, whenever they hydrate.

/** Marks an added node. Both scripts may be on one page, so they use the same symbol. */
export const ADDED = Symbol.for("orrery.added");

/** Marks a document whose blocks belong to `tutorial.js`. */
export const TUTORIAL = Symbol.for("orrery.tutorial");

/**
 * Makes `firstChild` and `nextSibling` skip a node that was just added.
 *
 * Vue and React hydrate by following these properties. One node too many makes Vue delete the
 * author's text, and React render the page again. Waiting is no option, because a page does not say
 * whether or when it will hydrate.
 * @param {Node} addition
 */
export function hideFromHydration(addition) {
  Reflect.set(addition, ADDED, true);
  const property = addition.previousSibling ? "nextSibling" : "firstChild";
  Object.defineProperty(addition.previousSibling ?? addition.parentNode, property, {
    configurable: true,
    get() {
      let next = Reflect.get(Node.prototype, property, this);
      while (next && ADDED in next) next = next.nextSibling;
      return next;
    },
  });
}

/**
 * @param {Element} element
 * @param {Element} addition
 */
export function placeAfter(element, addition) {
  // VitePress finds the block of a tab by its index, so additions follow all blocks of a group.
  const group = element.closest(".vp-code-group>.blocks");
  if (group?.contains(addition) || element.nextElementSibling === addition) return;
  (group?.lastChild ?? element).after(addition);
  hideFromHydration(addition);
}

/**
 * Returns a style sheet. Unlike a `<style>` element, it passes any content security policy.
 * @param {string} css
 */
export function styleSheet(css) {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  return sheet;
}

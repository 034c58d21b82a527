// Leads from the address of a heading that has moved to its new place.

/** @type {Map<string, string>} */
const targets = new Map(JSON.parse(document.currentScript?.dataset.moved ?? "[]"));

function redirect() {
  const target = targets.get(location.hash.slice(1));
  if (target) location.replace(target);
}

redirect();
addEventListener("hashchange", redirect);

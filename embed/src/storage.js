// Keeps a reader's progress in the host's storage, which may be blocked or full.

/**
 * @typedef {object} View The frame's last `block` event for a block.
 * @property {string} state
 * @property {string} label
 * @property {string} status
 * @property {string} output
 * @property {string[]} notes
 * @property {string[]} choices
 * @property {string} prompt
 * @property {string[]} pods
 *
 * @typedef {object} Progress
 * @property {string} state The cluster, as the frame's URL fragment.
 * @property {Record<string, View | undefined>} views By the key of each block.
 * @property {Record<string, string | undefined>} edits By the key of each block.
 */

export const STORAGE_KEY = "orrery.tutorials";
/** The most characters to store for all of a site's tutorials. The site needs its storage too. */
const STORED_MAX = 1e6;

/**
 * Returns each tutorial's name and progress, the most recent first.
 * @returns {[string, Progress][]}
 */
function readStored() {
  try {
    const stored = [...JSON.parse(localStorage[STORAGE_KEY])];
    return stored.filter(([, { views, edits }]) => views && edits);
  } catch {
    return [];
  }
}

/**
 * @param {string} name
 * @returns {Progress | undefined}
 */
export function loadProgress(name) {
  return new Map(readStored()).get(name);
}

/** @param {unknown[]} tutorials */
function tryToStore(tutorials) {
  const text = JSON.stringify(tutorials);
  if (text.length > STORED_MAX) return false;
  try {
    localStorage.setItem(STORAGE_KEY, text);
    return true;
  } catch {
    return false;
  }
}

/**
 * Stores `progress`. If room is short, it drops the outputs, then the oldest tutorials.
 * @param {string} name
 * @param {Progress} progress
 */
export function saveProgress(name, progress) {
  const others = readStored().filter(([other]) => other !== name);
  if (tryToStore([[name, progress], ...others])) return;
  const all = new Map([[name, progress], ...others]);
  const kept = [...all].map(([name, progress]) => [name, { ...progress, views: {} }]);
  for (; kept.length > 0; kept.pop()) {
    if (tryToStore(kept)) return;
  }
  // An outdated cluster must not resume as if it were the latest.
  tryToStore(others);
}

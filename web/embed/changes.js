// Draws the lines that a repair has changed: the words that went, those that came, and why.

/** @typedef {{ number?: number, old: string, new: string, reason: string }} ChangedLine */

/**
 * @param {"del" | "ins"} tag
 * @param {string[]} words
 */
function marked(tag, words) {
  return words.length > 0 ? Object.assign(document.createElement(tag), { textContent: words.join("") }) : "";
}

/**
 * Returns the parts of a line, in which only the words that differ are marked.
 * @param {ChangedLine} line
 */
function partsOf(line) {
  const [old, fresh] = [line.old, line.new].map((text) => text.split(/(\s+|:)/).filter(Boolean));
  let start = "";
  let end = "";
  while (old.length > 0 && old[0] === fresh[0]) {
    start += old.shift();
    fresh.shift();
  }
  while (old.length > 0 && old.at(-1) === fresh.at(-1)) {
    end = old.pop() + end;
    fresh.pop();
  }
  return [start, marked("del", old), marked("ins", fresh), end];
}

/**
 * @param {HTMLTableElement} table
 * @param {ChangedLine[]} lines
 */
export function renderChanges(table, lines) {
  table.replaceChildren();
  for (const line of lines) {
    const row = table.insertRow();
    row.insertCell().append(`${line.number ?? ""}`);
    row.insertCell().append(...partsOf(line));
    row.insertCell().append(line.reason);
  }
}

// Searches the manual's sections. The search box loads this module at its first use.

import MiniSearch from "minisearch";

/** @typedef {{ id: string, lang: string, page: string, title: string, text: string }} Entry */

const EXCERPT_LENGTH = 140;

/**
 * Splits a text into words. Korean joins particles and compounds to a word, so it is split into
 * overlapping pairs of syllables instead.
 * @param {string} text
 */
function tokenize(text) {
  const words = text.normalize().match(/[가-힣]+|[a-z\d]+/gi) ?? [];
  return words.flatMap((word) => {
    if (!/^[가-힣]{3}/.test(word)) return [word];
    return Array.from({ length: word.length - 1 }, (_, at) => word.slice(at, at + 2));
  });
}

/**
 * @param {string} text
 * @param {string} term
 */
function excerpt(text, term) {
  const start = text.lastIndexOf(" ", text.toLowerCase().indexOf(term) - 30) + 1;
  const end = start + EXCERPT_LENGTH;
  return (start > 0 ? "…" : "") + text.slice(start, end) + (end < text.length ? "…" : "");
}

/**
 * Downloads and indexes the sections. Returns a search function that favors those in `lang`.
 * @param {string} lang
 */
export async function loadSearch(lang) {
  const response = await fetch("search.json");
  const fields = ["page", "title", "text"];
  const index = new MiniSearch({ fields, storeFields: [...fields, "lang"], tokenize });
  index.addAll(await response.json());
  /** @type {import("minisearch").SearchOptions} */
  const options = {
    prefix: true,
    boost: { title: 4 },
    boostDocument: (_id, _term, entry) => (entry?.lang === lang ? 2 : 1),
  };
  return (/** @type {string} */ query) => {
    const withAllTerms = index.search(query, { ...options, combineWith: "AND" });
    const found = withAllTerms.length > 0 ? withAllTerms : index.search(query, options);
    return found.map(({ id, page, title, text, terms }) => ({
      url: String(id),
      title: page === title ? String(title) : `${page} › ${title}`,
      excerpt: excerpt(text, terms[0]),
    }));
  };
}

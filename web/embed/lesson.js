// Downloads a lesson from its author's site. The host page does it, so the file needs no CORS
// header for the playground's origin.

/** Many site generators turn a `.md` file into HTML, but copy a `.md.txt` file. */
const LESSON_PATH = /\.(md|markdown|case)(\.txt)?$/i;
/** Encoding can triple the text, and Firefox refuses a URL over 1 MiB. `poster.js` states this. */
const LESSON_BYTES_MAX = 300_000;

/**
 * Returns the URL of the lesson file that `src` names, if it names one.
 * @param {string | URL | undefined} src
 */
export function lessonUrl(src) {
  const url = src && new URL(src, document.baseURI);
  if (url && LESSON_PATH.test(url.pathname)) return url;
}

/**
 * Resolves with a lesson's text, or with an error that `poster.js` has a message for.
 * @param {URL} url
 * @returns {Promise<{ text: string, error?: undefined } | { error: string }>}
 */
export async function fetchLesson(url) {
  try {
    const response = await fetch(url);
    if (!response.ok) return { error: `HTTP ${response.status}` };
    const file = await response.blob();
    const text = await file.text();
    if (/^\s*<(!doctype|html)/i.test(text)) return { error: "html" };
    if (file.size > LESSON_BYTES_MAX) return { error: "too-large" };
    const isScript = /\.case(\.txt)?$/i.test(url.pathname) && /^(cluster|beat|task|action)\b/m.test(text);
    return isScript || /^```orrery\s*$/m.test(text) ? { text } : { error: "no-lesson" };
  } catch {
    return { error: "network" };
  }
}

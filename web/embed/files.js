// Downloads a text for a tutorial: its page, or one of its author's files.

/** The most bytes of one text. `crates/ui/view/src/tutorial.rs` has the same limit. */
const TEXT_BYTES_MAX = 1 << 20;
const TIMEOUT = 20_000;

/**
 * Resolves with the text at `url`, or with the reason why there is none: a status, "network",
 * "too-large" or "not-text". A site's page for missing files is no text.
 * @param {URL | string} url
 * @returns {Promise<{ text?: string, error?: string | number }>}
 */
export async function fetchText(url, bytesMax = TEXT_BYTES_MAX) {
  try {
    const response = await fetch(url, { referrerPolicy: "no-referrer", signal: AbortSignal.timeout(TIMEOUT) });
    if (!response.ok) return { error: response.status };
    const reader = response.body?.getReader();
    const decoder = new TextDecoder();
    let text = "";
    let bytes = 0;
    for (let part = await reader?.read(); part?.value; part = await reader?.read()) {
      bytes += part.value.length;
      if (bytes > bytesMax) return reader?.cancel().then(() => ({ error: "too-large" })) ?? {};
      text += decoder.decode(part.value, { stream: true });
    }
    const isPage = /^\s*<(!doctype|html)/i.test(text) && !/\.html?$/.test(`${url}`);
    return isPage || text.includes("\0") ? { error: "not-text" } : { text };
  } catch {
    return { error: "network" };
  }
}

/**
 * Returns the address of a file, given its path below `top`.
 * @param {string} path
 * @param {URL | string} top
 */
export function fileUrl(path, top) {
  return new URL(`./${path.split("/").map(encodeURIComponent).join("/")}`, top);
}

// Rewrites the Hugo shortcodes of kubernetes.io as Markdown.

import { fileUrl } from "../embed/files.js";
import { readText } from "./store.js";

/** The release that Orrery simulates, which stands for the site's own. */
const MINOR = 36;
const PATCH = 2;
/** @type {Record<string, number>} The releases between it and the one that `skew` names. */
const SKEWS = { prevMinorVersion: -1, oldestMinorVersion: -2, nextMinorVersion: 1 };
/** The most samples and includes that one page downloads. */
const FILES_MAX = 60;
const SHORTCODE = /( *)\{\{[<%]-? *(\/?) *([\w/-]+)((?:"[^"]*"|[^}"])*?)\/? *-?[>%]\}\}/g;
const COMMENT = /\{\{[<%] *comment *[>%]\}\}[^]*?\{\{[<%] *\/comment *[>%]\}\}/g;
/** @type {Record<string, string[]>} */
const LABELS = {
  prerequisites: ["Before you begin", "시작하기 전에"],
  whatsnext: ["What's next", "다음 내용"],
  objectives: ["Objectives", "목표"],
  cleanup: ["Cleaning up", "정리하기"],
  note: ["Note:", "참고:"],
  caution: ["Caution:", "주의:"],
  warning: ["Warning:", "경고:"],
};

/**
 * Returns a named argument, or the first one without a name.
 * @param {string} text
 */
function argument(text, name = "") {
  const pattern = name ? `\\b${name}=(?:"([^"]*)"|(\\S+))` : `^\\s*(?:"([^"]*)"|(\\S+))`;
  return RegExp(pattern).exec(text)?.slice(1).join("") ?? "";
}

/**
 * Returns the path of the file that a shortcode stands for, below a language's folder.
 * @param {string} name
 * @param {string} args
 */
function fileOf(name, args) {
  if (name === "include") return `includes/${argument(args)}`;
  return /^(code_sample|codenew|code)$/.test(name) ? `examples/${argument(args, "file")}` : "";
}

/**
 * Returns the version that a `skew` shortcode stands for.
 * @param {string} args
 */
function skew(args) {
  const [name, count, separator = "."] = args.replaceAll('"', "").trim().split(/\s+/);
  if (name === "currentPatchVersion") return `1.${MINOR}.${PATCH}`;
  const distance = name.endsWith("AddMinor") ? Number(count) : (SKEWS[name] ?? 0);
  return `1${separator}${MINOR + distance}`;
}

/** @param {string} args */
function featureState(args) {
  const gate = argument(args, "feature_gate_name");
  if (gate) return `**Feature gate:** \`${gate}\``;
  return `**Feature state:** \`Kubernetes ${argument(args, "for_k8s_version") || `v1.${MINOR}`} [${argument(args, "state")}]\``;
}

class Expander {
  /** @type {Map<string, string | undefined>} */
  files = new Map();
  /** What closes the open tab. */
  #tabEnd = "";
  /** Whether a tab of the open group runs. The others are alternatives to it. */
  #hasRunnableTab = false;
  #language;

  /** @param {string} language */
  constructor(language) {
    this.#language = language;
  }

  /** @param {string} name */
  #label(name) {
    return LABELS[name]?.[this.#language === "ko" ? 1 : 0] ?? name;
  }

  /** @param {string} args */
  #tab(args) {
    const name = argument(args, "name");
    const language = argument(args, "codelang");
    const runs = !this.#hasRunnableTab && !/windows|powershell|mac/i.test(name);
    this.#hasRunnableTab ||= runs;
    this.#tabEnd = `${language && "\n```"}\n\n</div>\n`;
    const marks = runs ? "" : ' data-orrery="skip"';
    return `\n**${name}**\n\n<div${marks}>\n\n${language && `\`\`\`${language}`}`;
  }

  /**
   * @param {string} name
   * @param {string} args
   */
  #open(name, args) {
    const path = fileOf(name, args);
    const text = this.files.get(path);
    if (path && text === undefined) return `*${path}*`;
    if (name === "include") return (text ?? "").replace(/^---\n[^]*?\n---\n/, "").replace(SHORTCODE, "$1");
    if (path) return `\n\`\`\`\`${path.split(".").pop()} title="${path.split("/").pop()}"\n${text?.trimEnd()}\n\`\`\`\`\n`;
    if (name === "tabs") this.#hasRunnableTab = false;
    if (name === "tab") return this.#tab(args);
    if (name === "highlight") return `\`\`\`${argument(args)}`;
    if (name === "heading") return this.#label(argument(args));
    if (name in LABELS) return `**${this.#label(name)}**`;
    if (name === "skew") return skew(args);
    if (name === "param") return `v1.${MINOR}`;
    if (name === "feature-state") return featureState(args);
    if (name === "figure") return `![${argument(args, "alt")}](${argument(args, "src")})\n\n${argument(args, "caption")}`;
    if (name === "tutorials/module") return `- [${argument(args, "title")}](${argument(args, "path")})`;
    const shown = ["text", "term_id", "caption", "alt"].map((key) => argument(args, key));
    return shown.find(Boolean) ?? "";
  }

  /** @param {string} text */
  expand(text) {
    return text.replace(SHORTCODE, (_, margin, slash, name, args) => {
      const ends = { tab: this.#tabEnd, highlight: "```" };
      const result = slash ? (Reflect.get(ends, name) ?? "") : this.#open(name, args);
      return margin + result.replaceAll("\n", `\n${margin}`);
    });
  }
}

/**
 * Returns a page's Markdown, with its samples and includes. A translation may use the English ones.
 * @param {string} source
 * @param {string} top The address of the site's repository.
 * @param {string} language
 */
export async function expandShortcodes(source, top, language) {
  const text = source.replace(COMMENT, "");
  const expander = new Expander(language);
  const paths = new Set([...text.matchAll(SHORTCODE)].map(([, , , name, args]) => fileOf(name, args)));
  const read = async (/** @type {string} */ path) => {
    for (const folder of new Set([language, "en"])) {
      const found = await readText(fileUrl(`content/${folder}/${path}`, top));
      if (found.text !== undefined) return expander.files.set(path, found.text);
    }
  };
  await Promise.all([...paths].filter(Boolean).slice(0, FILES_MAX).map(read));
  return expander.expand(text);
}

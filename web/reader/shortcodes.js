// Rewrites the Hugo shortcodes of kubernetes.io as Markdown.

import { fileUrl } from "../embed/files.js";
import { readText } from "./store.js";

/** The release that Orrery simulates, which stands for the site's own. */
const MINOR = 36;
const PATCH = 2;
/** @type {Record<string, number>} The releases between it and the one that `skew` names. */
const SKEWS = { prevMinorVersion: -1, oldestMinorVersion: -2, nextMinorVersion: 1 };
/** The most samples, includes and feature gates that one page downloads. */
const FILES_MAX = 60;
const GATES = "docs/reference/command-line-tools-reference/feature-gates/";
const STAGE = /- stage: *"?(\w+)[^]*?fromVersion: *["']?1\.(\d+)/g;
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
  state: ["Feature state:", "기능 상태:"],
  gate: ["Feature gate:", "기능 게이트:"],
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
  const gate = argument(args, "feature_gate_name");
  if (gate) return `${GATES}${gate}.md`;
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

  /**
   * Returns a feature's stage. That of a gate is its stage in the simulated release, or else its first.
   * @param {string} args
   * @param {string} [gateFile]
   */
  #featureState(args, gateFile = "") {
    const gate = argument(args, "feature_gate_name");
    const stages = [...gateFile.matchAll(STAGE)];
    const [, stage = argument(args, "state"), minor = MINOR] = stages.findLast((it) => Number(it[2]) <= MINOR) ?? stages[0] ?? [];
    const version = argument(args, "for_k8s_version") || `v1.${minor}`;
    const state = stage && `**${this.#label("state")}** \`Kubernetes ${version} [${stage}]\``;
    return [state, gate && `**${this.#label("gate")}** \`${gate}\``].filter(Boolean).join(" ");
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
    if (name === "feature-state") return this.#featureState(args, text);
    if (path && text === undefined) return `*${path}*`;
    if (name === "include") return (text ?? "").replace(/^---\n[^]*?\n---\n/, "").replace(SHORTCODE, "$1");
    if (path) return `\n\`\`\`\`${path.split(".").pop()} title="${path.split("/").pop()}"\n${text?.trimEnd()}\n\`\`\`\`\n`;
    if (name === "tabs") this.#hasRunnableTab = false;
    if (name === "tab") return this.#tab(args);
    if (name === "highlight") return `\`\`\`${argument(args)}`;
    if (name === "mermaid") return "```mermaid";
    if (name === "heading") return this.#label(argument(args));
    // A tag, because the page may be HTML.
    if (name in LABELS) return `<strong>${this.#label(name)}</strong>`;
    if (name === "skew" || name === "latest-semver") return skew(args);
    if (name === "param" || name === "latest-version") return `v1.${MINOR}`;
    if (name === "figure") return `![${argument(args, "alt")}](${argument(args, "src")})\n\n${argument(args, "caption")}`;
    const home = this.#language === "en" ? "" : `/${this.#language}`;
    if (name === "tutorials/module") return `- [${argument(args, "title")}](${home}${argument(args, "path")})`;
    const shown = ["text", "term_id", "caption", "alt"].map((key) => argument(args, key));
    return shown.find(Boolean) ?? "";
  }

  /** @param {string} text */
  expand(text) {
    return text.replace(SHORTCODE, (_, margin, slash, name, args) => {
      const ends = { tab: this.#tabEnd, highlight: "```", mermaid: "\n```" };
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
  const isGate = (/** @type {string} */ path) => path.startsWith(GATES);
  const read = async (/** @type {string} */ path) => {
    for (const folder of new Set([isGate(path) ? "en" : language, "en"])) {
      const found = await readText(fileUrl(`content/${folder}/${path}`, top));
      if (found.text !== undefined) return expander.files.set(path, found.text);
    }
  };
  // A gate must not take the place of a sample.
  const wanted = [...paths].filter(Boolean).sort((a, b) => Number(isGate(a)) - Number(isGate(b)));
  await Promise.all(wanted.slice(0, FILES_MAX).map(read));
  return expander.expand(text);
}

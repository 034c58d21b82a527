// Decides which blocks get a button. `crates/teach/tutorial/src/kind.rs` has the same rule and explains
// its patterns; `tests/tutorials/kinds.json` holds the two equal.

/** @import { Source } from "./blocks.js" */

const SHELL_LANGUAGE =
  /^((ba|z|k|fi|pw)?sh|shell.*|.*session|console|terminal|powershell|ps1?|cmd)$/;
const OTHER_LANGUAGE = /^(output|case|diff|mermaid|md|markdown|html|[jt]s|py|python|go|rust)$/;
const QUOTING_LANGUAGE = /^(output|case|diff|md|markdown)$/;
const DATA_LANGUAGE = /^(ya?ml|json|properties|ini|toml|env|conf)$/;
const CLIENT_PROMPT = /^([\w.-]+:\d+(\[\d+\])?>|mysql>|MariaDB \[\S+\]>|\w+=#) +\S/;
const STARTS_SCRIPT = /^(\w+=|for \w+ in )/;
const SUBSTITUTION = /^\w+="?(\$\(|`)/;
const NAMES_OUTPUT = /[Oo]utput|[Rr]esult|prints|출력|결과/;
const ANNOUNCEMENT_MAX = 50;
const PROMPT = RegExp(
  String.raw`^(\(.*?\) ?)*([\w-]* ?\$|\[[^\]]+\] ?\$|\[\S+@[^\]]+\] ?#` +
    String.raw`|[\w.-]+(@[\w.-]+|:[~/])[^\s$#]*( [^\s$#]+)?? ?[$#%]` +
    String.raw`|[~/]\S* ?\$|[~/] #|\w*sh-[\d.]+[$#]|(PS|PS /[^>]*|(PS )?[A-Z]:\\[^>]*)>)( +|$)`,
);
const WEAK_PROMPT = /^(\S*[$%>❯➤»λ]|╰─|#|[^\s#]+#|\/\S* #|[\w @.~/-]*➜( +~\S*)?) */;
const COMMAND = RegExp(
  "^(kubectl|k|helm|minikube|kubeadm|etcdctl|crictl|docker|git|kind|sudo|ssh|curl|wget" +
    "|cat|vim?|nano|echo|export|cd|ls|mkdir|watch|systemctl)( +[!-9;<>-~]|$)",
);
const COMMAND_LIKE = /^([a-z][\w-]*( |;|\(\)|$)|[.~]*\/\w|\w+=|[(.] ?[a-z~<]|\[\[? )/;
const OUTPUT = /^\S+ {2,}\S+ {2,}[^\s#\\]|^\S+ ".*" [a-z]+(ed|ly)\b/;
const FILE_NAME = RegExp(
  String.raw`(?:^|[^\w./~-])([\w./~-]*\.(?:ya?ml|json|conf|cnf|cfg|ini|toml|env|properties|txt` +
    String.raw`|html|sh|tpl|py|js|sql|xml))\b`,
  "g",
);
const API_VERSION = /^(apiVersion|[{ \t]*"apiVersion") ?:/m;
const KIND = /^kind ?:|"kind" ?:/m;
const METADATA = /^(metadata|items) ?:|"metadata" ?:|^kind: Kustomization/m;
const CONFIGURATION = /^(secret|configMap)Generator:|(^|\n)kind: Config(\n|$)/;
const NOT_A_FILE = /^[ #([-]*(\.{3,}|…)[ )\]]*$|^( {2}uid| {4}"uid"):|kind\.x-k8s\.io/m;

/**
 * @param {Source} source
 * @param {string} name
 */
export function hasMark({ marks }, name) {
  return marks.split(/[\s,]+/).some((mark) => mark.split("=")[0] === name);
}

/** @param {string} line */
function isComment(line) {
  return /^(#|\/\/)/.test(line);
}

/** @param {string} text */
function firstLine(text) {
  const lines = text.split("\n").map((line) => line.trim());
  return lines.find((line) => line && !isComment(line)) ?? "";
}

/**
 * @param {string} language
 * @param {string} text
 */
function isMislabeled(language, text) {
  const first = firstLine(text);
  const typed = first.replace(PROMPT.test(first) ? PROMPT : WEAK_PROMPT, "");
  const isCommand = typed.startsWith("kubectl ") && COMMAND.test(typed);
  const isOurs = isCommand || (first.startsWith("apiVersion") && isManifest(text));
  return isOurs && !QUOTING_LANGUAGE.test(language);
}

/**
 * @param {string} lead
 * @param {string} language
 * @param {string} text
 */
function hasCommands(lead, language, text) {
  const isShell = SHELL_LANGUAGE.test(language);
  const first = firstLine(text);
  const mayMix = isShell || /^ya?ml$/.test(language) || STARTS_SCRIPT.test(first) || isManifest(text);
  /** @param {string} line */
  const isTyped = (line) => {
    if (PROMPT.test(line)) return line.replace(PROMPT, "") !== "";
    if (mayMix && !isShell && isComment(line)) return false;
    return (mayMix || WEAK_PROMPT.test(line)) && COMMAND.test(line.replace(WEAK_PROMPT, ""));
  };
  const isAnnounced = lead.length <= ANNOUNCEMENT_MAX && NAMES_OUTPUT.test(lead);
  return (
    (COMMAND.test(first) && (first.includes(" ") || !NAMES_OUTPUT.test(lead))) ||
    CLIENT_PROMPT.test(first) ||
    SUBSTITUTION.test(first) ||
    (isShell && COMMAND_LIKE.test(first) && !OUTPUT.test(first) && !isAnnounced) ||
    (first.startsWith("for ") && text.includes("kubectl ")) ||
    text.split("\n").some(isTyped)
  );
}

/** @param {string} text */
export function isManifest(text) {
  return API_VERSION.test(text) && KIND.test(text) && METADATA.test(text);
}

/**
 * @param {Source} source
 * @param {string[]} lines
 */
function statedName({ title, language }, lines) {
  const first = lines.find((line) => line.trim() && line !== "---") ?? "";
  const places = `${title} ${language} ${isComment(first) ? first : ""}`;
  return namesFile(places);
}

/** @param {string} sentence */
function namesFile(sentence) {
  return [...sentence.matchAll(FILE_NAME)].some(([, name]) => !name.startsWith("//"));
}

/**
 * Returns what the button of a block does.
 * @param {Source} source
 */
export function kindOf(source) {
  const text = source.text.replaceAll("\u00a0", " ").replace(/[\r\u200b\ufeff]/g, "");
  if (hasMark(source, "skip") || !text.trim()) return "none";
  if (hasMark(source, "setup")) return "setup";
  if (hasMark(source, "exec")) return "shell";
  if (hasMark(source, "file") || source.title.endsWith(".sh")) return "file";
  const language = source.language.toLowerCase();
  const lines = text.split("\n");
  const { lead = "" } = source;
  const isOther = OTHER_LANGUAGE.test(language) && !isMislabeled(language, text);
  if (!isOther && hasCommands(lead, language, text)) return "shell";
  const isNamedInLead = DATA_LANGUAGE.test(language) && namesFile(lead) && !NAMES_OUTPUT.test(lead);
  const hasHeaders = isManifest(text) || (text.startsWith("apiVersion") && METADATA.test(text));
  const isConfiguration = CONFIGURATION.test(text) && lead && !NAMES_OUTPUT.test(lead);
  const isFile = statedName(source, lines) || isNamedInLead || (!isOther && (hasHeaders || isConfiguration));
  const body = text.startsWith("---") ? text.replace(/\.{3}\n?$/, "") : text;
  return isFile && !NOT_A_FILE.test(body) ? "file" : "none";
}

// Decides which blocks get a button. `crates/tutorial/src/kind.rs` has the same rule and explains
// its patterns; `tests/tutorials/kinds.json` holds the two equal.

/** @import { Source } from "./blocks.js" */

const SHELL_LANGUAGE =
  /^((ba|z|k|fi|pw)?sh|shell.*|.*session|console|terminal|powershell|ps1?|cmd)$/;
const OTHER_LANGUAGE = /^(output|case|diff|mermaid|md|markdown|html|[jt]s|py|python|go|rust)$/;
const PROMPT = RegExp(
  String.raw`^(\(.*?\) ?)*([\w-]* ?\$|\[[^\]]+\] ?\$|\[\S+@[^\]]+\] ?#` +
    String.raw`|[\w.-]+(@[\w.-]+|:[~/])[^\s$#]*( [^\s$#]+)?? ?[$#%]` +
    String.raw`|[~/]\S* ?\$|[~/] #|\w*sh-[\d.]+[$#]|(PS|PS /[^>]*|(PS )?[A-Z]:\\[^>]*)>)( +|$)`,
);
const WEAK_PROMPT = /^(\S*[$%>❯➤»λ]|╰─|#|[^\s#]+#|\/\S* #|[\w ~/-]*➜( +~\S*)?) */;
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

/**
 * @param {string} language
 * @param {string[]} lines
 */
function hasCommands(language, lines) {
  const isShell = SHELL_LANGUAGE.test(language);
  const isYaml = /^ya?ml$/.test(language);
  /** @param {string} line */
  const isTyped = (line) => {
    if (PROMPT.test(line)) return line.replace(PROMPT, "") !== "";
    if (isYaml && isComment(line)) return false;
    const mayBeTyped = isShell || isYaml || WEAK_PROMPT.test(line);
    return mayBeTyped && COMMAND.test(line.replace(WEAK_PROMPT, ""));
  };
  const first = lines.map((line) => line.trim()).find((line) => line && !isComment(line)) ?? "";
  return (
    COMMAND.test(first) ||
    (isShell && COMMAND_LIKE.test(first) && !OUTPUT.test(first)) ||
    lines.some(isTyped)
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
  return [...places.matchAll(FILE_NAME)].find(([, name]) => !name.startsWith("//"));
}

/**
 * Returns what the button of a block does.
 * @param {Source} source
 */
export function kindOf(source) {
  const text = source.text.replaceAll("\u00a0", " ").replace(/[\r\u200b\ufeff]/g, "");
  if (hasMark(source, "skip") || !text.trim()) return "none";
  if (hasMark(source, "setup")) return "setup";
  if (hasMark(source, "file") || source.title.endsWith(".sh")) return "file";
  const language = source.language.toLowerCase();
  const lines = text.split("\n");
  const isOther = OTHER_LANGUAGE.test(language);
  if (!isOther && hasCommands(language, lines)) return "shell";
  const isFile = statedName(source, lines) || (!isOther && isManifest(text));
  return isFile && !NOT_A_FILE.test(text) ? "file" : "none";
}

// Rewrites what only Katacoda and Killercoda can show as Markdown: a quiz, and the link to their list of ports.

import { say } from "./texts.js";

/** A question, and the lines of its choices or answers. */
const QUESTION = /^>>(.+)<< *((?:\n *(?:[([][* ]?[)\]]|=[=~]=).*)*)/gm;
const CHOICE = /^ *(?:[([]([* ]?)[)\]]|(=[=~]=))(.*)/gm;
const PORTS_LINK = /\[([^[\]]*)\]\(\{\{TRAFFIC_SELECTOR\}\}\)/g;

/**
 * @param {string} question
 * @param {string} lines
 */
function quiz(question, lines) {
  const all = [...lines.matchAll(CHOICE)].map(([, mark, typed, text]) => ({ mark, typed, text: text.trim() }));
  const choices = all.filter(({ typed }) => !typed).map(({ text }) => `- ${text}\n`);
  const answers = all.filter(({ mark, typed }) => typed || mark === "*").map(({ text }) => `- ${text}\n`);
  const fold = answers.length > 0 ? `\n<details>\n\n${answers.join("")}\n</details>\n` : "";
  return `\n**${question.trim()}**\n\n${choices.join("")}${fold}`;
}

/** @param {string} text A part of a lab, whose blocks have been taken out. */
export function withoutPlatformSyntax(text) {
  return text
    .replaceAll("\r", "")
    .replace(QUESTION, (_, question, lines) => quiz(question, lines))
    .replace(PORTS_LINK, (_, label) => `${label} (${say("noPorts")})`);
}

// The page's code editor: a small API around CodeMirror 6 for Kubernetes manifests.
//
// The page loads this file after its first paint and calls `create`; every other function takes the
// editor that `create` returned. Lines and columns are 1-based and columns count characters, as in
// the engine's diagnostics. Colors come from the CSS variables listed in theme.js, and translations
// from the `phrases` option.

import {
  acceptCompletion, autocompletion, closeBrackets, closeBracketsKeymap, completionKeymap,
  completionStatus,
} from "@codemirror/autocomplete";
import {
  defaultKeymap, history, historyKeymap, indentLess, indentMore, isolateHistory,
} from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import {
  bracketMatching, codeFolding, foldGutter, foldKeymap, getIndentUnit, indentOnInput, indentUnit,
} from "@codemirror/language";
import { lintGutter, lintKeymap, setDiagnostics as showDiagnostics } from "@codemirror/lint";
import { highlightSelectionMatches, search, searchKeymap } from "@codemirror/search";
import { Annotation, Compartment, EditorState, Prec, StateField } from "@codemirror/state";
import {
  Decoration, EditorView, highlightActiveLine, highlightActiveLineGutter, keymap, lineNumbers,
} from "@codemirror/view";
import { theme } from "./theme.js";

// Reconfigurable extensions. A compartment is only a key, so all editors share them.
const language = new Compartment();
const editability = new Compartment();
const syntax = new Compartment();
const completions = new Compartment();
const marks = new Compartment();

const yamlSyntax = yaml();

// Marks changes made by the page, which do not trigger `onChange`.
const fromPage = Annotation.define();

// After Tab indents, show how to leave the editor, in case the user meant to move focus.
const INDENTED = "input.indent";
const EXIT_HINT = "Esc, then Tab leaves the editor";
const indented = StateField.define({
  create: () => false,
  update: (shown, change) => change.isUserEvent(INDENTED) || (shown && !change.docChanged),
  provide: (field) =>
    EditorView.editorAttributes.compute([field], (state) =>
      state.field(field) ? { "data-hint": state.phrase(EXIT_HINT) } : null,
    ),
});

/**
 * Creates an editor inside `parent`.
 *
 * - `doc`: the initial text; `label`: the accessible name; `readOnly`
 * - `phrases`: translations, keyed by CodeMirror's English phrases
 * - `onChange(text)`: called on user edits; `onApply()`: called on Mod-Enter
 */
export function create(parent, options) {
  const { doc = "", label, phrases = {}, readOnly = false, onChange, onApply } = options;
  return new EditorView({
    parent,
    doc,
    extensions: [
      // Takes precedence over the default keymap, where Mod-Enter inserts a line.
      Prec.highest(keymap.of([{ key: "Mod-Enter", run: () => (onApply?.(), true) }])),
      Prec.highest(keymap.of([{ key: "Escape", run: releaseTab }])),
      language.of(localization(label, phrases)),
      editability.of(EditorState.readOnly.of(readOnly)),
      completions.of([]),
      marks.of([]),
      EditorView.updateListener.of((update) => {
        const byPage = update.transactions.some((change) => change.annotation(fromPage));
        if (update.docChanged && !byPage) onChange?.(update.state.doc.toString());
      }),
      ...standard,
    ],
  });
}

/** Returns the editor's text. */
export function getDoc(editor) {
  return editor.state.doc.toString();
}

/**
 * Sets the text by replacing only the range that differs, which preserves the cursor, folds and
 * parse state. The change is its own undo step and does not call `onChange`.
 */
export function setDoc(editor, text) {
  const old = getDoc(editor);
  if (text === old) return;
  editor.dispatch({
    changes: difference(old, text),
    annotations: [fromPage.of(true), isolateHistory.of("full")],
  });
}

/**
 * Replaces the diagnostics, which are underlined and marked in the gutter.
 * Each item is `{ line, column, endLine?, endColumn?, severity, message }` with a severity of
 * "error", "warning" or "info". Without an end position, the word at the start is marked.
 */
export function setDiagnostics(editor, items) {
  const doc = editor.state.doc;
  const diagnostics = items.map(({ line, column, endLine, endColumn, severity, message }) => {
    const from = offset(doc, line, column);
    const to = endColumn ? offset(doc, endLine ?? line, endColumn) : wordEnd(editor.state, from);
    return { from, to: Math.max(from, to), severity, message };
  });
  editor.dispatch(showDiagnostics(editor.state, diagnostics));
}

/**
 * Sets the completion source. `source(text, line, column)` returns null or
 * `{ column, options: [{ label, detail?, info?, apply? }] }`, where `column` is the start of the
 * word to replace on that line.
 */
export function setCompletions(editor, source) {
  const override = (context) => {
    const line = context.state.doc.lineAt(context.pos);
    const column = [...line.text.slice(0, context.pos - line.from)].length + 1;
    const word = context.matchBefore(/[\w./-]+/);
    if (!word && !context.explicit) return null;
    const result = source(context.state.doc.toString(), line.number, column);
    if (!result) return null;
    const from = offset(context.state.doc, line.number, result.column);
    return { from, options: result.options, validFor: /^[\w./-]*$/ };
  };
  editor.dispatch({
    effects: completions.reconfigure(autocompletion({ override: [override], icons: false })),
  });
}

/** Moves the cursor to a position, scrolls it into view and focuses the editor. */
export function reveal(editor, line, column) {
  const at = offset(editor.state.doc, line, column);
  editor.dispatch({
    selection: { anchor: at },
    effects: EditorView.scrollIntoView(at, { y: "center" }),
  });
  editor.focus();
}

/**
 * Scrolls a hidden line to the middle of the editor, and leaves the focus where it is.
 *
 * @param {EditorView} editor
 * @param {number} line
 */
export function scrollToLine(editor, line) {
  const at = offset(editor.state.doc, line, 1);
  const box = editor.coordsAtPos(at);
  const port = editor.scrollDOM.getBoundingClientRect();
  if (box && box.top >= port.top && box.bottom <= port.bottom) return;
  editor.dispatch({ effects: EditorView.scrollIntoView(at, { y: "center" }) });
}

/**
 * Highlights a line and those indented below it, until the text changes.
 *
 * @param {EditorView} editor
 * @param {number} line 0 highlights nothing.
 */
export function markField(editor, line) {
  const { doc } = editor.state;
  const indent = (/** @type {number} */ number) => doc.line(number).text.search(/\S/);
  const mark = Decoration.line({ class: "cm-marked" });
  const ranges = [];
  for (let number = line; number > 0 && number <= doc.lines; number += 1) {
    if (number > line && indent(number) <= indent(line)) break;
    ranges.push(mark.range(doc.line(number).from));
  }
  const marked = Decoration.set(ranges);
  const extension = EditorView.decorations.of((view) => (view.state.doc === doc ? marked : Decoration.none));
  editor.dispatch({ effects: marks.reconfigure(extension) });
  if (ranges.length) scrollToLine(editor, line + Math.min(ranges.length - 1, 3));
}

/**
 * Takes the focus and the selection from a text area that has the same text.
 *
 * @param {EditorView} editor
 * @param {HTMLTextAreaElement} area
 */
export function takeSelection(editor, area) {
  const ends = [area.selectionStart, area.selectionEnd].map((at) => Math.min(at, editor.state.doc.length));
  const [anchor, head] = area.selectionDirection === "backward" ? ends.reverse() : ends;
  editor.dispatch({ selection: { anchor, head }, scrollIntoView: true });
  editor.focus();
}

/** Sets whether the editor is read-only. */
export function setReadOnly(editor, readOnly) {
  editor.dispatch({ effects: editability.reconfigure(EditorState.readOnly.of(readOnly)) });
}

/** Sets the accessible name and the translations. */
export function setLanguage(editor, label, phrases) {
  editor.dispatch({ effects: language.reconfigure(localization(label, phrases)) });
}

/** Turns YAML highlighting and folding on or off. */
export function setYaml(editor, isYaml) {
  const wanted = isYaml ? yamlSyntax : [];
  if ((syntax.get(editor.state) === yamlSyntax) !== isYaml) {
    editor.dispatch({ effects: syntax.reconfigure(wanted) });
  }
}

/** Removes the editor from the page. */
export function destroy(editor) {
  editor.destroy();
}

const standard = [
  lineNumbers(),
  foldGutter(),
  codeFolding(),
  lintGutter(),
  highlightActiveLine(),
  highlightActiveLineGutter(),
  history(),
  indentOnInput(),
  indentUnit.of("  "),
  bracketMatching(),
  closeBrackets(),
  search({ top: true }),
  highlightSelectionMatches(),
  indented,
  syntax.of(yamlSyntax),
  theme,
  keymap.of([
    {
      key: "Tab",
      run: (editor) => acceptCompletion(editor) || (!isAtStart(editor) && indent(editor)),
      shift: (editor) => !isAtStart(editor) && indentLess(editor),
    },
    ...closeBracketsKeymap,
    ...defaultKeymap,
    ...searchKeymap,
    ...historyKeymap,
    ...foldKeymap,
    ...completionKeymap,
    ...lintKeymap,
  ]),
];

function localization(label, phrases) {
  return [
    EditorState.phrases.of(phrases),
    EditorView.contentAttributes.of({ "aria-label": label }),
  ];
}

/**
 * Returns whether the cursor is on an unindented first line, where tabbing into the editor puts it.
 * That line has no parent to indent under, so Tab moves focus instead.
 */
function isAtStart({ state }) {
  const { empty, head } = state.selection.main;
  return empty && state.doc.lineAt(head).number === 1 && !/^\s/.test(state.doc.line(1).text);
}

/**
 * Lets the next key leave the editor if it is Tab, unless Escape closes a list of completions.
 * CodeMirror's own rule holds for two seconds, and not while it looks for completions.
 *
 * @param {EditorView} editor
 */
function releaseTab(editor) {
  // Another handler of this Escape may set a time limit.
  if (completionStatus(editor.state) !== "active") queueMicrotask(() => editor.setTabFocusMode(Infinity));
  return false;
}

/** Inserts spaces up to the next tab stop, or indents the selected lines. */
function indent(editor) {
  const { state } = editor;
  if (state.readOnly) return false;
  const range = state.selection.main;
  if (!range.empty) return indentMore(editor);
  const line = state.doc.lineAt(range.head);
  const unit = getIndentUnit(state);
  const spaces = " ".repeat(unit - ((range.head - line.from) % unit));
  editor.dispatch(state.replaceSelection(spaces), {
    effects: EditorView.announce.of(state.phrase(EXIT_HINT)),
    scrollIntoView: true,
    userEvent: INDENTED,
  });
  return true;
}

/** Returns the change between two texts, excluding their common prefix and suffix. */
function difference(old, text) {
  const maxLength = Math.min(old.length, text.length);
  let start = 0;
  while (start < maxLength && old[start] === text[start]) start += 1;
  let end = 0;
  while (end < maxLength - start && old.at(-1 - end) === text.at(-1 - end)) end += 1;
  return { from: start, to: old.length - end, insert: text.slice(start, text.length - end) };
}

/** Converts a line and column to an offset, clamped to the document. */
function offset(doc, line, column) {
  const { from, text } = doc.line(Math.min(Math.max(line, 1), doc.lines));
  return from + [...text].slice(0, column - 1).join("").length;
}

function wordEnd(state, from) {
  const line = state.doc.lineAt(from);
  const word = /^[^\s:,[\]{}]+/.exec(state.sliceDoc(from, line.to));
  return word ? from + word[0].length : Math.min(from + 1, line.to);
}

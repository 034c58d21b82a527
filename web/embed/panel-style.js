// The style of a block's panel. The card reaches up around the author's block, which shows through
// `.code`; `Panel.measure` supplies the lengths.

export const PANEL_CSS = `
:host { all: initial; display: flow-root; color: inherit; }
:host { margin: 0 0 20px !important; contain: inline-size; scroll-margin: 16px; }
[hidden], p:empty, pre:empty, table:empty { display: none !important; }
*{ box-sizing: border-box; }
.card {
  --surface: #fff; --sunken: #f0f2f6; --line: #c3cad9; --ink: #384258;
  --accent: #2f54d1; --ok: #00714a; --wait: #7a5d00; --bad: #8b0709;
  position: relative; z-index: 2; display: flex; flex-direction: column; overflow: hidden;
  border-radius: 6px; box-shadow: 0 0 0 1px var(--line);
  font: 13px/1.5 -apple-system, "Segoe UI", "Noto Sans CJK KR", system-ui, sans-serif;
  color-scheme: light; pointer-events: none;
}
.dark {
  --surface: #171c28; --sunken: #10141d; --line: #465068; --ink: #d5dbe8;
  --accent: #7f9dff; --ok: #4afaa5; --wait: #efca1c; --bad: #ff8a9a;
  color-scheme: dark;
}
::slotted(*) { margin-top: 8px; overflow: hidden; border-radius: 6px; outline: 1px solid #8886; }
.slide { font-size: 20px; }
.slide pre { flex: 0 .1 auto; }
.current { box-shadow: 0 0 0 2px var(--accent); }
.code { height: var(--height); }
p, pre, textarea, table {
  flex: none; margin: 0; padding: .5em 1em; border: 0;
  background: var(--surface); color: var(--ink); pointer-events: auto;
}
p { display: flex; flex-wrap: wrap; align-items: center; gap: .5em; overflow-wrap: anywhere; }
pre, textarea, label, input { font: 1em/1.5 ui-monospace, Menlo, Consolas, monospace; }
pre, textarea { overflow: auto; white-space: pre; outline-offset: -2px; }
pre { max-height: min(26em, 36vh); padding-block: .7em; }
pre, .input { background: var(--sunken); }
.prose { white-space: pre-wrap; overflow-wrap: anywhere; }
:focus-visible { outline: 2px solid var(--accent); }
button:focus-visible { outline-offset: 1px; }
textarea { flex: auto; height: calc(var(--height) + 3em); resize: none; }
textarea { border-bottom: 1px dashed var(--accent); }
label { display: flex; flex: 1; align-items: center; gap: .5em; }
.bar { justify-content: flex-end; gap: .3em; padding-inline: .7em; }
select { field-sizing: content; max-width: 11em; padding: .2em; border: 0; background: var(--surface); color: inherit; font: inherit; }
.blanks label { min-width: 14em; }
input {
  flex: 1; width: 6em; padding: .2em .5em; border: 1px solid var(--line); border-radius: 4px;
  background: var(--surface); color: inherit;
}
mark { border-radius: 3px; background: #7f9dff44; color: inherit; }
b { min-width: 1.7em; border: 1px solid var(--line); border-radius: 1em; text-align: center; }
.name { flex: 1 1 0; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
.notes { white-space: pre-wrap; word-break: keep-all; }
table { padding-top: 0; border-spacing: 0; font: inherit; }
td { padding: .1em 1em .1em 0; vertical-align: baseline; word-break: keep-all; }
td:nth-child(2) { font-family: ui-monospace, Menlo, Consolas, monospace; white-space: pre-wrap; overflow-wrap: anywhere; }
td:first-child { width: 2.5em; }
td:last-child { width: 40%; padding-right: 0; }
del, ins { padding: 0 .25em; border-radius: 3px; background: color-mix(in srgb, currentColor 14%, transparent); }
del { color: var(--bad); }
ins { color: var(--ok); text-decoration: none; }
del + ins { margin-left: .4em; }
.done { color: var(--ok); }
.done::before { content: "✓ " / ""; }
.failed { color: var(--bad); }
.not-simulated, .notes { color: var(--wait); }
button {
  min-height: 2.1em; padding: 0 .8em; border: 1px solid var(--line); border-radius: 6px;
  background: none; color: inherit; font: inherit; cursor: pointer;
}
.quiet { padding: 0 .35em; border-color: transparent; }
button:hover { border-color: var(--accent); }
.run::before, .stop::before {
  content: ""; display: inline-block; margin-right: .5em; border: .35em solid;
}
.run::before { clip-path: polygon(0 0, 100% 50%, 0 100%); }
.again::before { content: "↻ " / ""; }
.next, .current b, .question :first-child {
  border-color: var(--accent); background: var(--accent); color: var(--surface); font-weight: 600;
}
@media (max-width: 600px) {
  button { min-height: 2.7em; }
  pre { font-size: .9em; }
  input, textarea { font-size: 16px; }
}
@media print {
  :host, .card { display: contents; }
  p, .code, slot { display: none; }
  pre, textarea { width: 100%; max-height: none; white-space: pre-wrap; }
  pre, textarea { border-left: 2px solid #888; background: none; color: inherit; }
}`;

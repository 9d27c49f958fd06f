// Lights the lines that the run points at, and scrolls to them.

import { StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView } from "@codemirror/view";

/**
 * Numbers of lines, from 1. `wanted` are those to scroll into sight; the last matters most.
 * @typedef {{ lit: number[], marked: number | null, wrong: number | null, wanted: number[] }} Lines
 */

/** @type {import("@codemirror/state").StateEffectType<Lines>} */
const setLines = StateEffect.define();

const field = StateField.define({
  /** @returns {Lines} */
  create: () => ({ lit: [], marked: null, wrong: null, wanted: [] }),
  update: (lines, { effects }) => effects.find((effect) => effect.is(setLines))?.value ?? lines,
});

/**
 * The starts of those lines that the text has.
 * @param {import("@codemirror/state").EditorState} state
 * @param {(number | null)[]} numbers
 */
function starts({ doc }, numbers) {
  return numbers.flatMap((number) => (number && number <= doc.lines ? [doc.line(number).from] : []));
}

const decorations = EditorView.decorations.compute([field, "doc"], (state) => {
  const { lit, marked, wrong } = state.field(field);
  const classes = { "code-lit": [...new Set(lit)], "code-marked": [marked], "code-wrong": [wrong] };

  const ranges = [];
  for (const [name, numbers] of Object.entries(classes)) {
    for (const start of starts(state, numbers)) ranges.push(Decoration.line({ class: name }).range(start));
  }
  return Decoration.set(ranges, true);
});

const validity = EditorView.contentAttributes.from(field, ({ wrong }) => ({ "aria-invalid": String(wrong !== null) }));

/** @type {WeakSet<EditorView>} The editors whose author has pressed Ctrl+Enter, and done nothing since. */
const awaitingCheck = new WeakSet();

const activity = EditorView.domEventObservers({
  keydown({ key, ctrlKey, metaKey }, view) {
    if (key === "Enter" && (ctrlKey || metaKey)) awaitingCheck.add(view);
    else awaitingCheck.delete(view);
  },
  pointerdown: (_, view) => awaitingCheck.delete(view),
});

/**
 * Whether the author is at work in the editor, and not waiting for a check's result.
 * @param {EditorView} view
 */
export const isInUse = (view) => view.root.activeElement !== null && !awaitingCheck.has(view);

// CodeMirror would scroll the page, too, and so take a failure's report out of sight.
const scrolling = EditorView.scrollHandler.of((view, range) => {
  const wanted = starts(view.state, view.state.field(field).wanted);
  if (isInUse(view) || range.head !== wanted.at(-1)) return false;

  const scroller = view.scrollDOM;
  const margin = 2 * view.defaultLineHeight;
  for (const start of wanted) {
    const { top, bottom } = view.lineBlockAt(start);
    scroller.scrollTop = Math.min(top - margin, Math.max(scroller.scrollTop, bottom + margin - scroller.clientHeight));
  }
  return true;
});

export const litLines = [field, decorations, validity, activity, scrolling];

/**
 * @param {EditorView} view
 * @param {Lines} lines
 */
export function showLines(view, lines) {
  if (JSON.stringify(lines) === JSON.stringify(view.state.field(field))) return;
  view.dispatch({ effects: setLines.of(lines) });

  // While the author types, scrolling would take the caret out of sight.
  const target = starts(view.state, lines.wanted).at(-1);
  if (target !== undefined && !isInUse(view)) view.dispatch({ effects: EditorView.scrollIntoView(target) });
}

// The editor of programs. web/src/sandbox/program/code/rich.rs mounts it, and tells it what to show.

import { acceptCompletion, autocompletion, closeBrackets, closeBracketsKeymap, closeCompletion, currentCompletions } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { javascriptLanguage } from "@codemirror/lang-javascript";
import { bracketMatching, indentOnInput } from "@codemirror/language";
import { nextDiagnostic, setDiagnostics } from "@codemirror/lint";
import { search, searchKeymap } from "@codemirror/search";
import { EditorState, Prec } from "@codemirror/state";
import { EditorView, highlightSpecialChars, keymap, lineNumbers, tooltips } from "@codemirror/view";

import { api, paragraph } from "./api.mjs";
import { isInUse, litLines, showLines } from "./lines.mjs";
import { theme } from "./theme.mjs";

/** @typedef {{ line: number, column: number, length: number, text: string, severity: "error" | "warning" }} Slip */
/**
 * `slips` is null until the page has reviewed this text.
 * @typedef {{ text: string, lines: import("./lines.mjs").Lines, slips: Slip[] | null }} Shown
 */

/** @param {EditorView} view */
function leave(view) {
  view.contentDOM.blur();
  return true;
}

/**
 * Completions that are not shown yet would use up the key Escape. This cancels them, and passes the key on.
 * @param {EditorView} view
 */
function cancelUnseenCompletions(view) {
  if (currentCompletions(view.state).length === 0) closeCompletion(view);
  return false;
}

const keys = keymap.of([
  ...closeBracketsKeymap,
  ...searchKeymap,
  { key: "Escape", run: leave },
  // The page checks the program on Ctrl+Enter.
  ...defaultKeymap.filter(({ key }) => key !== "Mod-Enter"),
  ...historyKeymap,
  { key: "F8", run: nextDiagnostic },
  { key: "Tab", run: acceptCompletion },
  indentWithTab,
]);

// When a browser types over a selection, it writes inline styles, which the page's security policy forbids.
const typingOverSelection = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    const { from, to } = view.state.selection.main;
    if (inputType !== "insertText" || data === null || from === to) return false;

    const insert = () => view.state.update(view.state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
    const isHandled = view.state.facet(EditorView.inputHandler).some((handle) => handle(view, from, to, data, insert));
    if (!isHandled) view.dispatch(insert());
    return true;
  },
});

const EDITING = [
  javascriptLanguage,
  lineNumbers(),
  highlightSpecialChars(),
  history(),
  indentOnInput(),
  bracketMatching(),
  closeBrackets(),
  Prec.highest(keymap.of([{ key: "Escape", run: cancelUnseenCompletions }])),
  autocompletion({ icons: false, positionInfo: () => ({}) }),
  // The box around the editor cuts off whatever sticks out.
  tooltips({ position: "absolute", tooltipSpace: (view) => view.dom.getBoundingClientRect() }),
  search({ top: true }),
  EditorState.tabSize.of(2),
  EditorView.lineWrapping,
  EditorView.contentAttributes.of({ "aria-label": "Program", "aria-description": "Tab indents. Escape leaves the field.", tabindex: "0" }),
  keys,
  typingOverSelection,
  litLines,
  theme,
];

/**
 * @param {EditorView} view
 * @param {Slip[]} slips
 */
function showSlips(view, slips) {
  const { doc } = view.state;
  const diagnostics = slips.map(({ line, column, length, text, severity }) => {
    const row = doc.line(Math.min(line, doc.lines));
    const from = Math.min(row.from + column - 1, row.to);
    return { from, to: Math.min(from + length, row.to), severity, message: text, renderMessage: () => paragraph(text) };
  });
  view.dispatch(setDiagnostics(view.state, diagnostics));
}

/**
 * Takes over from the plain field beside `host`, with its text, selection and focus. Like a field, `host` then has a
 * `value`. It reports each change as the `detail` of an event `edit`.
 * @param {HTMLElement} host
 * @param {string} reference The API's help, as JSON.
 */
export function mount(host, reference) {
  /** @type {string[]} The text that the page has shown last, and those that were reported since. */
  let texts = [];
  let shownSlips = "";

  const reporting = EditorView.updateListener.of(({ docChanged, state }) => {
    if (!docChanged) return;
    const text = state.doc.toString();
    texts.push(text);
    shownSlips = "";
    host.dispatchEvent(new CustomEvent("edit", { detail: text }));
  });
  const extensions = [EDITING, api(JSON.parse(reference)), reporting];

  const plain = host.parentElement?.querySelector("textarea");
  const hasFocus = plain === document.activeElement;
  const selection = plain && hasFocus ? { anchor: plain.selectionStart, head: plain.selectionEnd } : undefined;

  // In a shadow root, CodeMirror adopts its style sheet. Elsewhere it writes a style element, which the policy blocks.
  const root = host.attachShadow({ mode: "open" });
  const view = new EditorView({ root, parent: root, doc: plain?.value, selection, extensions });
  Object.defineProperty(host, "value", { get: () => view.state.doc.toString() });
  host.toggleAttribute("data-writes");
  if (hasFocus) {
    view.focus();
    view.dispatch({ scrollIntoView: true });
  }

  /** @param {string} json */
  function show(json) {
    /** @type {Shown} */
    const { text, lines, slips } = JSON.parse(json);

    // The page may be some keys behind. Any other text is another program, from which undo must not lead back.
    const place = texts.lastIndexOf(text);
    texts = place < 0 ? [text] : texts.slice(place);
    if (place < 0 && !view.state.doc.eq(view.state.toText(text))) {
      view.setState(EditorState.create({ doc: text, extensions }));
      shownSlips = "";
    }
    if (texts.length > 1) return;

    showLines(view, lines);
    if (slips && JSON.stringify(slips) !== shownSlips) {
      shownSlips = JSON.stringify(slips);
      showSlips(view, slips);
    }
  }

  // A message under the editor takes some of its height, and must not hide the line that is being typed.
  const resizing = new ResizeObserver(() => {
    if (view.hasFocus && isInUse(view)) view.dispatch({ scrollIntoView: true });
  });
  resizing.observe(host);

  function destroy() {
    resizing.disconnect();
    view.destroy();
  }

  return { show, destroy };
}

// The editor's look. Colours are the page's variables, which reach into the shadow root, so light and dark follow the page.

import { HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { EditorView } from "@codemirror/view";
import { tags } from "@lezer/highlight";

const WAVY = { background: "none", textDecoration: "underline", textDecorationStyle: "wavy", textDecorationSkipInk: "none" };

const BORDER = "1px solid var(--edge-strong)";
const CONTROL = { minHeight: "24px", border: BORDER, borderRadius: "5px", background: "var(--surface)", color: "var(--ink)", font: "inherit" };

const colours = HighlightStyle.define([
  { tag: [tags.keyword, tags.bool], color: "var(--keyword)" },
  { tag: tags.string, color: "var(--good)" },
  { tag: tags.number, color: "var(--bad)" },
  { tag: tags.comment, color: "var(--muted)" },
]);

const parts = EditorView.theme({
  "&": { height: "100%", color: "var(--ink)" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--code-font)", lineHeight: "inherit", fontVariantLigatures: "none", outlineOffset: "-2px" },
  ".cm-content": { caretColor: "var(--ink)" },
  ".cm-content ::selection": { background: "color-mix(in srgb, var(--accent) 28%, transparent)" },
  ".cm-gutters": { border: "none", background: "none", color: "var(--muted)" },
  ".cm-lineNumbers .cm-gutterElement": { minWidth: "4ch" },
  "&.cm-focused .cm-matchingBracket": { background: "var(--accent-wash)", outline: BORDER },

  ".code-api": { color: "var(--accent)" },
  ".code-lit": { background: "var(--gold-wash)" },
  ".code-marked": { background: "var(--accent-wash)", outline: "2px solid var(--accent)", outlineOffset: "-2px" },
  ".code-wrong": { background: "var(--bad-wash)", boxShadow: "inset 3px 0 var(--bad)" },
  ".cm-lintRange-error": { ...WAVY, textDecorationColor: "var(--bad)" },
  ".cm-lintRange-warning": { ...WAVY, textDecorationColor: "var(--warning)" },

  ".cm-tooltip": { border: BORDER, borderRadius: "5px", background: "var(--surface)" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul": { width: "min(26em, 80vw)", fontFamily: "var(--code-font)" },
  ".cm-tooltip-autocomplete ul li[aria-selected]": { background: "var(--accent)", color: "var(--surface)" },
  // The help stands under the list. Beside it, a narrow editor has no room.
  ".cm-tooltip.cm-completionInfo": { position: "static", width: "min(26em, 80vw)", padding: "0", borderWidth: "1px 0 0", borderRadius: "0 0 5px 5px" },
  ".code-help, .cm-diagnostic": { maxWidth: "30em", padding: "4px 8px" },
  p: { margin: "2px 0" },
  code: { fontFamily: "var(--code-font)", fontWeight: "600" },

  ".cm-panels": { zIndex: "1", borderColor: "var(--edge-strong)", background: "var(--raised)", color: "var(--ink)" },
  ".cm-textfield, .cm-button, .cm-button:active": CONTROL,
  ".cm-panel.cm-search": { paddingRight: "28px" },
  ".cm-panel.cm-search label": { display: "inline-block", fontSize: "inherit", lineHeight: "24px" },
  ".cm-panel.cm-search [name=close]": { width: "24px", height: "24px", color: "inherit" },
  // The editor has one selection, so it cannot select all matches.
  ".cm-panel.cm-search [name=select]": { display: "none" },
  ".cm-searchMatch": { background: "var(--gold-wash)", outline: "1px solid var(--warning)" },
  ".cm-searchMatch-selected": { outlineWidth: "2px" },
});

export const theme = [syntaxHighlighting(colours), parts];

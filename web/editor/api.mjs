// Completes the names of the API, colours them, and shows their help.

/// <reference path="globals.d.ts" />
/* global DECLARATIONS */

import { completeFromList, ifNotIn } from "@codemirror/autocomplete";
import { javascriptLanguage, localCompletionSource } from "@codemirror/lang-javascript";
import { syntaxTree } from "@codemirror/language";
import { RangeSetBuilder } from "@codemirror/state";
import { Decoration, EditorView, hoverTooltip } from "@codemirror/view";

/** @typedef {{ code: string, meaning: string }} Help An entry of the page's reference of the API. */

const SIGNATURES = new Map(DECLARATIONS.map(({ name, signature }) => [name, signature]));
/** Without these, Enter after `else` could accept another name with those letters. */
const KEYWORDS = "async await break case catch class const continue do else false finally for function if let new null return switch this throw true try undefined while";
/** The syntax nodes in which no name of the API can stand. */
const ELSEWHERE = ["String", "TemplateString", "LineComment", "BlockComment", "VariableDefinition", "PropertyDefinition", "PropertyName", ".", "?."];
const API_NAME = Decoration.mark({ class: "code-api" });

/**
 * A paragraph in which the parts between backticks are code.
 * @param {string} text
 */
export function paragraph(text) {
  const element = document.createElement("p");
  for (const [place, part] of text.split("`").entries()) {
    element.append(place % 2 === 0 ? part : Object.assign(document.createElement("code"), { textContent: part }));
  }
  return element;
}

/**
 * The reference's entry for a name, or else its signature.
 * @param {Help[]} reference
 * @param {string} name
 */
function help(reference, name) {
  const word = new RegExp(`\\b${name}\\b`);
  const entry =
    reference.find(({ code }) => word.test(code)) ??
    reference.find(({ meaning }) => meaning.match(/`.*?`/g)?.some((code) => word.test(code)));

  const box = Object.assign(document.createElement("div"), { className: "code-help" });
  box.append(paragraph(`\`${entry?.code ?? SIGNATURES.get(name)}\``));
  if (entry) box.append(paragraph(entry.meaning));
  return box;
}

/** @param {EditorView} view */
function colouredNames({ state, viewport }) {
  /** @type {RangeSetBuilder<Decoration>} */
  const marks = new RangeSetBuilder();
  syntaxTree(state).iterate({
    ...viewport,
    enter({ name, from, to }) {
      if (name === "VariableName" && SIGNATURES.has(state.sliceDoc(from, to))) marks.add(from, to, API_NAME);
    },
  });
  return marks.finish();
}

/** @param {Help[]} reference */
export function api(reference) {
  const names = [...SIGNATURES.keys()].map((label) => ({ label, boost: 1, info: () => help(reference, label) }));

  const hover = hoverTooltip(({ state }, place, side) => {
    const node = syntaxTree(state).resolveInner(place, side);
    const name = state.sliceDoc(node.from, node.to);
    if (node.name !== "VariableName" || !SIGNATURES.has(name)) return null;
    return { pos: node.from, end: node.to, create: () => ({ dom: help(reference, name) }) };
  });

  return [
    javascriptLanguage.data.of({ autocomplete: ifNotIn(ELSEWHERE, completeFromList([...names, ...KEYWORDS.split(" ")])) }),
    javascriptLanguage.data.of({ autocomplete: localCompletionSource }),
    EditorView.decorations.of(colouredNames),
    hover,
  ];
}

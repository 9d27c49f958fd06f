// Keeps the page working under a browser's translation.
//
// A translator replaces text nodes (Chrome by nested <font> elements), and may merge them or reorder their neighbours. Yew
// keeps the old nodes: its changes to them would not show, and an insertion before one would throw. So this script notes the
// children that a translator takes from an element, and puts them back just before Yew changes that element. The translator
// then finds a whole English sentence again.
(() => {
  // A sandboxed frame gets this script twice: as a file, and inside the one script.
  if ("LIGHTCONE_TRANSLATION" in globalThis) return;
  Object.assign(globalThis, { LIGHTCONE_TRANSLATION: true });

  /** @type {WeakMap<Node, string>} The text nodes that the app holds, with the text that it last gave them. */
  const appTexts = new WeakMap();
  /** @type {WeakMap<Node, Node[]>} The children of each translated element, as the app left them. */
  const appChildren = new WeakMap();
  /** @type {WeakMap<Node, Node>} The inverse of `appChildren`. */
  const appParents = new WeakMap();
  let isTranslated = false;

  /** @param {MutationRecord} record */
  function isByTranslator(record) {
    const { target } = record;
    if (!(target instanceof HTMLElement)) return false;

    const gainsFont = [...record.addedNodes].some((node) => node.nodeName === "FONT");
    const losesText = [...record.removedNodes].some((node) => appTexts.has(node) && node.parentNode !== target);
    // The code editor drops text nodes in its own ways, and is not translated.
    return (gainsFont || losesText) && target.isConnected && !target.closest('[translate="no"]');
  }

  /**
   * Undoes the records on a copy of each target's list of children.
   * @param {MutationRecord[]} records
   */
  function childrenBefore(records) {
    /** @type {Map<Node, Node[]>} */
    const lists = new Map();
    for (const { target, previousSibling, addedNodes, removedNodes } of [...records].reverse()) {
      const children = lists.get(target) ?? [...target.childNodes];
      const start = previousSibling ? children.indexOf(previousSibling) + 1 : 0;
      children.splice(start, addedNodes.length, ...removedNodes);
      lists.set(target, children);
    }
    return lists;
  }

  /** @param {MutationRecord[]} records those of one task, so either all are the app's or all are the translator's */
  function noteTranslation(records) {
    if (!records.some(isByTranslator)) return;
    isTranslated = true;

    for (const [parent, children] of childrenBefore(records)) {
      // A translator also adds its own controls to the body.
      if (appChildren.has(parent) || parent === document.body) continue;
      appChildren.set(parent, children);
      for (const child of children) appParents.set(child, parent);
    }
  }

  /**
   * Gives a translated element and its inline elements their children back.
   * @param {Node} parent
   */
  function restore(parent) {
    const children = appChildren.get(parent);
    if (!children) return;
    appChildren.delete(parent);

    for (const child of [...parent.childNodes]) {
      if (appParents.get(child) !== parent) child.remove();
    }

    children.forEach((child, place) => {
      // An element that moves loses the focus.
      const occupant = parent.childNodes[place] ?? null;
      if (occupant !== child) insertBefore.call(parent, child, occupant);
      if (child instanceof Text) child.data = appTexts.get(child) ?? child.data;
      appParents.delete(child);
      restore(child);
    });
  }

  /**
   * Restores the sentence around a node, since a translation moves words across inline elements.
   * @param {Node | null} node
   */
  function restoreAround(node) {
    if (!isTranslated || !node) return;
    restoreAround(appParents.get(node) ?? node.parentNode);
    restore(node);
  }

  // Yew creates, changes and moves nodes with these four.
  const { createTextNode } = Document.prototype;
  const { insertBefore, removeChild } = Node.prototype;
  const setNodeValue = Object.getOwnPropertyDescriptor(Node.prototype, "nodeValue")?.set;

  /** @type {(this: Document, text: string) => Text} */
  Document.prototype.createTextNode = function (text) {
    const node = createTextNode.call(this, text);
    appTexts.set(node, text);
    return node;
  };

  /** @type {<T extends Node>(this: Node, node: T, next: Node | null) => T} */
  Node.prototype.insertBefore = function (node, next) {
    restoreAround(this);
    insertBefore.call(this, node, next);
    return node;
  };

  /** @type {<T extends Node>(this: Node, node: T) => T} */
  Node.prototype.removeChild = function (node) {
    restoreAround(this);
    appTexts.delete(node);
    removeChild.call(this, node);
    return node;
  };

  Object.defineProperty(Node.prototype, "nodeValue", {
    set(text) {
      restoreAround(this);
      if (appTexts.has(this)) appTexts.set(this, text);
      setNodeValue?.call(this, text);
    },
  });

  new MutationObserver(noteTranslation).observe(document, { childList: true, subtree: true });
})();

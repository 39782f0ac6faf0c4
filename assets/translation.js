// Keeps the text true while the browser translates the page.
//
// A translator replaces, merges or drops the text and comment nodes that Leptos holds, so Leptos would
// go on writing to nodes that nobody sees. This module wraps the DOM members through which Leptos
// changes an element. Each first puts back the children that Leptos left there, and the translator then
// translates them again.
//
// It changes prototypes, so a script that runs in a host's page must not import it.

/**
 * The children that Leptos has given each of its elements, in order.
 * @type {WeakMap<Node, Node[]>}
 */
const ownChildren = new WeakMap();

/**
 * The element into which Leptos has put each of those nodes.
 * @type {WeakMap<Node, Node>}
 */
const ownParent = new WeakMap();

/**
 * The text that Leptos has given each of those nodes, which is `null` for an element.
 * @type {WeakMap<Node, string | null>}
 */
const ownText = new WeakMap();

const { insertBefore, removeChild } = Node.prototype;

/** Undoes what a translator has done to the children of `parent`. */
function restore(parent) {
  const children = ownChildren.get(parent);
  const nodes = [...parent.childNodes];
  const isOwn = (node) => ownParent.get(node) === parent;
  const present = nodes.filter(isOwn);
  // A node without text is no translation. An extension may have added it, such as a password manager's icon.
  const translations = nodes.filter((node) => !isOwn(node) && node.textContent);
  for (const node of translations) removeChild.call(parent, node);

  for (let index = children.length - 1; index >= 0; index--) {
    const node = children[index];
    const position = present.lastIndexOf(node);
    // A field loses the focus if it is moved, so its siblings move around it instead.
    const canStay = position >= 0 && (position === present.length - 1 || node.contains(document.activeElement));
    if (canStay) present.length = position;
    else insertBefore.call(parent, node, children[index + 1] ?? null);

    // Writing even the same text tells a translator that it has to translate the node again.
    if (node instanceof Text && (translations.length > 0 || node.data !== ownText.get(node)))
      node.data = ownText.get(node);
  }
}

/** Records that `node` is no longer a child of the element into which Leptos has put it, if any. */
function release(node) {
  const parent = ownParent.get(node);
  if (!parent) return;
  restore(parent);
  const siblings = ownChildren.get(parent);
  siblings.splice(siblings.indexOf(node), 1);
  ownParent.delete(node);
}

/** Replaces a method, getter or setter. The replacement receives the node, the original, and the arguments. */
function wrap({ prototype }, name, part, replacement) {
  const descriptor = Object.getOwnPropertyDescriptor(prototype, name);
  const original = descriptor[part];
  descriptor[part] = function (...values) {
    return replacement(this, () => original.apply(this, values), ...values);
  };
  Object.defineProperty(prototype, name, descriptor);
}

wrap(Node, "insertBefore", "value", (parent, original, node, next) => {
  // Leptos fills only elements that start out empty, and creates no <font>. Any other call comes from a
  // script that shares our prototypes, which may be the translator itself.
  const isOwnParent = ownChildren.has(parent) || !parent.hasChildNodes();
  const isOwnAnchor = !next || ownParent.get(next) === parent;
  if (!isOwnParent || !isOwnAnchor || node.nodeName === "FONT") return original();

  if (!ownChildren.has(parent)) ownChildren.set(parent, []);
  release(node);
  restore(parent);
  original();
  const children = ownChildren.get(parent);
  children.splice(next ? children.indexOf(next) : children.length, 0, node);
  ownParent.set(node, parent);
  ownText.set(node, node.nodeValue);
  return node;
});

for (const type of [Element, CharacterData])
  wrap(type, "remove", "value", (node, original) => {
    release(node);
    original();
  });

wrap(Node, "nodeValue", "set", (node, original) => {
  if (ownParent.has(node)) restore(ownParent.get(node));
  original();
  ownText.set(node, node.nodeValue);
});

// Leptos empties an element in this way.
wrap(Node, "textContent", "set", (parent, original) => {
  for (const node of ownChildren.get(parent) ?? []) ownParent.delete(node);
  ownChildren.delete(parent);
  original();
});

// Leptos asks a node for its parent in order to insert another before it.
wrap(Node, "parentNode", "get", (node, original) => ownParent.get(node) ?? original());

// SPDX-License-Identifier: Apache-2.0
// Decides which node of the page stands for which node of a fresh drawing. Cards, rows and buttons come and go,
// so the position alone would turn the button that a person is about to use into another button.

const TITLES = 'h1, h2, th, .name';

/** A link or button is named by its label, and any other element by the first title in it. @param {Node} node */
function nameOf(node) {
    if (!(node instanceof Element)) {
        return undefined;
    }
    const title = node.matches('a, button') ? node : node.querySelector(TITLES);
    return title ? `${node.nodeName} ${title.getAttribute('aria-label') ?? title.textContent}` : undefined;
}

/** A button with a label, such as "Edit NAME", has no kind: it never becomes another button. @param {Node} node */
const kindOf = (node) => (node instanceof HTMLButtonElement && node.hasAttribute('aria-label') ? undefined : node.nodeName);

/**
 * Returns a function that hands out each of `nodes` once, in their order, for a node with the same key.
 * @param {Node[]} nodes @param {(node: Node) => string | undefined} keyOf
 */
function takerOf(nodes, keyOf) {
    /** @type {Map<string | undefined, Node[]>} */
    const groups = new Map();
    for (const node of nodes) {
        const key = keyOf(node);
        const group = groups.get(key) ?? [];
        group.push(node);
        groups.set(key, group);
    }
    groups.delete(undefined);
    return (/** @type {Node} */ node) => groups.get(keyOf(node))?.shift();
}

/**
 * For each fresh node, returns the old node of the same name, or else a spare node of the same kind, or else undefined.
 * @param {Node[]} old @param {Node[]} fresh
 */
export function matchNodes(old, fresh) {
    const namesakes = fresh.map(takerOf(old, nameOf));
    const taken = new Set(namesakes);
    const takeSpare = takerOf(old.filter((node) => !taken.has(node)), kindOf);
    return fresh.map((node, i) => namesakes[i] ?? takeSpare(node));
}

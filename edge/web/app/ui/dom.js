// SPDX-License-Identifier: Apache-2.0
// Makes elements, and brings a page up to date without moving focus, selection or scroll position.
// A string is always text here. Nothing in the dashboard parses HTML.
import { matchNodes } from './match-nodes.js';

const SVG_TAGS = new Set(['svg', 'path']);
const EVENTS = ['onclick', 'onchange', 'oninput', 'onsubmit'];

/**
 * h('a.button', { href }, 'text', child, [more]): a tag with classes, optional attributes, children.
 * Attributes and children that are false, null or undefined are left out.
 */
export function h(selector, ...children) {
    const [tag, ...classes] = selector.split('.');
    const element = SVG_TAGS.has(tag)
        ? document.createElementNS('http://www.w3.org/2000/svg', tag)
        : document.createElement(tag);
    const attributes = children[0]?.constructor === Object ? children.shift() : {};
    for (const [name, value] of Object.entries(attributes)) {
        if (isGiven(value)) {
            setAttribute(element, name, value);
        }
    }
    element.classList.add(...classes.filter(Boolean));
    element.append(...children.flat(Infinity).filter(isGiven));
    return element;
}

const isGiven = (value) => value !== false && value !== null && value !== undefined;

function setAttribute(element, name, value) {
    if (EVENTS.includes(name) || name === 'style') {
        element[name] = value; // the CSP forbids these as attributes
    } else {
        element.setAttribute(name, value === true ? '' : value);
    }
}

/** Makes `children` the content of `parent`. Nodes that are there already are changed in place. */
export function update(parent, children) {
    updateChildren(parent, h('div', children));
}

function updateChildren(old, fresh) {
    const have = [...old.childNodes];
    const want = [...fresh.childNodes];
    const matches = matchNodes(have, want);
    const kept = new Set(matches);
    have.filter((node) => !kept.has(node)).forEach((node) => node.remove());
    matches.forEach((node, i) => node && updateNode(node, want[i]));
    arrange(old, want.map((node, i) => matches[i] ?? node));
}

/** Puts the children in this order. A node that moves loses the focus, so the others move around the focused node. */
function arrange(parent, children) {
    let next = parent.firstChild;
    for (const node of children) {
        if (node === next || node.contains(document.activeElement)) {
            next = node.nextSibling;
        } else {
            parent.insertBefore(node, next);
        }
    }
}

function updateNode(old, fresh) {
    if (old instanceof Element) {
        updateElement(old, fresh);
    } else if (old.data !== fresh.data) {
        old.data = fresh.data;
    }
}

function updateElement(old, fresh) {
    const { value } = fresh;
    for (const name of old.getAttributeNames()) {
        if (!fresh.hasAttribute(name) && name !== 'open') { // the reader opens <details>
            old.removeAttribute(name);
        }
    }
    for (const attribute of fresh.attributes) {
        if (old.getAttribute(attribute.name) !== attribute.value) {
            setAttribute(old, attribute.name, attribute.value);
        }
    }
    EVENTS.forEach((name) => { old[name] = fresh[name]; });
    updateChildren(old, fresh);
    if (old.matches('input, select') && old !== document.activeElement) {
        old.value = value;
    }
}

// Shapes: SVG elements as plain values, and `patch`, which makes the document match them.
// Text is always set as text, so a key or a value of the user can never become markup.

import { fitLines } from "./typesetting.js";

const SVG = "http://www.w3.org/2000/svg";

/**
 * @param {string} tag
 * @param {Shape["attributes"]} attributes `key` identifies the element from one picture to the next.
 * @param {(Shape | false | undefined)[] | string} children
 * @returns {Shape}
 */
export function shape(tag, attributes, children = []) {
  if (typeof children === "string") return { tag, attributes, children };
  const made = { tag, attributes, children: children.filter((one) => !!one) };
  return attributes.role === "button" ? withTextInName(made) : made;
}

/** A button's name must include its visible text, because that is what a user of voice control says.
 * @type {(button: Shape) => Shape} */
function withTextInName(button) {
  let visible = "";
  /** Texts run together in the document unless a space separates them. @type {(one: Shape) => Shape[]} */
  const spaced = (one) => {
    if (typeof one.children !== "string") return [{ ...one, children: one.children.flatMap(spaced) }];
    if (one.tag !== "text") return [one];
    visible += ` ${one.children}`;
    return [one, shape("g", {}, " ")];
  };
  const [made] = spaced(button);
  const label = button.attributes["aria-label"];
  const [named, shown] = [label, visible].map((words) => ` ${words} `.replace(/[^\p{L}\p{N}]+/gu, " "));
  if (!named.includes(shown)) made.attributes = { ...made.attributes, "aria-label": `${label}:${visible}` };
  return made;
}

/** Text, centered on a point. @type {(x: number, y: number, words: string, look?: string) => Shape} */
export const text = (x, y, words, look) => shape("text", { x, y, class: look }, words);

/** A rectangle, centered on the origin. @type {(width: number, height: number, rx: number, look?: string) => Shape} */
export const rectangle = (width, height, rx, look) =>
  shape("rect", { x: -width / 2, y: -height / 2, width, height, rx, class: look });

/** @type {(from: Point, to: Point, look?: string) => Shape} */
export const line = (from, to, look) =>
  shape("line", { x1: from.x, y1: from.y, x2: to.x, y2: to.y, class: look });

/** @type {(at: Point, size: number) => Shape} */
export const cross = ({ x, y }, size) =>
  shape("path", {
    class: "cross",
    d: `M${x - size},${y - size}l${2 * size},${2 * size}m0,${-2 * size}l${-2 * size},${2 * size}`,
  });

/** @type {(at: Point, scale?: number) => string} */
export const place = ({ x, y }, scale = 1) => `translate(${x.toFixed(1)} ${y.toFixed(1)}) scale(${scale})`;

/** Shapes whose coordinates are relative to a point.
 * @type {(at: Point, look: string, children: (Shape | false | undefined)[]) => Shape} */
export const group = (at, look, children) => shape("g", { class: look, transform: place(at) }, children);

/** The attributes that draw only a part of a circle, clockwise from the top. @param {number | string} part */
export const arc = (part) => ({ pathLength: 1, "stroke-dasharray": `${part} 1`, transform: "rotate(-90)" });

/** The attributes that make a shape a button, for a `FocusGroup`. @type {Moment["button"]} */
export function clickable(target, label) {
  return { role: "button", tabindex: -1, "aria-label": label, "data-target": target };
}

/** The width of one character at 13 px, with room for wide fonts. */
export const CHARACTER = 8;

/** One line of at most this width. @type {(words: string, width: number, look?: string) => string} */
export const fitted = (words, width, look = "code bold") => fitLines(words, look, width, 1)[0] ?? "";

/**
 * Update the children of an element. An element that keeps its key keeps its focus and its hover.
 * @param {Element} parent
 * @param {Shape[]} shapes
 */
export function patch(parent, shapes) {
  if (isSame(drawn.get(parent)?.shapes, shapes)) return;
  drawn.set(parent, { key: "", attributes: {}, ...drawn.get(parent), shapes });
  // An element with text is never reused for shapes, or the reverse: the old contents would stay.
  const keys = shapes.map((one, index) => `${one.tag} ${typeof one.children} ${one.attributes.key ?? index}`);
  /** @type {Map<string, Element>} */
  const kept = new Map();
  for (const child of [...parent.children]) {
    const key = drawn.get(child)?.key ?? "";
    if (keys.includes(key) && !kept.has(key)) kept.set(key, child);
    else child.remove();
  }
  shapes.forEach(({ tag, attributes, children }, index) => {
    const element = kept.get(keys[index]) ?? document.createElementNS(SVG, tag);
    kept.delete(keys[index]);
    const before = drawn.get(element)?.attributes ?? {};
    for (const name of Object.keys({ ...before, ...attributes })) {
      if (name === "key" || before[name] === attributes[name]) continue;
      if (attributes[name] === undefined) element.removeAttribute(name);
      else element.setAttribute(name, String(attributes[name]));
    }
    const shown = typeof children === "string" ? undefined : drawn.get(element)?.shapes;
    drawn.set(element, { key: keys[index], attributes, shapes: shown });
    if (typeof children !== "string") patch(element, children);
    else if (element.textContent !== children) element.textContent = children;
    if (parent.children[index] !== element) parent.insertBefore(element, parent.children[index] ?? null);
  });
}

/** Comparing values is much faster than visiting elements, and most shapes are the same as in the last frame.
 * @type {(old: Shape["children"] | undefined, shapes: Shape["children"]) => boolean} */
function isSame(old, shapes) {
  if (typeof old !== "object" || typeof shapes !== "object") return old === shapes;
  return (
    old.length === shapes.length &&
    shapes.every(({ tag, attributes, children }, index) => {
      const other = old[index];
      for (const name in attributes) if (attributes[name] !== other.attributes[name]) return false;
      for (const name in other.attributes) if (!(name in attributes)) return false;
      return tag === other.tag && isSame(other.children, children);
    })
  );
}

/** @type {WeakMap<Element, {key: string, attributes: Shape["attributes"], shapes?: Shape[]}>} */
const drawn = new WeakMap();

/**
 * An HTML element.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, unknown>} properties
 * @param {(Node | string)[]} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function html(tag, properties = {}, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

/** @type {(className: string, ...children: (Node | string)[]) => HTMLDivElement} */
export const div = (className, ...children) => html("div", { className }, ...children);

/** @type {(className: string, ...children: (Node | string)[]) => HTMLSpanElement} */
export const span = (className, ...children) => html("span", { className }, ...children);

/** @type {(label: string, onclick: () => void, className?: string) => HTMLButtonElement} */
export const button = (label, onclick, className = "") =>
  html("button", { type: "button", className, onclick }, label);

/** Text in which backticks mark code. @type {(words: string) => (string | HTMLElement)[]} */
export const withCode = (words) =>
  words.split("`").map((part, index) => (index % 2 ? html("code", {}, part) : part));

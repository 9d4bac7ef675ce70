// The keyboard focus: a group of elements takes one press of Tab, and ↑ and ↓ move within it.

import { consume, isShortcut, suppressShortcuts } from "./keys.js";

/** ← and → step through the run. @type {Record<string, number>} */
const STEPS = { ArrowDown: 1, ArrowUp: -1 };

/** Like `document.activeElement`, but also within a shadow root, where marimo puts a widget.
 * @param {Element} element */
export const activeElementNear = (element) =>
  /** @type {Document} */ (element.getRootNode()).activeElement ?? null;

/** @param {Element} element */
export const containsFocus = (element) => element.contains(activeElementNear(element));

export class FocusGroup {
  #parent;
  #selector;

  /** @param {HTMLElement} parent @param {string} selector Matches the group's items. */
  constructor(parent, selector) {
    this.#parent = parent;
    this.#selector = selector;
    parent.addEventListener("focusin", () => this.update());
    parent.addEventListener("keydown", (event) => this.#move(event));
    suppressShortcuts(parent, ({ key }) => key in STEPS);
  }

  /** Choose the item at which Tab stops. Call this when the items have changed. */
  update() {
    const items = this.#items();
    const preferred = items.find((item) => item.matches(".member, [data-anchor]"));
    const stop = items.find(containsFocus) ?? preferred ?? items[0];
    for (const item of items) {
      const tabIndex = item === stop ? "0" : "-1";
      if (item.getAttribute("tabindex") !== tabIndex) item.setAttribute("tabindex", tabIndex);
    }
  }

  #items() {
    return /** @type {(HTMLElement | SVGElement)[]} */ ([...this.#parent.querySelectorAll(this.#selector)]);
  }

  /** @param {KeyboardEvent} event */
  #move(event) {
    const step = STEPS[event.key];
    const items = this.#items();
    const current = items.findIndex(containsFocus);
    if (!step || isShortcut(event) || current < 0) return;
    items.at((current + step) % items.length)?.focus();
    consume(event);
  }
}

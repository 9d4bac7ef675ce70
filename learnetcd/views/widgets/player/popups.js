// Popups: menus and questions. A menu lies over the picture, and the others open below the stage.

import { activeElementNear, containsFocus } from "./focus.js";
import { clamp } from "./geometry.js";
import { consume, isShortcut } from "./keys.js";
import { button, div, html, withCode } from "./shapes.js";

/** @type {(question: NonNullable<Script["question"]>, choose: (option: number) => void) => HTMLElement[]} */
export const prediction = ({ text, options, verdict }, choose) => [
  html("strong", {}, text),
  ...(verdict
    ? [html("p", {}, verdict)]
    : options.map((option, index) => button(option, () => choose(index)))),
];

/** A button for each answer. @type {(options: string[], choose: (index: number) => void) => HTMLElement[]} */
export const answers = (options, choose) =>
  options.map((text, index) => {
    const letter = html("b", {}, `${String.fromCharCode(65 + index)} `);
    return html("button", { type: "button", onclick: () => choose(index) }, letter, ...withCode(text));
  });

/** A learner's decision beside the reference's. @type {(difference: Contrast) => HTMLElement} */
export const contrast = ({ moment, yours, reference }) =>
  div(
    "contrast",
    html("p", {}, moment),
    html("p", { className: "yours" }, html("strong", {}, "✕ Yours "), yours),
    html("p", { className: "ours" }, html("strong", {}, "✓ Ours "), reference),
  );

export class Popup {
  element = html("div", { hidden: true, role: "dialog", tabIndex: -1 });
  /** @type {Element | null} */
  #opener = null;
  #onToggle;

  /** @param {() => void} [onToggle] Called when a menu has opened or closed. */
  constructor(onToggle) {
    this.#onToggle = onToggle;
    this.element.onkeydown = (event) => {
      const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      if (!step || isShortcut(event)) return;
      const items = [...this.element.querySelectorAll("button")];
      const current = items.findIndex(containsFocus);
      items.at((current + step) % items.length)?.focus();
      consume(event);
    };
  }

  get isOpen() {
    return !this.element.hidden;
  }

  get isMenu() {
    return this.isOpen && this.element.matches(".menu");
  }

  /**
   * @param {string} label
   * @param {HTMLElement[]} content
   * @param {Element} [beside] With it the popup is a menu next to this element; without it, a note.
   */
  open(label, content, beside) {
    const { element } = this;
    if (!containsFocus(element)) this.#opener = beside ?? activeElementNear(element);
    const closer = button("✕", () => this.close(), "close");
    closer.ariaLabel = "Close";
    element.replaceChildren(...content, ...(beside ? [] : [closer]));
    Object.assign(element, {
      hidden: false,
      ariaLabel: label,
      className: beside ? "popup menu" : "popup note",
    });
    element.removeAttribute("style");
    const stage = /** @type {HTMLElement} */ (element.closest(".le-stage"));
    const parent = beside ? stage.querySelector(".scene") : stage;
    if (element.parentElement !== parent) parent?.append(element);
    stage.style.removeProperty("--note-height");
    stage.style.setProperty("--note-height", `${element.offsetHeight}px`);
    if (beside && element.parentElement) {
      const [area, thing] = [element.parentElement, beside].map((one) => one.getBoundingClientRect());
      const left = thing.left + thing.width / 2 + Math.min(thing.width, thing.height, 120) / 2 - area.left;
      const top = thing.top + thing.height / 2 - element.offsetHeight / 2 - area.top;
      element.style.left = `${clamp(left, 4, area.width - element.offsetWidth - 4)}px`;
      element.style.top = `${clamp(top, 4, area.height - element.offsetHeight - 4)}px`;
    }
    if (beside) this.#onToggle?.();
    if (!containsFocus(stage)) return;
    if (!beside) element.scrollIntoView({ block: "nearest" });
    ((beside && element.querySelector("button")) || element).focus({ preventScroll: true });
  }

  close() {
    const hadFocus = containsFocus(this.element);
    const wasMenu = this.isMenu;
    this.element.hidden = true;
    if (wasMenu) this.#onToggle?.();
    if (!hadFocus) return;
    // A message that was dropped is gone, and the keyboard must stay on the stage.
    const isLasting = this.#opener?.isConnected && !this.#opener.matches(".message");
    const next = isLasting ? this.#opener : this.element.closest(".le-stage");
    /** @type {HTMLElement | null} */ (next)?.focus({ preventScroll: true });
  }
}

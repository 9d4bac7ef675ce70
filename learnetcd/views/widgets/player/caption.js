// The caption: its nouns look like their objects, and pointing at either highlights the other.
// A screen reader finds nothing in it but text.

import { containsFocus, FocusGroup } from "./focus.js";
import { html } from "./shapes.js";

/** How far a noun's background may reach beyond its line. */
const OVERHANG = 6;

export class Caption {
  element = html("p", { role: "status" });
  /** Each noun, with the elements of the picture that it names. @type {Map<Element, string[]>} */
  #nouns = new Map();
  #shown = "";
  #focusGroup = new FocusGroup(this.element, ".noun");

  /** @param {Beat} beat */
  show({ caption, sentence = [caption] }) {
    const key = JSON.stringify(sentence);
    if (key === this.#shown) return this.fit(); // a screen reader would read it again
    this.#shown = key;
    if (containsFocus(this.element))
      /** @type {HTMLElement} */ (this.element.closest(".le-stage")).focus({ preventScroll: true });
    this.#nouns.clear();
    const parts = sentence.map((part) => {
      if (typeof part === "string") return part;
      const noun = html("span", { className: `noun is-${part.look}` }, part.text);
      this.#nouns.set(noun, part.elements);
      return noun;
    });
    this.element.replaceChildren(...parts);
    this.#focusGroup.update();
    this.fit();
  }

  /** The caption's row has a fixed height, so a long caption gets smaller type and a further line. */
  fit() {
    const { element } = this;
    element.removeAttribute("data-long");
    element.toggleAttribute("data-long", element.scrollHeight > element.clientHeight + OVERHANG);
  }

  /** Highlight the nouns for what the reader points at, and return the elements to highlight with them.
   * @param {Element} [target] */
  pointAt(target) {
    const id = target?.closest("[data-element]")?.getAttribute("data-element") ?? "";
    const pointed = [];
    for (const [noun, elements] of this.#nouns) {
      if (noun.toggleAttribute("data-pointed", noun === target || elements.includes(id)))
        pointed.push(...(id ? [id] : elements));
    }
    return pointed;
  }
}

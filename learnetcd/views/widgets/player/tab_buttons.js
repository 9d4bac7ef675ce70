// The buttons beside the caption, each of which opens a tab of the pane.

import { carriesCode } from "./pane.js";
import { div, html } from "./shapes.js";

export class TabButtons {
  #open;
  #why = this.#button("Why?", "why");
  #code = this.#button("Code", "code");
  #details = this.#button("Details", "diagram");
  element = div("offers", this.#why, this.#code, this.#details);

  /** @param {(name: string, isClick: boolean) => void} open */
  constructor(open) {
    this.#open = open;
  }

  /** @param {Script} script @param {Beat} [beat] */
  show(script, beat) {
    const { interactive, is_guided, is_recorded } = script;
    this.#why.hidden = !(beat?.why || (interactive && !is_recorded)) || Boolean(is_guided);
    this.#code.hidden = !(interactive || carriesCode(script)) || Boolean(is_guided);
    this.#details.hidden = !interactive;
  }

  /** The tab that `?` opens next; empty if it closes the pane. @param {string} name */
  after(name) {
    if (name === "why") return this.#code.hidden ? "" : "code";
    return name === "code" ? "" : "why";
  }

  /** @param {string} label @param {string} name */
  #button(label, name) {
    /** @param {MouseEvent} event */
    const onclick = ({ detail }) => this.#open(name, Boolean(detail));
    return html("button", { type: "button", className: `plain to-${name}`, onclick }, label);
  }
}

// The picker: a field with a list of choices, for the actions and for each key that needs text (`../controls/picker.py`).

import { containsFocus } from "./focus.js";
import { allowOnlySave, consume, isSave, isShortcut } from "./keys.js";
import { button, div, html, span } from "./shapes.js";

/** The keys whose picker begins with the controls of `what_if.js`. `picker.css` gives each its part. */
const WHAT_IF_KEYS = ["/", "C", "0"];

export class Picker {
  /** The key that opened it; empty while it is closed. */
  #key = "";
  /** The text for which the choices are listed. */
  #listed = "";
  #index = 0;
  #hasChosen = false;
  #host;
  #id = `le-picker-${Math.random().toString(36).slice(2)}`;
  #title = html("label", { htmlFor: `${this.#id}-field` });
  #field = html("input", {
    id: `${this.#id}-field`,
    role: "combobox",
    autocomplete: "off",
    autocapitalize: "off",
    spellcheck: false,
  });
  #submit = button("OK", () => this.#choose(this.#field.value, 0));
  #list = html("div", { id: this.#id, role: "listbox", ariaLabel: "Choices", tabIndex: -1 });
  #whatIf = html("section");
  #nothing = html("p", {}, "Nothing matches.");
  element = html(
    "div",
    { className: "le-picker", role: "dialog", hidden: true },
    div(
      "",
      this.#title,
      html("button", { className: "plain", ariaLabel: "Close", onclick: () => this.close() }, "✕"),
    ),
    div("", this.#field, this.#submit),
    this.#whatIf,
    this.#list,
    this.#nothing,
  );

  /** @param {{send: (command: Command) => void, leave: () => void, onClose: () => void, whatIf: () => HTMLElement}} host */
  constructor(host) {
    this.#host = host;
    this.#field.setAttribute("aria-controls", this.#id);
    this.#field.oninput = () => this.#search();
    this.element.onkeydown = (event) => this.#onKey(event);
    allowOnlySave(this.element);
  }

  /** @param {string} key */
  open(key) {
    this.#reveal(key);
    this.#draw({ key, typed: "", title: "…", choices: [], takes_text: true });
    this.#search();
  }

  /** Take Python's response. A choice may lead to another picker. @param {PickerState | null} state */
  show(state) {
    if (!state) return this.close();
    if (this.#hasChosen) this.#reveal(state.key, state.typed);
    if (state.key === this.#key) this.#draw(state);
  }

  get isOpen() {
    return !this.element.hidden;
  }

  close() {
    const wasOpen = this.isOpen;
    if (containsFocus(this.element)) this.#host.leave();
    this.element.hidden = true;
    this.#hasChosen = false;
    this.#key = "";
    if (wasOpen) this.#host.onClose();
  }

  /** @param {string} key */
  #reveal(key, typed = "") {
    this.#key = this.element.dataset.key = key;
    this.#hasChosen = false;
    this.#index = 0;
    this.#field.value = typed;
    this.#whatIf.replaceChildren(WHAT_IF_KEYS.includes(key) ? this.#host.whatIf() : "");
    this.element.hidden = false;
    this.#field.focus();
  }

  #search() {
    this.#index = 0;
    this.#host.send({ do: "search", target: this.#key, words: this.#field.value });
  }

  /** @param {string} words @param {number} index */
  #choose(words, index) {
    const target = this.#key;
    this.close();
    this.#hasChosen = true;
    this.#host.send({ do: "choose", target, words, index });
  }

  /** @param {PickerState} state */
  #draw({ title, typed, choices, takes_text }) {
    this.#listed = typed;
    this.#whatIf.hidden = Boolean(typed);
    this.#title.textContent = this.element.ariaLabel = title;
    this.#field.placeholder = takes_text ? "" : "Type to search";
    this.#field.ariaExpanded = String(choices.length > 0);
    this.#submit.hidden = !takes_text;
    this.#list.hidden = !choices.length;
    this.#nothing.hidden = takes_text || choices.length > 0;
    const rows = choices.flatMap(({ text, note, group }, index) => {
      const onclick = () => this.#choose(typed, index);
      const option = html(
        "div",
        { id: `${this.#id}-${index}`, role: "option", onclick },
        span("", text),
        " ",
        html("small", {}, note),
      );
      const startsGroup = group && group !== choices[index - 1]?.group;
      return startsGroup ? [html("p", { ariaHidden: "true" }, group), option] : [option];
    });
    this.#list.replaceChildren(...rows);
    this.#highlight(this.#index);
  }

  /** @param {number} index */
  #highlight(index) {
    const options = /** @type {HTMLElement[]} */ ([...this.#list.querySelectorAll("[role=option]")]);
    this.#field.removeAttribute("aria-activedescendant");
    if (!options.length) return;
    this.#index = (index + options.length) % options.length;
    const current = options[this.#index];
    for (const option of options) option.ariaSelected = String(option === current);
    this.#field.setAttribute("aria-activedescendant", current.id);
    this.#list.scrollTop = current.offsetTop - this.#list.clientHeight / 2;
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    if (isSave(event)) return;
    event.stopPropagation();
    if (isShortcut(event)) return;
    const { value } = this.#field;
    if (event.key === "Escape") this.close();
    else if (event.target instanceof HTMLSelectElement) return;
    else if (event.key === "ArrowDown") this.#highlight(this.#index + 1);
    else if (event.key === "ArrowUp") this.#highlight(this.#index - 1);
    else if (event.key === "Enter" && event.target === this.#field)
      this.#choose(value, value === this.#listed ? this.#index : 0);
    else return;
    consume(event);
  }
}

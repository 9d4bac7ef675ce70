// The text box that `vi`, `vim` and `nano` open at the prompt. Python turns a saved text into a `sed` command.

import { consume, isComposing } from "./keys.js";
import { button, div, html, span } from "./shapes.js";

export class FileEditor {
  /** The step at which the latest file was opened. It stays closed after Save or Cancel. */
  #step = -1;
  #name = span("file-path");
  #text = html("textarea", { autocapitalize: "off", autocomplete: "off", spellcheck: false, wrap: "off" });
  element = html("div", { className: "file-editor", hidden: true });

  /** @param {{send: (command: Command) => void, leave: () => void}} prompt */
  constructor({ send, leave }) {
    const close = () => {
      this.element.hidden = true;
      leave();
    };
    const save = () => {
      close();
      send({ do: "save", words: this.#text.value });
    };
    const bar = div("file-bar", this.#name, button("Cancel", close), button("Save", save, "run ready"));
    this.element.append(bar, this.#text);
    this.#text.setAttribute("autocorrect", "off");
    this.element.onclick = (event) => event.stopPropagation();
    this.element.onkeydown = (event) => {
      if (isComposing(event)) return;
      if (!(event.ctrlKey || event.metaKey) || !["s", "o"].includes(event.key)) return;
      consume(event);
      save();
    };
  }

  /** @param {PromptState["open_file"]} file */
  show(file) {
    const step = file?.step ?? -1;
    if (step === this.#step) return;
    this.#step = step;
    this.element.hidden = !file;
    if (!file) return;
    this.#name.textContent = `nano ${file.path}`;
    this.#text.ariaLabel = file.path;
    this.#text.value = file.text;
    this.#text.setSelectionRange(0, 0);
    this.#text.focus({ preventScroll: true });
    this.#text.scrollTo(0, 0);
    this.element.scrollIntoView({ block: "nearest" });
  }
}

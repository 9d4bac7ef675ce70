// The goals above the picture. Python decides which of them have been reached.

import { html, withCode } from "./shapes.js";

export class Goals {
  #list = html("ul");
  #note = html("p", { className: "remark" });
  #why = html("p", { className: "why" });
  #label = html("strong");
  element = html(
    "div",
    { className: "goals", hidden: true, ariaLive: "polite" },
    this.#label,
    this.#list,
    this.#note,
    this.#why,
  );
  #shown = "";

  /** @param {Goal[]} goals @param {string} [label] */
  show(goals, label) {
    this.#note.style.visibility = this.#why.style.visibility = "";
    const shown = JSON.stringify(goals);
    if (shown === this.#shown) return;
    this.#shown = shown;
    const note = goals.map((goal) => goal.note ?? "").join("");
    const isDone = goals.every((goal) => goal.is_reached);
    this.element.hidden = !goals.length;
    this.element.classList.toggle("done", isDone);
    this.#label.textContent = label ?? (isDone ? "Done" : note ? "Goal" : "Try it");
    this.#note.replaceChildren(...withCode(note));
    this.#note.title = this.#note.textContent ?? "";
    this.#why.replaceChildren(...goals.flatMap(({ why }) => (why ? withCode(`Not yet: ${why}`) : [])));
    // An item keeps its element, so that only a new tick is animated.
    while (this.#list.children.length > goals.length) this.#list.lastChild?.remove();
    for (const [index, { text, is_reached }] of goals.entries()) {
      const item = this.#list.children[index] ?? this.#list.appendChild(html("li"));
      if (item.textContent !== text) item.textContent = text;
      item.classList.toggle("reached", is_reached);
    }
  }

  /** The picture is on its way to these goals, so the remarks on earlier ones may be false. @param {Goal[]} goals */
  expect(goals) {
    if (JSON.stringify(goals) !== this.#shown)
      this.#note.style.visibility = this.#why.style.visibility = "hidden";
  }
}

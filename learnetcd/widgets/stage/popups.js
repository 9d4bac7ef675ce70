// Popups: menus and questions. A menu lies over the picture, and the others open below the stage.

import { activeElementNear, containsFocus } from "./focus.js";
import { clamp } from "./geometry.js";
import { consume, isShortcut } from "./keys.js";
import { find, nameOf } from "./schedule.js";
import { button, div, html, withCode } from "./shapes.js";

/**
 * The menu of a member, a link or a message; nothing for a thing that can only be asked about.
 * @param {string} target `member 2`, `link 1 3` or `message 1-2-7-0`.
 * @param {Frame} frame
 * @param {(command: Command) => void} send
 * @returns {HTMLElement[]}
 */
export function menu(target, frame, send) {
  const [kind, first, second] = target.split(" ");
  /** @type {(label: string, action: string) => HTMLElement} */
  const item = (label, action) => button(label, () => send({ do: action, target }));
  const member = kind === "member" && find(frame, Number(first));
  if (member) {
    if (member.membership === "not started") return [html("code", {}, `${member.name} has never run.`)];
    const why = item(`Why is it ${member.up ? `a ${member.role}` : "down"}?`, "why");
    if (!member.up) return [item(`Restart ${member.name}`, "restart"), why];
    const field = html("input", { value: "x=1", ariaLabel: "Key and value", spellcheck: false });
    const write = () => send({ do: "put", target, words: field.value });
    /** @type {(label: string, mode: string) => HTMLElement} */
    const read = (label, mode) =>
      button(label, () =>
        send({ do: "get", target, words: `${field.value.split("=")[0].trim() || "x"} ${mode}` }),
      );
    field.onkeydown = (event) => event.key === "Enter" && !isShortcut(event) && write();
    return [
      item(`Crash ${member.name}`, "crash"),
      ...(member.timer == null ? [] : [item("Time out now", "time_out")]),
      div("write", button("Write", write), field),
      div("write", read("Read", "linearizable"), read("Read locally", "serializable")),
      why,
    ];
  }
  const link = kind === "link" && frame.links.find(({ a, b }) => a === Number(first) && b === Number(second));
  if (link) {
    const verb = link.a_to_b && link.b_to_a ? "Cut" : "Heal";
    const isPartitioned = frame.links.some((one) => one !== link && !(one.a_to_b && one.b_to_a));
    return [
      item(`${verb} the link ${nameOf(frame, link.a)}–${nameOf(frame, link.b)}`, "toggle"),
      ...(isPartitioned ? [item("Heal all links", "heal")] : []),
    ];
  }
  const message = kind === "message" && frame.messages.find((one) => one.id === first);
  if (message) {
    const content = html("code", {}, message.detail);
    return [
      content,
      item("Drop it", "drop"),
      item(message.held ? "Release it" : "Delay it", "hold"),
      item("Deliver it now", "deliver"),
    ];
  }
  return [];
}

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

  constructor() {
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
    if (!containsFocus(stage)) return;
    if (!beside) element.scrollIntoView({ block: "nearest" });
    ((beside && element.querySelector("button")) || element).focus({ preventScroll: true });
  }

  close() {
    const hadFocus = containsFocus(this.element);
    this.element.hidden = true;
    if (!hadFocus) return;
    // A message that was dropped is gone, and the keyboard must stay on the stage.
    const isLasting = this.#opener?.isConnected && !this.#opener.matches(".message");
    const next = isLasting ? this.#opener : this.element.closest(".le-stage");
    /** @type {HTMLElement | null} */ (next)?.focus({ preventScroll: true });
  }
}

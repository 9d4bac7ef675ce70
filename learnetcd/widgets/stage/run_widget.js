// The widget for a run that lists its own actions (`run_stage.py`), and shows what its hooks print.

import { initialize } from "./kernel.js";
import { isShortcut } from "./keys.js";
import { button, div, html } from "./shapes.js";
import widget from "./widget.js";

/** @typedef {{id: string, verb: string, text: string, member: number, message: string, question: string,
 *   default: string}} Offer */

const PATIENCE_MS = 8000;

/** Whether an action belongs in the menu of `member 2`, `link 1 3` or `message 1-2-7-0`.
 * @param {Offer} offer @param {string} target */
function isAbout({ verb, member, message }, target) {
  const [kind, ...names] = target.split(" ");
  if (kind === "message") return message === names[0];
  if (verb === "heal") return true;
  return names.includes(String(member)) && (kind === "member" || verb === "partition");
}

/** A button, with a field if the action asks a question. @param {Offer} offer @param {(command: Command) => void} send */
function menuItem({ id, text, question, default: value }, send) {
  const field = html("input", { value, ariaLabel: question, spellcheck: false, style: "width: 5em" });
  const act = () => send({ do: "act", target: id, words: field.value });
  if (!question) return button(text, act);
  field.onkeydown = (event) => event.key === "Enter" && !isShortcut(event) && act();
  return div("write", button(text, act), field);
}

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  /** @type {typeof import("./menus.js").menu} */
  const menu = (target, { frame, send }) => {
    /** @type {Offer[]} */
    const offers = model.get("shown").actions.filter((/** @type {Offer} */ one) => isAbout(one, target));
    const message = frame.messages.find(({ id }) => target === `message ${id}`);
    const content = message ? [html("code", {}, message.detail)] : [];
    return [...content, ...offers.map((offer) => menuItem(offer, send))];
  };
  const close = widget.render({ model, el, menu, patienceMs: PATIENCE_MS });
  const printed = el.appendChild(html("pre", { className: "le-printed" }));
  const show = () => printed.replaceChildren(model.get("shown").printed ?? "");
  model.on("change:shown", show);
  return () => {
    model.off("change:shown", show);
    close();
  };
}

export default { initialize, render };

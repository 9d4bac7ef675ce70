// The widget for a run that lists its own actions (`run_stage.py`): the stage, and each member's details.

import { initialize } from "./kernel.js";
import { isShortcut } from "./keys.js";
import { button, div, html } from "./shapes.js";
import { Stage } from "./stage.js";
import { followTheme } from "./theme.js";

/** @typedef {{id: string, verb: string, text: string, member: number, message: string, question: string,
 *   default: string}} Offer */

const PATIENCE_MS = 8000;
const SILENT = "Python is not responding. It may be busy; if the kernel was restarted, run this cell again.";
const TOPICS = { tasks: "Tasks", disk: "Disk", store: "Store" };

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

/** The tabs below the stage. */
class Details {
  #topic = "tasks";
  /** @type {Record<string, string[][]>} */
  #lines = {};
  #tabs = Object.entries(TOPICS).map(([topic, label]) =>
    Object.assign(
      button(label, () => this.show(this.#lines, topic), "plain"),
      { value: topic },
    ),
  );
  #columns = div("columns");
  /** What the hooks or the members printed during the last click. */
  printed = html("pre", { ariaLabel: "Printed" });
  element = div("le-stage details", div("tabs", ...this.#tabs), this.#columns, this.printed);

  /** @param {Record<string, string[][]>} lines For each topic, the lines of each member. */
  show(lines, topic = this.#topic) {
    [this.#lines, this.#topic] = [lines, topic];
    for (const tab of this.#tabs) tab.ariaPressed = String(tab.value === topic);
    const columns = lines[topic].map((texts, index) =>
      div("", html("b", {}, `S${index + 1}`), ...texts.map((text) => html("p", {}, text))),
    );
    this.#columns.replaceChildren(...columns);
  }
}

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  /** The id of the last command, until Python has responded to it. Earlier responses are out of date. */
  let awaited = "";
  let alarm = 0;
  const stage = new Stage({
    send: (command) => {
      clearTimeout(alarm);
      alarm = setTimeout(() => stage.notify(SILENT), PATIENCE_MS);
      awaited = Math.random().toString(36).slice(2);
      model.send({ stage: command, id: awaited });
    },
    menu: (target, frame, send) => {
      /** @type {Offer[]} */
      const offers = model.get("shown").actions.filter((/** @type {Offer} */ one) => isAbout(one, target));
      const message = frame.messages.find(({ id }) => target === `message ${id}`);
      const content = message ? [html("code", {}, message.detail)] : [];
      return [...content, ...offers.map((offer) => menuItem(offer, send))];
    },
  });
  const details = new Details();
  const stopFollowingTheme = followTheme(el);
  el.append(stage.element, details.element);

  const show = () => {
    const shown = model.get("shown");
    if (awaited && shown.responds_to && shown.responds_to !== awaited) return;
    clearTimeout(alarm);
    awaited = "";
    stage.show(shown.stage);
    details.show(shown.details);
    details.printed.textContent = shown.printed ?? "";
  };
  model.on("change:shown", show);
  show();
  return () => {
    model.off("change:shown", show);
    clearTimeout(alarm);
    stopFollowingTheme();
    stage.close();
  };
}

export default { initialize, render };

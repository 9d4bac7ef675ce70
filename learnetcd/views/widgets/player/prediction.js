// Predictions: the stage stands still and asks a question. The answer plays the run.
//
//     const predictions = new Predictions({ answer, open });
//     parent.append(predictions.element);
//     predictions.ask(question);
//
// Until the learner answers, the stage has only the first beat, so no key or control can reveal the rest.
// The verdict appears when the run has reached its end.

import { initialize } from "./kernel.js";
import { consume, isShortcut, keepCharacters } from "./keys.js";
import { answers } from "./popups.js";
import { button, div, html, withCode } from "./shapes.js";
import { Stage } from "./stage.js";
import { followTheme } from "./theme.js";

export class Predictions {
  /** @type {Question | undefined} */
  #question;
  /** The index of the learner's answer, until its verdict is shown. @type {number | undefined} */
  #pending;
  #host;
  /** Whether each answered question was answered correctly, by its number. */
  #results;
  #stage = new Stage({
    send: ({ do: action, target }) => action === "predict" && this.#pick(target),
    onRest: () => this.#revealAtEnd(),
  });
  #text = html("p", { className: "question" });
  #options = html("div", { className: "options", role: "group", ariaLabel: "Answers" });
  #verdict = html("p", { role: "alert" });
  #more = button("", () => this.#proceed());
  #feedback = div("feedback", this.#verdict, this.#more);
  #warning = html("p", { className: "unsaved", role: "alert", hidden: true });
  #earlier = html("p", { className: "earlier" });
  element = this.#stage.element;

  /** @param {{answer: (number: number, letter: string) => void, open: (number: number) => void}} host
   * @param {[number, boolean][]} results those of an earlier visit */
  constructor(host, results = []) {
    this.#host = host;
    this.#results = new Map(results);
    this.element.classList.add("predicts");
    this.element.prepend(this.#text);
    this.element.append(this.#options, this.#feedback, this.#earlier, this.#warning);
    this.element.addEventListener("keydown", (event) => {
      const chosen = "abcdefgh".indexOf(event.key.toLowerCase());
      if (isShortcut(event) || !this.#question?.options[chosen]) return;
      consume(event);
      if (!this.#options.hidden) this.#answer(chosen);
    });
  }

  /** Show a warning below the question, or remove it. @param {string} text */
  warn(text) {
    this.#warning.replaceChildren(...withCode(text));
    this.#warning.hidden = !text;
  }

  /** @param {Question} question */
  ask(question) {
    const { number, count, text, commands, options, script } = question;
    const [opening] = script.beats;
    [this.#question, this.#pending] = [question, undefined];
    if (!this.#nextUnsolved(question)) this.#results.clear(); // the learner starts over
    this.#text.replaceChildren(html("strong", {}, `${number} of ${count}`), ...withCode(text));
    const texts = options.map((option) => option.text);
    this.#options.replaceChildren(...answers(texts, (index) => this.#answer(index)));
    this.#verdict.textContent = "";
    this.#feedback.className = "feedback";
    this.#earlier.textContent = question.earlier ?? "";
    [this.#options.hidden, this.#more.hidden] = [false, true];
    this.#stage.pause();
    this.#stage.show({
      ...script,
      stops: script.stops.slice(0, 1),
      beats: [{ ...opening, caption: commands, sentence: [commands], subjects: [], why: "" }],
      choices: opening.after.members
        .filter(({ name }) => texts.includes(name))
        .map(({ id }) => `member ${id}`),
    });
  }

  close() {
    this.#stage.close();
  }

  /** A click on a member. @param {string | undefined} target */
  #pick(target) {
    const member = this.#stage.beat?.after.members.find(({ id }) => target === `member ${id}`);
    this.#answer(this.#question?.options.findIndex(({ text }) => text === member?.name) ?? -1);
  }

  /** @param {number} chosen */
  #answer(chosen) {
    const question = this.#question;
    if (!question?.options[chosen]) return;
    this.element.focus({ preventScroll: true });
    const letter = String.fromCharCode(65 + chosen);
    this.#pending = chosen;
    this.#feedback.className = "feedback";
    this.#verdict.replaceChildren(...withCode(`You chose ${letter}: ${question.options[chosen].text}`));
    this.#more.textContent = "Skip to the result";
    [this.#options.hidden, this.#more.hidden] = [true, false];
    this.#stage.show(question.script);
    this.#stage.autoplay();
    this.#host.answer(question.number, letter);
  }

  #revealAtEnd() {
    const [question, chosen] = [this.#question, this.#pending];
    if (!question || chosen === undefined || this.#stage.number < question.script.stops.length - 1) return;
    this.#pending = undefined;
    this.#feedback.className = `feedback ${chosen === question.right ? "right" : "wrong"}`;
    this.#verdict.replaceChildren(...withCode(question.options[chosen].feedback));
    this.#results.set(question.number, chosen === question.right);
    const next = this.#nextUnsolved(question);
    if (next) {
      this.#more.textContent = this.#results.has(next) ? `Retry question ${next}` : "Next question";
    } else {
      this.#more.textContent = "Start over";
      this.#earlier.textContent = "You have answered every question correctly.";
    }
  }

  /** The number of the next question that lacks a correct answer. The search wraps around.
   * @param {Question} question */
  #nextUnsolved({ number, count }) {
    const numbers = Array.from({ length: count }, (_, offset) => ((number + offset) % count) + 1);
    return numbers.find((next) => !this.#results.get(next));
  }

  #proceed() {
    const question = this.#question;
    this.element.focus({ preventScroll: true });
    if (!question) return;
    if (this.#pending === undefined) return this.#host.open(this.#nextUnsolved(question) ?? 1);
    this.#stage.pause();
    this.#stage.seek(question.script.stops.length - 1);
  }
}

/** The anywidget module: Python has one question at a time, and records the answers.
 * @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  const predictions = new Predictions(
    {
      answer: (number, letter) => model.send({ number, letter }),
      open: (number) => (number === model.get("question").number ? show() : model.send({ number })),
    },
    model.get("results"),
  );
  const show = () => predictions.ask(model.get("question"));
  keepCharacters(el);
  const stopFollowingTheme = followTheme(el);
  el.append(predictions.element);
  const warn = () => predictions.warn(model.get("warning"));
  model.on("change:question", show);
  model.on("change:warning", warn);
  show();
  return () => {
    model.off("change:question", show);
    model.off("change:warning", warn);
    stopFollowingTheme();
    predictions.close();
  };
}

export default { initialize, render };

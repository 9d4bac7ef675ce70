// A quiz in a notebook: a question with a button for each answer, in the style of a prediction.
// Python has the verdicts, and shows the run that refutes a wrong answer in a widget of its own.

import { initialize } from "./kernel.js";
import { isShortcut, keepCharacters } from "./keys.js";
import { answers } from "./popups.js";
import { div, html, withCode } from "./shapes.js";
import { followTheme } from "./theme.js";

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  /** @type {{text: string, state: string, options: string[]}} */
  const { text, state, options } = model.get("question");
  const letters = options.map((_, index) => String.fromCharCode(65 + index));
  const choices = answers(options, (index) => model.send({ letter: letters[index] }));
  const verdict = html("p", { role: "alert" });
  const feedback = div("feedback", verdict);
  const quiz = div(
    "le-stage quiz",
    html("p", { className: "question" }, html("strong", {}, "Quiz"), ...withCode(text)),
    html("pre", { hidden: !state }, state),
    html("div", { className: "options", role: "group", ariaLabel: "Answers" }, ...choices),
    feedback,
  );
  quiz.addEventListener("keydown", (event) => {
    if (isShortcut(event)) return;
    const letter = event.key.toUpperCase();
    if (event.key === " " || event.key === "Enter") event.stopPropagation(); // the browser clicks the button
    if (letter.length === 1 && letters.includes(letter)) model.send({ letter });
  });
  const show = () => {
    const { letter, text = "", tone = "" } = model.get("reply");
    for (const [index, choice] of choices.entries()) choice.ariaPressed = String(letters[index] === letter);
    feedback.className = `feedback ${tone}`;
    verdict.replaceChildren(...withCode(text));
  };
  model.on("change:reply", show);
  show();
  keepCharacters(el);
  const stopFollowingTheme = followTheme(el);
  el.append(quiz);
  return () => {
    model.off("change:reply", show);
    stopFollowingTheme();
  };
}

export default { initialize, render };

// What a lecturer does besides following the script: counting hands, trying an idea, and asking why.
// Both the projector page and the presenter page have it.

import { Stage } from "../../learnetcd/widgets/stage/stage.js";
import { element, press, send, shrinkToFit } from "./lecturer.js";

/** @typedef {import("./lecturer.js").Screen} Screen */

/** @type {Screen} */
let screen = { kind: "stage" };

/** @type {(label: string, onclick: () => void) => HTMLElement} */
const button = (label, onclick) => Object.assign(element("button", "", label), { type: "button", onclick });

/** @type {(label: string, ...children: HTMLElement[]) => HTMLDialogElement} */
function dialog(label, ...children) {
  const made = Object.assign(document.createElement("dialog"), { ariaLabel: label });
  const closer = Object.assign(
    button("✕", () => made.close()),
    { ariaLabel: "Close", className: "close" },
  );
  made.append(element("h3", "", label), ...children, closer);
  document.body.append(made);
  return made;
}

/** A form that sends a command and closes its dialog.
 * @type {(command: () => Command, ...children: HTMLElement[]) => HTMLFormElement} */
function form(command, ...children) {
  const made = document.createElement("form");
  made.append(...children);
  made.onsubmit = (event) => {
    event.preventDefault();
    made.closest("dialog")?.close();
    send(command());
  };
  return made;
}

// --- a show of hands ---

const counts = Object.assign(document.createElement("input"), { required: true, autocomplete: "off" });
const countsLabel = element("span", "");
const countsForm = form(
  () => ({ do: "counts", words: counts.value }),
  element("label", "", countsLabel, counts),
  element("button", "", "Record"),
);
const hands = dialog("Show of hands", countsForm);
hands.className = "hands";

export function countHands() {
  const options = screen.option_count ?? 0;
  if (!options) return;
  const letters = Array.from({ length: options }, (_, index) => String.fromCharCode(65 + index));
  counts.title = `${options} numbers, with spaces between them`;
  countsLabel.textContent = `Hands for ${letters.join(", ")}: ${counts.title}`;
  counts.pattern = ` *\\d{1,5}([ ,]+\\d{1,5}){${options - 1}} *`;
  counts.placeholder = screen.hands_example ?? "";
  counts.value = "";
  hands.showModal();
}

// --- what if ---

const members = element("fieldset", "");
const logs = Object.assign(document.createElement("textarea"), {
  rows: 5,
  maxLength: 2000,
  required: true,
  placeholder: "1 1 2\n1 1\n1 3",
});

/** The checked members and the others, such as `12` and `345`. */
function sides() {
  const boxes = [...members.querySelectorAll("input")];
  /** @param {boolean} isChecked */
  const side = (isChecked) => boxes.map((box) => (box.checked === isChecked ? box.value : "")).join("");
  return [side(true), side(false)];
}

const partition = Object.assign(document.createElement("button"), { textContent: "Partition" });
members.onchange = () => {
  partition.disabled = sides().includes("");
};

/** @type {(label: string, action: string, target?: string) => HTMLElement} */
const choice = (label, action, target) =>
  button(label, () => {
    whatIf.close();
    send({ do: action, target });
  });

const crashes = element("div", "");
const preVote = element("button", "");

const whatIf = dialog(
  "What if…?",
  crashes,
  form(() => ({ do: "cut", words: sides().join("|") }), members, partition, choice("Heal", "heal")),
  form(() => ({ do: "pre_vote", words: screen.pre_vote ? "off" : "on" }), preVote),
  element(
    "div",
    "",
    "In the picture:",
    choice("Who can win?", "outlook"),
    choice("Lose an entry", "show_loss"),
  ),
  form(
    () => ({ do: "logs", words: logs.value }),
    element("label", "", "Or start a new cluster, with a row of terms for each member", logs),
    element("button", "", "Start from these logs"),
  ),
);
whatIf.className = "what-if";

/** @type {(member: Member) => HTMLElement} */
const crashOrRestart = ({ id, name, up }) =>
  up
    ? choice(`Crash ${name}`, "crash", `member ${id}`)
    : choice(`Restart ${name}`, "restart", `member ${id}`);

export function askWhatIf() {
  const current = shownStage?.script?.beats.at(-1)?.after.members ?? [];
  crashes.replaceChildren(
    ...current.filter(({ membership }) => membership !== "not started").map(crashOrRestart),
  );
  const boxes = (screen.members ?? []).map((id) => {
    const box = Object.assign(document.createElement("input"), { type: "checkbox", value: String(id) });
    return element("label", "", box, ` S${id}`);
  });
  members.replaceChildren(element("legend", "", "Cut off these members"), ...boxes);
  partition.disabled = true;
  preVote.textContent = screen.pre_vote ? "Turn PreVote off" : "Turn PreVote on";
  whatIf.showModal();
}

addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.key === "PageDown" || event.key === "PageUp") {
    // A clicker has no other key with which to leave a dialog.
    if (hands.open && counts.value) countsForm.requestSubmit();
    else hands.close();
    whatIf.close();
  }
  if (hands.open || whatIf.open || event.target instanceof HTMLInputElement) return;
  if (/^\d$/.test(event.key)) countHands(); // the digit then goes into its field
  if (event.key === "w") askWhatIf();
});

// --- the picture ---

const notice = Object.assign(element("span", "notice"), { role: "status" });
const returnButton = button("Return to the lecture ⌫", () => press("return"));
const bar = element("div", "detour", notice, returnButton);
const explanation = Object.assign(element("aside", "explanation"), { hidden: true, ariaLabel: "Why?" });
returnButton.hidden = true;

/** @type {Stage | undefined} */
let shownStage;

/** Put the stage that the class sees into a box, and return the function that shows a script on it.
 * @type {(box: HTMLElement, onRest?: () => void) => {stage: Stage, show: (script: Script) => void}} */
export function clickableStage(box, onRest) {
  const stage = new Stage({ send, onRest });
  shownStage = stage;
  stage.element.classList.add("bare", "clickable");
  box.prepend(stage.element);
  box.append(explanation, bar);
  /** @param {Script} script */
  const show = (script) => {
    stage.element.querySelector(".popup")?.setAttribute("hidden", ""); // a menu is about the last picture
    stage.show({ ...script, interactive: true });
  };
  return { stage, show };
}

/** @param {Screen} next */
export function drawDetour(next) {
  screen = next;
  notice.textContent = screen.notice ?? "";
  returnButton.hidden = !screen.is_detour;
  if (!screen.option_count) hands.close();
  explanation.hidden = !screen.why;
  shownStage?.showVerdicts(screen.why?.title === "Why?");
  if (!screen.why) return;
  const lines = screen.why.lines.map((line) => element("p", "", line));
  explanation.replaceChildren(element("h3", "", screen.why.title), ...lines);
  shrinkToFit(explanation);
}

// The presenter page: what the class sees, what comes next, what to say, and the answers so far.

import { Stage } from "../../learnetcd/views/widgets/player/stage.js";
import { askWhatIf, clickableStage, countHands, dialog, drawDetour } from "./detour.js";
import { element, find, imageElement, lead, pointElements, press, send, shrinkToFit } from "./lecturer.js";

/** @typedef {import("./lecturer.js").Slide} Slide */
/** @typedef {{text: string, options: string[], reasons: string[], right: number | null}} Question */
/** @typedef {{title: string, position: number, length: number, time: string}} Progress */
/** @typedef {Progress & {say: string, later: string, is_voting: boolean, question?: Question}} Notes */

const now = clickableStage(find("now"));
now.stage.element.classList.add("steady");
find("blank").before(now.buttons);
const next = new Stage();
next.element.classList.add("bare", "steady");
next.element.tabIndex = -1;
find("preview").prepend(next.element);

/** @type {import("./lecturer.js").Heading[]} */
let outline = [];
let shownPosition = 1;
const headings = element("nav", "");
const goTo = dialog("Go to a card or a scene", headings);
goTo.className = "outline";

function showOutline() {
  const buttons = outline.map(({ position, kind, title }) => {
    const button = element("button", kind, element("span", "", `${position}`), title);
    button.onclick = () => {
      goTo.close();
      send({ do: "go_to", target: `${position}` });
    };
    return button;
  });
  headings.replaceChildren(...buttons);
  goTo.showModal();
  const current = buttons[outline.filter(({ position }) => position <= shownPosition).length - 1];
  current?.setAttribute("aria-current", "step");
  current?.focus();
}

/** Cover a picture with a slide, unless the slide is the stage. @type {(id: string, slide: Slide) => void} */
function drawSlide(id, slide) {
  const { kind, title = "", image } = slide;
  const box = /** @type {HTMLElement} */ (find(id).querySelector(".slide"));
  box.dataset.kind = kind;
  box.hidden = kind === "stage";
  box.replaceChildren(element("h3", "", title), element("ol", "", ...pointElements(slide)));
  if (image) box.append(imageElement(image));
  shrinkToFit(box);
}

/** @param {import("./lecturer.js").Rewording} [rewording] */
function drawRewording(rewording) {
  find("rewording").hidden = !rewording;
  if (!rewording) return;
  find("reworded").textContent = rewording.title;
  const lists = rewording.wordings.map((points) => element("ol", "", ...pointElements({ kind: "", points })));
  find("wordings").replaceChildren(...lists);
  find("keep").hidden = !rewording.can_keep;
}

/** @param {import("./lecturer.js").Screen} screen */
function drawScreen(screen) {
  drawDetour(screen);
  drawRewording(screen.rewording);
  outline = screen.outline ?? [];
  find("why").ariaPressed = String(Boolean(screen.why));
  find("code").ariaPressed = String(Boolean(screen.code));
  find("code").hidden = !["stage", "question"].includes(screen.kind);
  find("return").hidden = !screen.is_detour;
  find("what-if").hidden = Boolean(screen.is_film);
  find("hands").hidden = !screen.option_count;
  find("switch").hidden = !screen.switch;
  find("switch").textContent = screen.switch ?? "";
  /** @type {Record<string, Slide>} */
  const slides = {
    question: { kind: "stage" },
    blank: { kind: "blank", title: "The projector is blank" },
    address: { kind: "address", title: "Answer with your phone", points: [screen.address ?? ""] },
  };
  drawSlide("now", slides[screen.kind] ?? screen);
  if (screen.next) drawSlide("preview", screen.next);
  if (screen.next?.script) next.show(screen.next.script);
  find("blank").ariaPressed = String(screen.kind === "blank");
  find("address").ariaPressed = String(screen.kind === "address");
  find("address").hidden = !screen.address;
}

/** @type {(question: Question, counts: number[]) => void} */
function drawVotes({ text, options, reasons, right }, counts) {
  const total = counts.reduce((sum, count) => sum + count, 0);
  find("answers").textContent = `${total} answer${total === 1 ? "" : "s"}`;
  find("question").textContent = text;
  const rows = options.map((option, index) => {
    const count = counts[index] ?? 0;
    const row = element(
      "li",
      index === right ? "right" : "",
      element("b", "", String.fromCharCode(65 + index)),
      element("span", "", option, index === right ? element("em", "", " ✓ correct") : ""),
      element("strong", "", String(count)),
    );
    row.title = reasons[index];
    row.style.setProperty("--share", `${(100 * count) / (total || 1)}%`);
    return row;
  });
  find("options").replaceChildren(...rows);
}

let drawn = "";

/** @param {{notes: Notes, counts: number[], loss: string}} update */
function drawNotes({ notes: { time, ...notes }, counts, loss }) {
  if (!notes.length) return; // the lecture is still starting
  find("time").textContent = time;
  find("time").classList.toggle("late", time.endsWith("over"));
  const wanted = JSON.stringify([notes, counts, loss]);
  if (wanted === drawn) return;
  drawn = wanted;
  shownPosition = notes.position;
  find("title").textContent = notes.title;
  find("position").textContent = `${notes.position} of ${notes.length}`;
  document.body.style.setProperty("--progress", `${(100 * notes.position) / notes.length}%`);
  find("now").classList.toggle("asks", notes.is_voting);
  document.body.classList.toggle("waits", notes.is_voting);
  const wait = `Let the class vote. Then press Next${notes.say ? ", and say:" : "."}`;
  find("cue").textContent = notes.is_voting ? wait : "Say";
  find("say").textContent = notes.say;
  find("later").textContent = notes.later;
  find("loss").textContent = loss;
  find("votes").hidden = !notes.question;
  if (notes.question) drawVotes(notes.question, counts);
  fit();
}

function fit() {
  for (const box of document.querySelectorAll("#notes, #votes, .slide")) {
    shrinkToFit(/** @type {HTMLElement} */ (box));
  }
}

addEventListener("resize", fit);
for (const key of /** @type {const} */ ([
  "back",
  "next",
  "blank",
  "address",
  "switch",
  "why",
  "code",
  "return",
  "keep",
  "vote_again",
])) {
  find(key).onclick = () => press(key);
}
find("go-to").onclick = showOutline;
goTo.onkeydown = ({ key }) => {
  if (key.startsWith("Page")) goTo.close(); // a clicker has no other key with which to leave it
};
find("hands").onclick = countHands;
find("what-if").onclick = askWhatIf;
lead({
  /** @param {{shown?: {stage?: Script}}} news */
  message: ({ shown }) => shown?.stage && now.show(shown.stage),
  screen: drawScreen,
  lecturer: drawNotes,
});

// The projector page: the stage, with a question beside it. A clicker drives the lecture from here.

import { clickableStage, drawDetour } from "./detour.js";
import { element, find, imageElement, lead, pointElements, press, shrinkToFit, trouble } from "./lecturer.js";

/** @typedef {{text: string, options: string[], is_closed?: boolean}} Question */
/** @typedef {{counts: number[], right: number | null, why: string}} Result */
/** @typedef {import("./lecturer.js").Screen} Screen */

/** Nobody can scroll a projector, so small type is better than text that is cut off. */
const SMALLEST_TYPE = 0.25;
/** A card with more characters gets a smaller title, and wider lines. */
const WORDY_CARD = 260;

/** @type {Screen} */
let screen = { kind: "stage" };
/** @type {Question | undefined} */
let question;
/** @type {Result | undefined} */
let result;
let isOpen = false;
let isPlaying = false;
let answers = 0;
let typedCounts = "";
const qrCodes = [...document.images];

const { stage, show } = clickableStage(find("stage"), () => {
  isPlaying = false;
  draw();
});
stage.element.classList.add("fills", "steady");

/** @param {{shown?: {stage?: Script}, question?: Question, result?: Result, withdrawn?: number}} news */
function learn(news) {
  if (news.shown?.stage) {
    [isOpen, isPlaying] = [false, !result]; // a result that has been drawn stays, until its panel goes
    showProjected(news.shown.stage);
  } else if (news.question) [question, result, isOpen] = [news.question, undefined, !news.question.is_closed];
  else if (news.result) [result, isOpen] = [news.result, false];
  else if (news.withdrawn) isOpen = false;
  draw();
}

/** Show a script at the scale of its scene. @param {Script} script */
function showProjected(script) {
  show({ ...script, scene_boards: sceneOf(script)?.boards });
}

/** @param {Script} script */
function sceneOf({ title, picture }) {
  return screen.scenes?.find((scene) => scene.title === title && scene.picture === picture);
}

function draw() {
  document.body.className = screen.kind;
  document.body.classList.toggle("asks", isOpen);
  document.body.classList.toggle("answers", screen.kind === "question");
  const isInvitation = screen.kind === "address";
  find("title").textContent = isInvitation ? "Answer with your phone" : (screen.title ?? "");
  const points = isInvitation ? [screen.address ?? ""] : (screen.points ?? []);
  find("points").replaceChildren(...pointElements({ ...screen, points }));
  find("slide").classList.toggle("wordy", points.join("").length > WORDY_CARD);
  const hasRoomForKeys = isInvitation || screen.kind === "card"; // a picture has its caption there
  find("keys").hidden = !screen.is_start || !hasRoomForKeys || Boolean(document.fullscreenElement);
  for (const image of qrCodes) {
    image.hidden = !screen.qr_code;
    if (screen.qr_code && image.src !== screen.qr_code) image.src = screen.qr_code;
  }
  shrinkToFit(find("slide"), SMALLEST_TYPE);
  if (question) drawQuestion(question, isPlaying ? undefined : result); // the answer is played first
}

/** Put a card's image in place, and fetch the next one ahead of time. @param {Screen} data */
function drawImage({ image, has_two_columns, has_low_image, next }) {
  find("slide").classList.toggle("two-columns", Boolean(has_two_columns));
  find("slide").classList.toggle("low-image", Boolean(has_low_image));
  if (next?.image) imageElement(next.image);
  if (image?.digest === screen.image?.digest) return;
  find("slide").querySelector(".figure")?.remove();
  if (image) find("slide").append(imageElement(image));
}

/** @type {(question: Question, result?: Result) => void} */
function drawQuestion({ text, options }, result) {
  const total = result?.counts.reduce((sum, count) => sum + count, 0) ?? answers;
  find("question").textContent = text;
  const rows = options.map((option, index) => {
    const isRight = index === result?.right;
    const row = element("li", isRight ? "right" : "", element("b", "", String.fromCharCode(65 + index)));
    row.append(element("span", "", option));
    if (isRight) row.append(element("b", "", "✓"));
    if (result && total) {
      row.append(element("strong", "", String(result.counts[index])));
      row.style.setProperty("--share", `${(100 * result.counts[index]) / total}%`);
    }
    return row;
  });
  find("options").replaceChildren(...rows);
  find("why").textContent = result?.why.trim() ?? screen.edit ?? "";
  find("poll").hidden = Boolean(result) || (!isOpen && !total);
  find("answers").hidden = !total && !screen.qr_code;
  const inWords = `${total} answer${total === 1 ? "" : "s"}`;
  // The class has seen these hands, and the lecturer must be able to spot a typing error.
  find("answers").textContent = screen.has_typed_counts ? `${inWords}: ${typedCounts}` : inWords;
  find("advice").textContent = !isOpen
    ? "Voting is closed"
    : screen.qr_code
      ? "Scan to vote"
      : "Raise your hand";
  find("advice").hidden = isOpen && total > 0 && !screen.qr_code; // the hands have been counted
  find("hands").hidden = !isOpen || total > 0 || !screen.hands_example;
  find("hands").replaceChildren("Type the counts, as in ", element("kbd", "", screen.hands_example ?? ""));
  shrinkToFit(find("panel"), SMALLEST_TYPE);
}

/** As in a slide show, an early press only ends the animation, so that the class gets to read its caption.
 * @param {import("./lecturer.js").Key} key */
function onPress(key) {
  const isWatching = ["stage", "question"].includes(screen.kind) && !screen.is_playing;
  if (["next", "advance"].includes(key) && isWatching && stage.isInFlight) stage.catchUp();
  else press(key);
}

const handlers = {
  message: learn,
  /** @param {Screen} data */
  screen(data) {
    drawImage(data);
    screen = data;
    const { script } = stage; // a page that has just opened may get it first
    if (script && !script.scene_boards && sceneOf(script)) showProjected(script);
    draw();
    drawDetour(screen);
  },
  /** @param {{counts: number[]}} data */
  lecturer({ counts }) {
    answers = counts.reduce((sum, count) => sum + count, 0);
    typedCounts = counts.join(", ");
    draw();
  },
};
lead(handlers, onPress);

addEventListener("fullscreenchange", draw);
addEventListener("resize", draw);

// The new window inherits the secret.
addEventListener("keydown", ({ key, ctrlKey, metaKey, altKey }) => {
  if (document.querySelector("dialog[open]")) return;
  if (key !== "p" || ctrlKey || metaKey || altKey) return;
  const isAsking = isOpen && ["question", "quiz"].includes(screen.kind);
  if (isAsking) trouble("The presenter page shows the answer. Press b to blank this page, and then p.");
  else open("presenter", "presenter", "width=1280,height=720");
});

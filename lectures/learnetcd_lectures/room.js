// A student's page. It follows the room's events, and keeps the state after each one
// so that the student can step back. It shows the same stage as the projector.

import { drawCard } from "./card.js";
import { Stage } from "../../learnetcd/views/widgets/player/stage.js";
import { AGAIN_MS, follow, SILENCE_MS } from "./news.js";

const RETRYING = "Your answer has not been sent yet. Retrying…";
const LOST = "The connection to the lecture is lost. Reconnecting…";

const find = (name) => document.getElementById(name);

let states = []; // {shown, question, result, card, hasMoved}, as each was displayed
let at = -1; // the index of the displayed state
let votes = {}; // the student's selected options, by question number
let unsent = null; // a vote that the server does not have yet
let isSending = false;
let isOver = false; // until the lecturer resumes the class
let isConnected = false;

// --- the news ------------------------------------------------------------------------------------

const HANDLERS = {
  message: learn,
  own(own) {
    if (isConnected) return; // a poll, which may be older than the last vote
    votes = unsent ? { ...own, [unsent.number]: unsent.option } : own;
    [isOver, isConnected] = [false, true];
    trouble("");
    soon();
  },
  over() {
    isOver = true;
    trouble("The class is over. You can still step back through what was shown.");
  },
};

const isIdlePlay = (shown) => shown?.stage?.play_speed && shown.stage.beats.at(-1).is_idle;

function learn(news) {
  const last = states.at(-1) ?? {};
  const wasNow = at === states.length - 1;
  if (news.begin) {
    [states, at, unsent, votes] = [[], -1, null, {}];
    return;
  }
  if (news.shown) {
    const { scene, step } = last.shown ?? {};
    // Only time has passed, so this does not count as a step.
    const isSameStep = news.shown.scene === scene && news.shown.step === step;
    const isStillIdle = [last.shown, news.shown].every(isIdlePlay); // Back skips such a stretch
    if (last.hasMoved && (isSameStep || isStillIdle) && !news.shown.is_voting) states.pop();
    const question = last.result ? undefined : last.question; // the lecture has moved on from its answer
    states.push({ question, shown: news.shown, hasMoved: true });
  } else if (news.question) {
    if (!unsent) trouble(""); // an earlier vote may have been rejected
    if (last.hasMoved && last.shown.is_voting) states.pop(); // the question's own picture
    states.push({ shown: last.shown, question: news.question });
  } else if ("is_counted" in news) {
    if (last.question) last.question.is_counted = news.is_counted; // by a show of hands
  } else if (news.withdrawn) {
    if (last.hasMoved) last.question = undefined;
    else if (last.question) states.push({ shown: last.shown });
  } else if (news.card) {
    if (states.length === 1 && last.hasMoved) states.pop(); // the cluster before the first scene
    states.push({ shown: last.shown, card: news.card });
  } else if (news.result) {
    states.push({ ...last, result: news.result, hasMoved: false });
  }
  // A student who has stepped back stays there until the lecturer asks a question.
  if (wasNow || news.question) at = states.length - 1;
  soon();
}

function vote(number, option) {
  unsent = { number, option, before: unsent?.number === number ? unsent.before : votes[number] };
  votes[number] = option;
  soon();
  send();
}

// Send one vote at a time, because two votes in flight could arrive out of order.
async function send() {
  if (isSending || !unsent) return;
  isSending = true;
  const sent = unsent;
  const request = { method: "PUT", body: String(sent.option), signal: AbortSignal.timeout(SILENCE_MS) };
  try {
    const response = await fetch(`votes/${sent.number}`, request);
    // Any other response comes from a proxy, and its body is not for the student.
    const isText = response.headers.get("Content-Type")?.startsWith("text/plain");
    const isRejected = isText && [403, 409].includes(response.status);
    if (response.status !== 204 && !isRejected) throw new Error(response.statusText);
    trouble(isRejected ? await response.text() : "");
    if (unsent === sent) unsent = null;
    if (isRejected) votes[sent.number] = sent.before;
    soon();
  } catch {
    trouble(RETRYING);
    await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
  }
  isSending = false;
  send();
}

// --- the page ------------------------------------------------------------------------------------

let isDue = false;
function soon() {
  if (isDue) return;
  isDue = true;
  setTimeout(() => {
    isDue = false;
    draw();
  });
}

function draw() {
  const state = states[at];
  find("waiting").hidden = Boolean(state) || !isConnected;
  find("history").hidden = states.length < 2;
  if (!state) return;
  const behind = states.length - 1 - at;
  const takesVotes = Boolean(state.question) && !state.question.is_counted && !state.question.is_closed;
  const isOpen = !behind && takesVotes && !state.result && !state.hasMoved;
  document.body.classList.toggle("asks", isOpen);
  document.body.classList.toggle("answers", Boolean(state.question));
  drawCard(find("card"), state, votes[state.question?.number], isOpen, vote);
  const isQuiz = state.question?.is_quiz && !state.hasMoved;
  const [title, ...points] = state.card ?? [];
  find("slide").hidden = !title;
  find("title").textContent = title;
  find("points").replaceChildren(...points.map((point) => Object.assign(document.createElement("li"), { textContent: point })));
  find("stage").hidden = !state.shown?.stage || isQuiz || Boolean(title);
  if (state.shown?.stage) {
    find("stage").classList.toggle("with-logs", state.shown.stage.layers.includes("logs"));
    find("stage").style.setProperty("--members", state.shown.stage.beats.at(-1).after.members.length);
    if (state.shown.stage.is_jump) stage.script = undefined; // as on the projector
    stage.show(behind ? { ...state.shown.stage, race_speed: null } : state.shown.stage);
  }
  drawReason();
  find("place").textContent = behind ? `${behind} back` : "latest";
  find("back").disabled = at === 0;
  find("on").disabled = behind === 0;
  find("now").hidden = behind === 0;
}

/** Like the caption, the reason waits for the picture. */
function drawReason() {
  const why = stage.race ? "" : states[at]?.shown?.stage?.beats.at(-1).why;
  find("reason").hidden = !why || find("stage").hidden;
  if (!stage.isInFlight) find("reason").lastElementChild.textContent = why;
}

const stage = new Stage({ onRest: drawReason });
stage.element.classList.add("bare");
stage.element.tabIndex = -1;
find("stage").append(stage.element);

function trouble(words) {
  find("trouble").hidden = !words;
  find("trouble").textContent = words;
}

// --- stepping back -------------------------------------------------------------------------------

function go(place) {
  at = Math.max(0, Math.min(place, states.length - 1));
  soon();
}

find("back").onclick = () => go(at - 1);
find("on").onclick = () => go(at + 1);
find("now").onclick = () => go(states.length - 1);
addEventListener("keydown", ({ key, ctrlKey, metaKey, altKey }) => {
  if (ctrlKey || metaKey || altKey) return;
  if (key === "ArrowLeft") go(at - 1);
  else if (key === "ArrowRight") go(at + 1);
  else if (/^[a-z]$/i.test(key)) {
    find("card").querySelectorAll(".options button")[key.toLowerCase().charCodeAt(0) - 97]?.click();
  }
});

follow("", HANDLERS, () => {
  isConnected = false;
  if (!isOver) trouble(unsent ? RETRYING : LOST);
  soon();
});

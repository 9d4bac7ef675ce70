// A student's page. It follows the room's events, and keeps the state after each one
// so that the student can step back. It shows the same stage as the projector. A page whose address has
// the lecturer's secret also gets notes and counts.

import widget from "/cluster.js";
import { drawCard, letter } from "/card.js";
import { Stage } from "/learnetcd/widgets/stage/stage.js";
import { AGAIN_MS, follow, press, SILENCE_MS } from "/news.js";

const secret = /^\/notes\/(.+)/.exec(location.pathname)?.[1] ?? "";
const find = (name) => document.getElementById(name);

let states = []; // {shown, question, result, hasMoved}, as each was displayed
let at = -1; // the index of the displayed state
let votes = {}; // the student's selected options, by question number
let unsent = null; // a vote that the server does not have yet
let isSending = false;
let isOver = false; // until the lecturer resumes the class

// --- the news ------------------------------------------------------------------------------------

const HANDLERS = {
  message: learn,
  own(own) {
    votes = unsent ? { ...own, [unsent.number]: unsent.option } : own;
    isOver = false;
    trouble("");
    soon();
  },
  over() {
    isOver = true;
    trouble("The class is over. You can still step back through what was shown.");
  },
  lecturer: showNotes,
  screen: showNext,
};

function learn(news) {
  const last = states.at(-1) ?? {};
  const wasNow = at === states.length - 1;
  if (news.begin) {
    [states, at, unsent] = [[], -1, null];
    return;
  }
  if (news.shown) {
    const { scene, step, panes: before } = last.shown ?? {};
    const panes = { ...before, ...news.shown.panes };
    // Only time has passed, so this does not count as a step.
    if (last.hasMoved && news.shown.scene === scene && news.shown.step === step) states.pop();
    states.push({ ...last, shown: { ...news.shown, panes }, hasMoved: true });
  } else if (news.question) {
    states.push({ shown: last.shown, question: news.question });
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
    const answer = await fetch(`/votes/${sent.number}`, request);
    if (unsent === sent) unsent = null;
    trouble(answer.ok ? "" : await answer.text());
    if (!answer.ok) votes[sent.number] = sent.before;
    soon();
  } catch {
    trouble("Your answer has not been sent yet. Retrying…");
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
  find("waiting").hidden = Boolean(state);
  find("history").hidden = states.length < 2 || Boolean(secret);
  if (!state) return;
  const behind = states.length - 1 - at;
  const isOpen = !behind && !state.result && !state.hasMoved;
  find("stage").classList.toggle("asks", isOpen && Boolean(state.question));
  drawCard(find("card"), state, votes[state.question?.number], isOpen, secret ? null : vote);
  if (state.shown?.stage) showOn(stage, state.shown.stage);
  if (state.shown) drawCluster(state.shown);
  find("inspect").hidden = !state.shown;
  find("place").textContent = behind ? `${behind} back` : "latest";
  find("back").disabled = at === 0;
  find("on").disabled = behind === 0;
  find("now").hidden = behind === 0;
}

const [stage, preview] = ["stage", "preview"].map((id) => {
  const made = new Stage();
  made.element.classList.add("bare");
  made.element.tabIndex = -1;
  made.element.hidden = true;
  find(id).append(made.element);
  return made;
});

function showOn(target, script) {
  target.element.hidden = false;
  target.element.classList.toggle("with-logs", script.layers.includes("logs"));
  target.show(script);
}

function showNext({ next }) {
  find("preview").hidden = !next;
  if (next) showOn(preview, next);
}

// The widget's model, as in a notebook: the displayed picture and its listeners.
const TITLES = { story: "What happened", ring: "Members and messages", logs: "Logs" };
const cluster = { shown: null, drawAgain: null };
function drawCluster(shown) {
  if (cluster.shown === shown) return;
  cluster.shown = shown;
  if (cluster.drawAgain) cluster.drawAgain();
  else widget.render({ model, el: find("cluster") });
}
const model = {
  get() {
    const { panes, ...rest } = cluster.shown;
    const parts = Object.entries(TITLES).map(([name, title]) => ({ name, title, body: panes[name] }));
    return { ...rest, panes: parts, greyed: "button", keys: [] };
  },
  on: (_, draw) => (cluster.drawAgain = draw),
  off() {},
  send() {},
};

function showNotes({ notes, counts, loss }) {
  const [text, line] = find("notes").children;
  find("notes").hidden = false;
  text.textContent = [loss, notes].filter(Boolean).join("\n\n");
  line.textContent = counts.length ? `Answers: ${counts.map((one, n) => `${letter(n)} ${one}`).join(", ")}` : "";
}

function trouble(words) {
  find("trouble").hidden = !words;
  find("trouble").textContent = words;
}

// --- stepping back -------------------------------------------------------------------------------

function go(place) {
  at = Math.max(0, Math.min(place, states.length - 1));
  soon();
}

find("lead").hidden = !secret;
find("previous").onclick = () => press(secret, "back");
find("next").onclick = () => press(secret, "next");
find("back").onclick = () => go(at - 1);
find("on").onclick = () => go(at + 1);
find("now").onclick = () => go(states.length - 1);
addEventListener("keydown", ({ key, ctrlKey, metaKey, altKey }) => {
  if (ctrlKey || metaKey || altKey) return;
  if (secret && ["ArrowLeft", "PageUp"].includes(key)) press(secret, "back");
  else if (secret && ["ArrowRight", "PageDown"].includes(key)) press(secret, "next");
  else if (key === "ArrowLeft") go(at - 1);
  else if (key === "ArrowRight") go(at + 1);
  else if (/^[a-z]$/i.test(key)) {
    find("card").querySelectorAll(".options button")[key.toLowerCase().charCodeAt(0) - 97]?.click();
  }
});

follow(secret, HANDLERS, () => {
  if (!isOver) trouble("The lecturer's computer is not responding. You can still step back.");
});

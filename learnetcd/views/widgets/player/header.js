// The stage's header: the title, a hint about what to click, and the buttons that act on the whole run.

import { hasStages } from "./arrangement.js";
import { button, div, html, span } from "./shapes.js";

export class Header {
  /** Whether the page has its own "Start over". */
  hostStartsOver = false;
  #title = html("strong", { className: "heading" });
  #rules = span("rules");
  #hint = span("hint");
  #promptOffer;
  #undo;
  #startOver;
  #actions;

  /** @param {HTMLElement} speed
   * @param {{openPrompt: () => void, undo: () => void, startOver: () => void, listActions: () => void,
   *   toggleFullScreen: () => void}} host */
  constructor(speed, host) {
    this.#promptOffer = button("Type etcdctl", host.openPrompt, "plain");
    this.#undo = button("Undo", host.undo, "plain");
    this.#startOver = button("Start over", host.startOver, "plain");
    this.#actions = button("Actions", host.listActions, "plain");
    const offers = [this.#promptOffer, this.#undo, this.#startOver, this.#actions];
    for (const offer of offers) offer.hidden = true;
    this.element = div("top", this.#title, this.#rules, this.#hint, speed, ...offers);
    if (document.fullscreenEnabled)
      this.element.append(button("Full screen", host.toggleFullScreen, "plain enlarge"));
  }

  /** @param {Script} script @param {Beat} beat */
  showHeading(script, beat) {
    this.#title.textContent = this.#title.title = script.title;
    this.#title.classList.toggle("long", script.title.length > 45);
    this.#rules.textContent = script.rules ? `Rules: ${script.rules}` : "";
    this.#hint.textContent = hintOf(script, beat);
  }

  /** @param {Script} script @param {import("./controls.js").Position} position @param {boolean} hasPrompt */
  showButtons(script, { isAtEnd, isPoster }, hasPrompt) {
    const tools = script.picture === "kubernetes" ? "kubectl or etcdctl" : "etcdctl";
    this.#promptOffer.textContent = `Type ${tools}`;
    const offersPrompt = script.prompt && (isAtEnd || isPoster);
    this.#promptOffer.hidden = !offersPrompt || hasPrompt;
    const offersStartOver = Boolean(script.prompt?.is_exercise) && !this.hostStartsOver;
    this.#startOver.hidden = !offersStartOver || !script.can_undo;
    this.#undo.hidden = !script.can_undo;
    this.#actions.hidden = !script.interactive;
  }
}

/** @type {(script: Script, beat: Beat) => string} */
function hintOf(script, beat) {
  const selected = beat.after.members.find(({ id }) => id === script.selected?.member);
  if (selected && script.selected?.kind === "member") return `${selected.name} is selected`;
  if (hasStages(script, beat)) return "Click a box for its details and code";
  if (!script.interactive || beat.board) return "";
  return beat.after.log_grid ? "Click a member or an entry" : "Click a member, a link or a message";
}

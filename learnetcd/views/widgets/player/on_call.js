// An incident: an alert, what clients see, the goals and a terminal. The stage appears only on request.
// `learnetcd/views/controller/on_call.py` decides what the reader may see so far.

import { drawClientGraph } from "./client_graph.js";
import { Goals } from "./goals.js";
import { Prompt } from "./prompt.js";
import { button, div, html, span, withCode } from "./shapes.js";
import { Stage } from "./stage.js";

const REVEAL = "Show what is really happening";

/** @type {(label: string, words: string, className?: string) => HTMLElement} */
const note = (label, words, className = "") =>
  html("p", { className }, html("strong", {}, `${label} `), ...withCode(words));

/** Replace the children only if their text differs, so that a screen reader announces only news.
 * @param {HTMLElement} parent @param {HTMLElement[]} children */
function fill(parent, children) {
  if (parent.textContent === children.map((child) => child.textContent).join("")) return;
  parent.replaceChildren(...children);
  parent.scrollTo(0, parent.matches(".solved *") ? 0 : parent.scrollHeight);
}

export class OnCall {
  #send;
  #scenes;
  #shownFilm = "";
  #drawGraph = () => {};
  #observer = new ResizeObserver(() => this.#drawGraph());

  #heading = html("strong", { className: "heading" });
  #clock = span("hint");
  #alert = html("div", { className: "alarm", role: "status" });
  #graph = div("client-graph");
  #goals = new Goals();
  #notes = html("div", { className: "notes", role: "log", ariaLabel: "Hints and findings", tabIndex: 0 });
  #notice = html("p", { className: "banner", role: "alert" });
  #hint = this.#action("Hint", "hint");
  #undo = this.#action("Undo", "undo", "plain");
  #startOver = this.#action("Start over", "start_over", "plain");
  #reveal = this.#action(REVEAL, "reveal");
  #following = html("a", { className: "onward" }, "Next incident");
  #stage = new Stage();
  #prompt = new Prompt({ send: (command) => this.#send(command), leave: () => this.#reveal.focus() });
  element = html(
    "div",
    { className: "le-on-call", role: "group" },
    div(
      "le-stage desk",
      div("top", this.#heading, this.#clock, this.#undo, this.#startOver),
      this.#alert,
      div("clients", html("strong", {}, "What clients see"), this.#graph),
      this.#goals.element,
      this.#notes,
      div("actions", this.#hint, this.#reveal, this.#following),
    ),
    this.#stage.element,
    div("le-stage console", this.#notice, this.#prompt.element),
  );

  /** @param {{send: (command: Command) => void, scenes?: string}} host
   * `scenes` is the address of the folder with the pages of the scenes, if there are any. */
  constructor({ send, scenes }) {
    this.#send = send;
    this.#scenes = scenes;
    this.#stage.element.classList.add("film");
    this.#observer.observe(this.#graph);
  }

  /** @param {Script} script @param {Incident} incident */
  show(script, incident) {
    const { is_solved: isSolved, film, following } = incident;
    this.element.classList.toggle("solved", isSolved);
    [this.#heading.textContent, this.element.ariaLabel] = [incident.heading, incident.title];
    this.#clock.textContent = incident.clock;
    fill(this.#alert, [html("strong", {}, incident.title), html("p", {}, ...withCode(incident.text))]);
    const notes = incident.notes.map(([kind, label, words]) => note(label, words, kind));
    fill(this.#notes, notes);
    this.#drawGraph = () => drawClientGraph(this.#graph, incident.graph);
    this.#drawGraph();
    this.#goals.show(incident.goals, "Goals");
    this.#hint.textContent = incident.hint_label;
    this.#hint.hidden = !incident.hint_label || !script.interactive;
    this.#undo.ariaDisabled = this.#startOver.ariaDisabled = String(!incident.can_undo);
    this.#reveal.hidden = !script.interactive;
    this.#reveal.textContent = film ? "Hide the cluster" : isSolved ? "Watch your repair" : REVEAL;
    this.#reveal.classList.toggle("onward", isSolved && !film);
    this.#following.hidden = !(isSolved && following && this.#scenes);
    this.#following.href = `${this.#scenes}${following}.html`;
    this.#following.classList.toggle("onward", Boolean(film));
    this.#prompt.element.hidden = !script.interactive;
    this.#prompt.show(script.prompt ?? {}, false);
    const hasOwnPage = this.element.matches(".on-call-page *") && matchMedia("(pointer: fine)").matches;
    if (hasOwnPage && document.activeElement === document.body) this.#prompt.focus();
    this.#showFilm(film, isSolved);
    this.notify(script.notice ?? "");
  }

  /** @param {string} notice */
  notify(notice) {
    this.#notice.textContent = notice;
  }

  close() {
    this.#stage.close();
    this.#prompt.close();
    this.#observer.disconnect();
  }

  /** The reader's position in the film is kept until the film changes.
   * @param {Script | null} film @param {boolean} plays */
  #showFilm(film, plays) {
    const [old, shown] = [this.#shownFilm, film ? JSON.stringify([film.title, film.stops]) : ""];
    this.#shownFilm = shown;
    this.#stage.element.hidden = !film;
    if (shown === old) return;
    this.#stage.pause();
    if (!film) return;
    this.#stage.show(film);
    if (plays) this.#stage.autoplay();
    if (!old) this.#stage.element.scrollIntoView({ block: "nearest" });
  }

  /** @param {string} label @param {string} action @param {string} [className] */
  #action(label, action, className) {
    const press = () => {
      if (pressed.ariaDisabled !== "true") this.#send({ do: action });
    };
    const pressed = button(label, press, className);
    return pressed;
  }
}

// The playground's sandbox: a cluster that keeps running, where the last write's time went, and a prompt.
//
// Python runs the cluster in slices (`playground_bridge.py`), one slice ahead of the picture's clock.

import { announcements } from "./announcements.js";
import { duration, SLOW_MS } from "./client_graph.js";
import { FocusGroup } from "./focus.js";
import { distance } from "./geometry.js";
import { consume } from "./keys.js";
import { prefersStillness } from "./picture.js";
import { Popup } from "./popups.js";
import { Prompt } from "./prompt.js";
import { HOP_MS, layOutSandbox, sandboxShapes } from "./sandbox_picture.js";
import { button, div, html, patch, shape, span } from "./shapes.js";

/** The cluster's time passes more slowly than the reader's, so that the eye can follow a write. */
const SPEED = 0.4;
const SLICE_MS = 50;
/** With reduced motion, the picture changes once a second. */
const STILL_SLICE_MS = 400;
/** How many past announcements a screen reader can go back to. */
const MAX_CHANGES = 20;
const DISK_SPEEDS = ["Fast", "Slow", "Very slow"];

/** Who the write waited for. @param {NonNullable<SandboxState["timing"]>} timing */
const needed = ({ leader, followers, parts }) =>
  parts.some(({ disk, ms }) => disk === leader && ms >= SLOW_MS)
    ? `No write can bypass the leader, S${leader}`
    : `It needed a majority: leader S${[leader, ...followers].join(" + S")}`;

export class Sandbox {
  #state;
  #ask;
  #onState;
  #clock;
  #isPlaying = !prefersStillness();
  #isAdvancing = false;
  #request = 0;
  #shownPrompt = "";
  /** @type {SandboxFlight[]} */
  #flights = [];
  /** @type {SandboxLayout | undefined} */
  #layout;
  /** @type {{member: number, distance?: number} | undefined} */
  #drag;

  #title = html("strong", { className: "heading" });
  #legend = html(
    "span",
    { className: "key", ariaHidden: "true" },
    html("span", {}, "write"),
    html("span", {}, "OK"),
  );
  #hint = span("hint");
  #play = button("", () => this.#setPlaying(!this.#isPlaying), "play");
  #undo = button("Undo", () => this.send({ do: "undo" }), "plain");
  #notice = html("p", { className: "banner", role: "alert" });
  #canvas = div("picture");
  #targets = new FocusGroup(this.#canvas, "[data-target]");
  #changes = html("div", { className: "spoken", role: "log", ariaLabel: "Changes in the cluster" });
  #popup = new Popup();
  #summary = html("strong");
  #majority = html("span");
  #bar = div("shares");
  #prompt = new Prompt({ send: (command) => this.send(command), leave: () => this.#play.focus() });
  element = html(
    "div",
    { className: "le-stage running", role: "group", ariaLabel: "The cluster" },
    div("top", this.#title, this.#legend, this.#hint, this.#undo, this.#play),
    div("scene", this.#notice, this.#canvas, this.#popup.element, this.#changes),
    div("timing", this.#summary, this.#majority, this.#bar),
    this.#prompt.element,
  );
  #observer = new ResizeObserver(() => this.#layOut());
  /** @param {Event} event */
  #dismiss = (event) => event.composedPath().includes(this.#popup.element) || this.#popup.close();

  /** @param {SandboxState} state @param {(command: object) => Promise<SandboxState>} ask
   * @param {(state: SandboxState) => void} onState */
  constructor(state, ask, onState) {
    this.#state = state;
    this.#ask = ask;
    this.#onState = onState;
    this.#clock = state.graph.now_ms;
    this.#prompt.element.hidden = false;
    this.#canvas.onclick = ({ target }) => this.#select(/** @type {Element} */ (target));
    this.#canvas.onpointerdown = (event) => this.#startDrag(event);
    this.element.onkeydown = (event) => {
      const target = /** @type {Element} */ (event.target);
      if (event.key === "Escape") this.#popup.close();
      if (![" ", "Enter"].includes(event.key) || !target.matches("[data-target]")) return;
      this.#select(target);
      consume(event);
    };
    addEventListener("pointerdown", this.#dismiss);
    this.#observer.observe(this.#canvas);
    this.show(state);
    this.#setPlaying(this.#isPlaying);
  }

  /** Send a command. A paused cluster resumes, to show its effect. @param {{do: string} & Record<string, any>} command */
  async send(command) {
    if (!["advance", "complete", "undo"].includes(command.do)) this.#setPlaying(true);
    try {
      const state = await this.#ask(command);
      if (command.do !== "advance" || state.notice) this.#notice.textContent = state.notice || state.warning;
      this.show(state);
    } catch (error) {
      this.#notice.textContent = /** @type {Error} */ (error).message;
      this.#setPlaying(false);
    }
  }

  /** @param {SandboxState} state */
  show(state) {
    const { timing, trouble, graph } = state;
    if (graph.now_ms < this.#state.graph.now_ms) [this.#flights, this.#clock] = [[], graph.now_ms];
    this.#clock = Math.max(this.#clock, graph.now_ms - 2 * this.#sliceMs);
    const flights = prefersStillness() ? [] : [...this.#flights, ...state.flights];
    this.#flights = flights.filter(({ arrives_ms }) => arrives_ms + 3 * HOP_MS > this.#clock);
    for (const sentence of announcements(this.#state.frame, state.frame))
      this.#changes.append(html("p", {}, sentence));
    while (this.#changes.childElementCount > MAX_CHANGES) this.#changes.firstElementChild?.remove();
    this.#state = state;
    this.#title.textContent = state.title;
    const goal = state.goals.find(({ is_reached }) => !is_reached);
    this.#hint.textContent =
      goal === state.goals[0] ? "Click a follower's disk" : goal ? `Next: ${goal.text}` : "";
    this.#undo.ariaDisabled = String(!state.can_undo);
    if (state.warning) this.#notice.textContent ||= state.warning;
    this.#summary.textContent =
      trouble || (timing ? `Where the last write's ${duration(timing.latency_ms)} went` : "");
    this.#majority.textContent = timing && !trouble ? needed(timing) : "";
    const shares = (trouble ? [] : (timing?.parts ?? [])).map(({ text, ms, disk }) => {
      const look = `${disk ? "on-disk" : text}${ms >= SLOW_MS ? " slow" : ""}`;
      const words = `${text}: ${duration(ms)}`;
      return html("span", { className: look, title: words, style: `flex: ${ms}` }, html("span", {}, words));
    });
    if (shares.map(({ title }) => title).join("") !== this.#bar.textContent)
      this.#bar.replaceChildren(...shares);
    if (JSON.stringify(state.prompt) !== this.#shownPrompt) this.#prompt.show(state.prompt, false);
    this.#shownPrompt = JSON.stringify(state.prompt);
    this.#layOut();
    this.#onState(state);
  }

  close() {
    cancelAnimationFrame(this.#request);
    removeEventListener("pointerdown", this.#dismiss);
    this.#observer.disconnect();
    this.#prompt.close();
  }

  get #sliceMs() {
    return prefersStillness() ? STILL_SLICE_MS : SLICE_MS;
  }

  /** @param {boolean} isPlaying */
  #setPlaying(isPlaying) {
    this.#isPlaying = isPlaying;
    this.#play.textContent = this.#play.dataset.icon = isPlaying ? "Pause" : "Play";
    cancelAnimationFrame(this.#request);
    let last = performance.now();
    const advance = () => {
      const [now, known] = [performance.now(), this.#state.graph.now_ms];
      this.#clock = Math.min(known, this.#clock + (now - last) * SPEED);
      last = now;
      if (!this.#isAdvancing && known - this.#clock < SLICE_MS) {
        this.#isAdvancing = true;
        this.send({ do: "advance", value: this.#sliceMs }).then(() => (this.#isAdvancing = false));
      }
      if (!prefersStillness()) this.#draw();
      this.#request = requestAnimationFrame(advance);
    };
    if (isPlaying) this.#request = requestAnimationFrame(advance);
  }

  /** The state, with a dragged member already at its new distance. */
  get #preview() {
    const drag = this.#drag;
    const machines = this.#state.machines.map((one) =>
      drag && one.id === drag.member ? { ...one, distance_ms: drag.distance ?? one.distance_ms } : one,
    );
    return { ...this.#state, machines };
  }

  #layOut() {
    const { clientWidth: width, clientHeight: height } = this.#canvas;
    this.#layout = width ? layOutSandbox(width, height, this.#preview) : undefined;
    this.#draw();
  }

  #draw() {
    const layout = this.#layout;
    if (!layout) return;
    const attributes = {
      viewBox: `0 0 ${layout.width} ${layout.height}`,
      role: "group",
      "aria-label": "Members, disks and links",
    };
    const shapes = sandboxShapes(this.#preview, layout, this.#flights, this.#clock);
    patch(this.#canvas, [shape("svg", attributes, shapes)]);
    this.#targets.update();
  }

  /** A member follows the pointer along its track, and takes the nearest distance. @param {PointerEvent} event */
  #startDrag({ target, clientX, clientY }) {
    const name = /** @type {Element} */ (target).closest(".member")?.getAttribute("data-target");
    if (!name) return;
    const [member, done] = [Number(name.split(" ")[1]), new AbortController()];
    /** @type {{member: number, distance?: number}} */
    const drag = { member };
    this.#drag = drag;
    /** @param {PointerEvent} event */
    const move = ({ clientX: x, clientY: y }) => {
      const [layout, area] = [this.#layout, this.#canvas.getBoundingClientRect()];
      if (!layout || (drag.distance === undefined && Math.hypot(x - clientX, y - clientY) < 8)) return;
      /** @param {number} ms */
      const gap = (ms) => distance(layout.placeAt(member, ms), { x: x - area.left, y: y - area.top });
      drag.distance = this.#state.values.distance.toSorted((a, b) => gap(a) - gap(b))[0];
      this.#layOut();
    };
    const drop = async () => {
      done.abort();
      if (drag.distance !== undefined) await this.send({ do: "distance", member, value: drag.distance });
      if (this.#drag === drag) this.#drag = undefined;
    };
    addEventListener("pointermove", move, { signal: done.signal });
    for (const type of ["pointerup", "pointercancel"]) addEventListener(type, drop, { signal: done.signal });
  }

  /** @param {Element} clicked */
  #select(clicked) {
    const thing = clicked.closest("[data-target]");
    const [kind, first, second] = thing?.getAttribute("data-target")?.split(" ") ?? [];
    const { machines, values } = this.#state;
    const machine = machines.find(({ id }) => id === Number(first));
    this.#popup.close();
    if (!thing || !machine || this.#drag?.distance !== undefined) return;
    const { id: member, disk_ms, distance_ms, is_up } = machine;
    if (kind === "link") return this.send({ do: "toggle", member, value: Number(second) });
    /** @type {(label: string, action: string, value?: number) => HTMLElement} */
    const item = (label, action, value) =>
      button(label, () => {
        this.#popup.close();
        this.send({ do: action, member, value });
      });
    if (kind === "disk") {
      const speeds = values.disk.flatMap((ms, index) =>
        ms === disk_ms ? [] : item(`${DISK_SPEEDS[index]}: ${duration(ms)} per fsync`, "disk", ms),
      );
      return this.#popup.open(`S${member}'s disk`, speeds, thing);
    }
    const moves = values.distance
      .filter((ms) => ms !== distance_ms)
      .map((ms) => item(ms ? `Move ${duration(ms)} away` : "Move back", "distance", ms));
    const power = is_up ? item(`Crash S${member}`, "crash") : item(`Restart S${member}`, "restart");
    this.#popup.open(`S${member}`, [power, ...moves], thing);
  }
}

// The picture: draws one instant of a beat, and animates a beat forward or backward.

import { layOut } from "./layout.js";
import { logs } from "./logs.js";
import { client, links, members, sides } from "./members.js";
import { messages } from "./messages.js";
import { meters } from "./meters.js";
import { schedule } from "./schedule.js";
import { html, patch, shape } from "./shapes.js";

/** The font size at which one unit of the picture is one pixel. A larger font enlarges the picture. */
const BASE_FONT = 16;
const BACKWARD_SPEED = 3;

export const prefersStillness = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

export class Picture {
  element = html("div", { className: "picture" });
  /** @type {string[]} */
  layers = [];
  isInteractive = false;
  /** The things that can be clicked although the picture is not interactive. @type {string[]} */
  choices = [];
  /** The longest election timeout that has been seen in this run. */
  longestTimeout = 1;
  /** The length of the longest entry that has been seen in this run. */
  longestEntry = 0;
  /** @type {Omit<Moment, "button" | "layout" | "longestTimeout"> | undefined} */
  #shown;
  /** @type {{key: string, layout: Layout} | undefined} */
  #laidOut;
  #size = { width: 0, height: 0 };
  #request = 0;
  #observer = new ResizeObserver(() => {
    const zoom = Number.parseFloat(getComputedStyle(this.element).fontSize) / BASE_FONT;
    this.#size = { width: this.element.clientWidth / zoom, height: this.element.clientHeight / zoom };
    this.draw();
  });

  constructor() {
    this.#observer.observe(this.element);
  }

  /** Show the end of a beat. @param {Beat} beat */
  show(beat) {
    cancelAnimationFrame(this.#request);
    const planned = schedule(beat);
    this.#shown = { beat, schedule: planned, time: planned.end };
    this.element.ariaBusy = "false";
    this.draw();
  }

  /**
   * Animate a beat. Another call of `show` or `play` ends the animation, and its callbacks are dropped.
   * @param {Beat} beat
   * @param {{backward?: boolean, onEffect?: () => void, onEnd?: () => void}} options
   */
  play(beat, { backward = false, onEffect, onEnd }) {
    cancelAnimationFrame(this.#request);
    const planned = schedule(beat);
    const began = performance.now();
    const advance = () => {
      const passed = prefersStillness()
        ? planned.end
        : (performance.now() - began) * (backward ? BACKWARD_SPEED : 1);
      const elapsed = Math.min(passed, planned.end);
      this.#shown = { beat, schedule: planned, time: backward ? planned.end - elapsed : elapsed };
      this.element.ariaBusy = String(elapsed < planned.end);
      this.draw();
      if (elapsed >= planned.effect) {
        onEffect?.();
        onEffect = undefined;
      }
      if (elapsed < planned.end) this.#request = requestAnimationFrame(advance);
      else onEnd?.();
    };
    advance();
  }

  get isMoving() {
    return this.element.ariaBusy === "true";
  }

  draw() {
    const { width, height } = this.#size;
    if (!this.#shown || !width || !height) return;
    const { ready, after } = this.#shown.beat;
    const ids = [...new Set([...after.members, ...ready.members].map((member) => member.id))];
    const timeouts = [...ready.members, ...after.members].map(({ timer, timer_ms }) =>
      timer && timer_ms ? timer_ms / timer : 0,
    );
    this.longestTimeout = Math.max(this.longestTimeout, ...timeouts);
    const lengths = after.members.flatMap(({ log }) => log.map(({ text }) => text.length));
    this.longestEntry = Math.max(this.longestEntry, ...lengths);
    const key = JSON.stringify([width, height, ids, this.layers, this.longestEntry]);
    if (this.#laidOut?.key !== key) {
      this.#laidOut = { key, layout: layOut(width, height, ids, this.layers, this.longestEntry) };
    }
    const { layout } = this.#laidOut;
    /** @type {Moment} */
    const moment = {
      ...this.#shown,
      longestTimeout: this.longestTimeout,
      layout,
      button: (target, label) =>
        this.isInteractive || this.choices.includes(target)
          ? { role: "button", tabindex: 0, "aria-label": label, "data-target": target }
          : { role: "img", "aria-label": label },
    };
    const parts = [
      sides(moment),
      links(moment),
      layout.showsClient(after) ? client(moment) : [],
      messages(moment),
      members(moment),
      layout.hasLogs ? logs(moment) : [],
      layout.hasPanel ? meters(moment) : [],
    ];
    const attributes = { viewBox: `0 0 ${width} ${height}`, role: "group", "aria-label": "The cluster" };
    const groups = parts.map((shapes) => shape("g", {}, shapes));
    patch(this.element, [shape("svg", attributes, groups)]);
  }

  close() {
    cancelAnimationFrame(this.#request);
    this.#observer.disconnect();
  }
}

// The controls with which the player's Actions and a lecture's "What if…?" begin. None of them needs typing.

import { isCut } from "./menus.js";
import { button, div, html } from "./shapes.js";

const SIZES = [1, 2, 3, 4, 5, 6, 7];

/** The shortest and the longest election timeout, as `new_cluster` in `controller/acts/what_if.py` takes them. */
const TIMEOUTS = {
  "usual timeouts": "",
  "timeouts of 150–300 ms": "150-300",
  "equal timeouts": "1000-1000",
  "very short timeouts": "10-20",
};

export class WhatIf {
  /** @type {Member[]} */
  #members = [];
  /** The checkbox of each member, by its target in the picture. @type {Map<string, HTMLInputElement>} */
  #boxes = new Map();
  #host;
  #choices = html("fieldset", { onchange: () => this.#update() });
  #partition = button("Partition", () => {
    const others = this.#members.filter((member) => !this.chosen.includes(member));
    this.#host.send({ do: "cut", words: `${idsOf(this.chosen)}|${idsOf(others)}` });
  });
  #heal = button("Heal", () => this.#host.send({ do: "heal" }));
  #timeOut = button(
    "Time out together",
    () => this.#host.send({ do: "time_out_together", words: idsOf(this.#timed) }),
    "about-raft",
  );
  #size = html(
    "select",
    { ariaLabel: "Size" },
    ...SIZES.map((size) => new Option(size === 1 ? "1 member" : `${size} members`, String(size))),
  );
  #timeouts = html(
    "select",
    { ariaLabel: "Election timeouts" },
    ...Object.entries(TIMEOUTS).map(([label, range]) => new Option(label, range)),
  );
  #newCluster = div(
    "about-raft new-cluster",
    this.#size,
    this.#timeouts,
    button("New cluster", () =>
      this.#host.send({ do: "new_cluster", words: `${this.#size.value} members ${this.#timeouts.value}` }),
    ),
  );
  element = html(
    "section",
    { className: "le-what-if" },
    this.#choices,
    div("", this.#partition, this.#heal, this.#timeOut),
    this.#newCluster,
  );

  /** @param {{send: (command: Command) => void, onChange: () => void}} host */
  constructor(host) {
    this.#host = host;
  }

  /** Start with no member chosen. @type {(frame: Frame, script: Script) => void} */
  reset(frame, { is_tiny, is_live }) {
    this.#members = frame.members.filter(({ membership }) => membership !== "not started");
    this.#boxes.clear();
    const labels = this.#members.map(({ id, name }) => {
      const box = html("input", { type: "checkbox" });
      this.#boxes.set(`member ${id}`, box);
      return html("label", {}, box, name);
    });
    this.#choices.replaceChildren(html("legend", {}, "Click members, here or in the picture"), ...labels);
    this.#heal.disabled = !frame.links.some(isCut);
    this.#size.value = String(Math.min(this.#members.length, SIZES.length));
    this.#timeouts.value = "";
    this.#newCluster.hidden = Boolean(is_tiny || is_live);
    this.#update();
  }

  get isShown() {
    return this.#choices.offsetParent !== null;
  }

  get chosen() {
    return this.#members.filter(({ id }) => this.#boxes.get(`member ${id}`)?.checked);
  }

  /** Choose a member that was clicked in the picture, and return whether it was one. @param {string} target */
  takeClick(target) {
    const box = this.#boxes.get(target);
    if (!box || !this.isShown) return false;
    box.click();
    box.focus({ preventScroll: true });
    return true;
  }

  /** The chosen members that have an election timer. Without a choice, all that have one. */
  get #timed() {
    const members = this.chosen.length ? this.chosen : this.#members;
    return members.filter(({ timer, paused }) => timer != null && !paused);
  }

  #update() {
    this.#partition.disabled = [0, this.#members.length].includes(this.chosen.length);
    this.#timeOut.disabled = this.#timed.length < 2;
    this.#host.onChange();
  }
}

/** @param {Member[]} members */
const idsOf = (members) => members.map(({ id }) => id).join(" ");

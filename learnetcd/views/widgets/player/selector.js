// Selecting a thing in the picture: this answers a question, opens the thing's menu, or explains it.

import { menu } from "./menus.js";

export class Selector {
  #stage;
  #popup;
  /** What the menus remember. @type {{key?: string}} */
  #typed = {};
  #whatIf;
  #host;

  /** @param {{script?: Script, beat?: Beat, element: HTMLElement, pause: () => void}} stage
   * @param {import("./popups.js").Popup} popup
   * @param {import("./what_if.js").WhatIf} whatIf
   * @param {{send: (command: Command) => void, request: (command: Command) => void,
   *   choose: (command: Command) => void, predict: (option: number) => void,
   *   interrupt: (action: () => void) => void, hasPane: () => boolean}} host */
  constructor(stage, popup, whatIf, host) {
    this.#stage = stage;
    this.#popup = popup;
    this.#whatIf = whatIf;
    this.#host = host;
  }

  /** As in the TUI, ↑ and ↓ choose what the next key acts on. @param {KeyboardEvent} event */
  selectFocused({ key, target: focused }) {
    if (!["ArrowUp", "ArrowDown"].includes(key) || !this.#stage.script?.keys) return;
    const target = /** @type {Element} */ (focused).getAttribute("data-target") ?? "";
    this.#host.request({
      do: "select",
      target: /^(member|entry|client|message) /.test(target) ? target : undefined,
    });
  }

  /** A click on the picture. @param {Element} clicked */
  select(clicked) {
    const name = clicked.closest(".has-stages .value")?.getAttribute("data-element");
    if (name) return this.#host.request({ do: "select", row: { kind: "stage", member: 0, index: 0, name } });
    const thing = clicked.closest("[data-target]");
    const target = thing?.getAttribute("data-target");
    if (!thing || !target || !this.#stage.beat) return this.#popup.close();
    if (this.#stage.script?.choices) return this.#host.send({ do: "predict", target });
    if (this.#whatIf.takeClick(target)) return;
    this.#host.interrupt(() => this.#openMenu(thing, target));
  }

  /** Open the menu of the member that is most worth breaking. */
  selectVictim() {
    const victim = [".leader", ":not(.crashed)", ""]
      .map((look) => this.#stage.element.querySelector(`.member${look}`))
      .find(Boolean);
    if (victim) this.select(victim);
  }

  /** A thing that has no menu is explained. @type {(thing: Element, target: string) => void} */
  #openMenu(thing, target) {
    if (!this.#stage.beat) return;
    const { question } = this.#stage.script ?? {};
    const name = this.#stage.beat.after.members.find(({ id }) => target === `member ${id}`)?.name ?? "";
    if (question && !question.verdict && question.options.includes(name)) {
      return this.#host.predict(question.options.indexOf(name));
    }
    const items = menu(target, {
      frame: this.#stage.beat.after,
      isTiny: Boolean(this.#stage.script?.is_tiny),
      obstacles: this.#stage.script?.obstacles ?? {},
      typed: this.#typed,
      send: (command) => this.#host.choose(command),
    });
    if (items.length) this.#popup.open(thing.ariaLabel ?? "", items, thing);
    else if (target.startsWith("message")) this.#stage.pause();
    else this.#host.request({ do: "why", target });
    if (this.#host.hasPane() && target.startsWith("member")) this.#host.send({ do: "select", target });
  }
}

// The playback controls: the row of buttons that move through a run, beside the scrubber.

import { button, div } from "./shapes.js";

/** Where the stage is in its run.
 * @typedef {{isAtEnd: boolean, canGoBack: boolean, isPoster: boolean, readsOn: boolean}} Position */

export class Controls {
  #back;
  #next;
  #single;
  #play;

  /** @param {HTMLElement} scrubber
   * @param {{back: () => void, step: () => void, singleStep: () => void, toggle: () => void}} host */
  constructor(scrubber, host) {
    this.#back = button("Back", host.back, "back");
    this.#next = button("Next", host.step, "next");
    this.#single = button("", host.singleStep, "single");
    this.#single.hidden = true;
    this.#play = button("Play", host.toggle, "play");
    this.element = div("controls", this.#back, this.#next, this.#single, this.#play, scrubber);
  }

  /** @param {Script} script @param {Position} position @param {boolean} isPlaying */
  show({ interactive, step_label = "One message" }, { isAtEnd, canGoBack, isPoster, readsOn }, isPlaying) {
    const isOver = isAtEnd && !interactive;
    // Not `disabled`: a disabled button would lose the keyboard focus.
    this.#back.ariaDisabled = String(!canGoBack);
    this.#next.ariaDisabled = String(readsOn || (isOver && !isPoster));
    this.#next.textContent = isPoster ? "Step through" : readsOn ? "The end. Read on." : "Next";
    this.#next.classList.toggle("ended", readsOn);
    this.#single.hidden = !interactive || isPoster;
    this.#single.textContent = step_label;
    let label = "Play";
    if (isPlaying) label = "Pause";
    else if (isPoster) label = "Play from the start";
    else if (isOver) label = "Again";
    this.#play.textContent = this.#play.dataset.icon = label;
  }
}

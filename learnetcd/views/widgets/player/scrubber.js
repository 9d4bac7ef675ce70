// The scrubber: a slider over the beats, with words at the important ones.

import { div, html, span } from "./shapes.js";

export class Scrubber {
  #slider = html("input", { type: "range", min: "0", ariaLabel: "Position in the run" });
  #labels = html("div", { className: "labels", ariaHidden: "true" });
  #count = span("position");
  #time = html("span", { className: "time", title: "Simulated time" });
  element = div("scrubber", html("div", {}, this.#labels, this.#slider), this.#count, this.#time);
  #observer = new ResizeObserver(() => this.#thin());

  /** @param {(number: number) => void} seek */
  constructor(seek) {
    this.#slider.oninput = () => seek(this.#slider.valueAsNumber);
    this.#observer.observe(this.#labels);
  }

  /**
   * Only the beats that have been seen get their words: a later one would give away what happens.
   * @param {Script} script
   * @param {number} number The current beat.
   * @param {number} seen The furthest beat that has been shown.
   */
  show({ stops, is_live, is_own, counts_from = 1 }, number, seen) {
    const last = stops.length - 1;
    /** @param {number} index */
    const percent = (index) => `${(100 * index) / (last || 1)}%`;
    this.#slider.max = String(last);
    this.#slider.value = String(number);
    this.#slider.disabled = last === 0 || is_live;
    this.#count.textContent = `${number + counts_from} of ${last + counts_from}`;
    this.#slider.ariaValueText = this.#count.textContent;
    this.element.style.setProperty("--done", percent(number));
    // In the user's own run, routine labels would crowd out those of the actions.
    const routine = is_own ? ["commit", "timeout"] : [];
    const marked = stops.flatMap(({ label, kind = "" }, index) =>
      label && !routine.includes(kind) ? [{ label, index }] : [],
    );
    // Otherwise "healed" could be the last word on a network that is partitioned again.
    const network = stops.findLastIndex(
      ({ kind }, index) => index <= number && (kind === "partition" || kind === "heal"),
    );
    const marks = marked.slice(-40).map(({ label, index }) => {
      const mark = html("span", {}, html("span", {}, index <= seen ? label : ""));
      mark.style.setProperty("--at", percent(index));
      mark.classList.toggle("late", index > 0.9 * last); // its words keep clear of the time
      mark.dataset.distance = String(index === network ? -1 : Math.abs(index - number));
      return mark;
    });
    this.#labels.replaceChildren(...marks);
    this.#thin();
  }

  /** @param {string} time */
  showTime(time) {
    this.#time.textContent = time;
  }

  /** Hide the words that would overlap; those nearest to the current beat stay. */
  #thin() {
    /** @type {DOMRect[]} */
    const taken = [];
    const marks = /** @type {HTMLElement[]} */ ([...this.#labels.children]);
    marks.sort((one, other) => Number(one.dataset.distance) - Number(other.dataset.distance));
    for (const mark of marks) {
      const box = mark.children[0].getBoundingClientRect();
      const isCovered = taken.some((other) => box.left < other.right + 10 && other.left < box.right + 10);
      mark.classList.toggle("covered", isCovered);
      if (!isCovered && box.width) taken.push(box);
    }
  }

  close() {
    this.#observer.disconnect();
  }
}

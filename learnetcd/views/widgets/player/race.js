// The race of the election timers, in slow motion. Python says which beats begin with one (`beats/race.py`).
//
// The whole beat is known by then. So that nothing names the winner, the stage shows `race.shown` in its place.

import { schedule } from "./schedule.js";

/** A hidden page gets no frames, and must not find the race over when it returns. */
const LONGEST_FRAME_MS = 500;

export class Race {
  #plan;
  #schedule;
  #host;
  #nowMs;
  #speed = 0;
  #advancedAt = 0;
  #request = 0;

  /** It is frozen until `run` is called.
   * @param {Beat} beat @param {RacePlan} plan @param {{onFrame: () => void, onEnd: () => void}} host */
  constructor(beat, plan, host) {
    this.beat = beat;
    this.#plan = plan;
    this.#host = host;
    this.#nowMs = plan.times_ms[0];
    this.#schedule = schedule(beat);
    for (const { times, frames } of this.#schedule.hops) {
      times.drained = times.changes; // the timers keep pace with the clock, however long the messages fly
      frames.ready = { ...frames.ready, meters: [] }; // the bars replace the tally of a failed election
    }
  }

  /** The cluster's time. */
  get nowMs() {
    return Math.floor(this.#nowMs);
  }

  /** The beat as far as it has been shown. @returns {Beat} */
  get shown() {
    const { caption } = this.#plan;
    const after = { ...this.#schedule.hops[this.#hop].frames.ready, now_ms: this.nowMs };
    const text = { caption, sentence: [caption], aside: "", why: "", citation: "" };
    return { ...this.beat, ...text, last: this.beat.first - 1, after, subjects: [], code: undefined };
  }

  /** What the picture draws. */
  get instant() {
    const [startMs, endMs] = this.#plan.times_ms.slice(this.#hop);
    const { begins, changes } = this.#schedule.hops[this.#hop].times;
    const time = begins + ((changes - begins) * (this.#nowMs - startMs)) / (endMs - startMs);
    return { beat: { ...this.beat, subjects: [] }, schedule: this.#schedule, time, isRace: true };
  }

  /** The time in the beat's animation at which the timer runs out. */
  get endTime() {
    return this.#schedule.hops[this.#plan.times_ms.length - 2].times.changes;
  }

  /** A speed of 0 freezes the race. @param {number} speed */
  run(speed) {
    if (speed === this.#speed) return;
    this.#speed = speed;
    this.#advancedAt = performance.now();
    cancelAnimationFrame(this.#request);
    if (speed) this.#request = requestAnimationFrame(() => this.#advance());
  }

  get #hop() {
    return this.#plan.times_ms.findLastIndex((startMs) => startMs <= this.#nowMs);
  }

  #advance() {
    const { times_ms, seconds } = this.#plan;
    const endMs = times_ms[times_ms.length - 1];
    const now = performance.now();
    const fraction = (this.#speed * Math.min(now - this.#advancedAt, LONGEST_FRAME_MS)) / (1000 * seconds);
    const nextMs = this.#nowMs + fraction * (endMs - times_ms[0]);
    if (nextMs >= endMs) return this.#host.onEnd();
    this.#nowMs = nextMs;
    this.#advancedAt = now;
    this.#request = requestAnimationFrame(() => this.#advance());
    this.#host.onFrame();
  }
}

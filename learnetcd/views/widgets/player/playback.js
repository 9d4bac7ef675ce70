// Playback: which beats are played, the pause between two beats, the speeds, and the simulated time.

import { prefersStillness } from "./picture.js";
import { button, span } from "./shapes.js";

/** While playing, the time to read a caption. */
const READING_MS = 700;
const READING_MS_PER_WORD = 90;
/** After a longer jump, only the last beat is played. */
const MOST_BEHIND = 6;

/** The captions of a cluster at rest. @param {Beat} beat */
const isAtRest = ({ kind, topic }) => kind === "idle" || topic === "idle" || topic === "stalled";

/** If Python has gone a few beats ahead of the shown one, they are played in order, starting with this one.
 * @type {(script: Script, beat: Beat, old: Script, shown: Beat) => number} */
export function firstToPlay(script, beat, old, shown) {
  if (script.is_single_step || prefersStillness()) return script.number;
  // Of several typed lines, only the last one is played.
  const typedAt = (script.prompt?.received !== old.prompt?.received && script.prompt?.typed_at) || 0;
  const played = Math.max(shown.last, Math.min(typedAt, beat.last - 1));
  const first = script.stops.findIndex(({ step }) => step > played);
  return script.number - first <= MOST_BEHIND ? first : script.number;
}

/** How long Play waits after a beat, at normal speed. In a recorded run, heartbeats may have a caption of their own.
 * @type {(beat: Beat, reason: string, isRecorded: boolean) => number} */
export function pauseMs(beat, reason, isRecorded) {
  const isIdle = beat.is_idle && (!isRecorded || isAtRest(beat));
  if (isIdle) {
    const isAnimated = beat.flights.length > 0 && !beat.board && !prefersStillness();
    return isAnimated ? 0 : READING_MS;
  }
  const words = `${beat.caption} ${reason}`.trim().split(" ");
  return READING_MS + READING_MS_PER_WORD * words.length;
}

/** The beat that Back goes to, which skips a long idle stretch. @type {(stops: Script["stops"], number: number) => number} */
export const unfoldedBefore = (stops, number) =>
  stops.findLastIndex(({ is_folded }, index) => index < number && (!is_folded || index === 0));

/** The simulated time, as in `1.250 s`. @param {Frame} frame */
export const timeOf = ({ now_ms }) => `${(now_ms / 1000).toFixed(3)} s`;

/** The speed, between the buttons that halve it and double it. */
export class SpeedControl {
  #value = span("");

  /** @param {(factor: number) => void} change */
  constructor(change) {
    const slower = button("−", () => change(0.5), "plain");
    const faster = button("+", () => change(2), "plain");
    slower.ariaLabel = slower.title = "Slower";
    faster.ariaLabel = faster.title = "Faster";
    this.element = span("speed", slower, this.#value, faster);
    this.element.hidden = true;
    this.element.onmousedown = (event) => event.preventDefault(); // it must not disappear with the focus
  }

  /** @type {(speed: number, isPlaying: boolean) => void} */
  show(speed, isPlaying) {
    this.#value.textContent = `${speed}×`;
    this.element.hidden = !isPlaying;
  }
}

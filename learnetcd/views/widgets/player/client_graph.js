// The graph of what clients see (`playground/graph.py`): a dot for each write, and a line for each mark.
// Its scale is fixed and logarithmic, so a slower cluster visibly lifts the dots.

import { clamp, mix } from "./geometry.js";
import { CHARACTER, cross, fitted, line, patch, shape, text } from "./shapes.js";

const LONGEST_MS = 5000;
/** A write that takes this long is drawn as slow. */
export const SLOW_MS = 100;
const LEFT = 58;
const FAILED = 44;

/** @type {(ms: number) => string} */
export const duration = (ms) => (ms < 1000 ? `${ms} ms` : `${Number((ms / 1000).toFixed(1))} s`);

/**
 * Fill an element that has the class `client-graph`, at its present size.
 * @param {HTMLElement} element @param {ClientGraph} graph
 */
export function drawClientGraph(element, { span_ms, now_ms, writes, marks }) {
  const [width, height] = [element.clientWidth || 340, element.clientHeight || 190];
  const [right, bottom] = [width - 6, height - 20];
  /** @param {number} ms */
  const x = (ms) => Math.round(mix(right, LEFT, (now_ms - ms) / span_ms));
  /** @param {number} ms */
  const y = (ms) =>
    Math.round(mix(bottom, FAILED + 10, Math.min(1, Math.log(Math.max(1, ms)) / Math.log(LONGEST_MS))));
  /** @type {(at: number, label: string) => Shape[]} */
  const row = (at, label) => [
    line({ x: LEFT - 4, y: at }, { x: right, y: at }, "grid"),
    text(LEFT - 9, at, label, "end"),
  ];
  // A pending write says something only once it has taken longer than the latest successful one.
  const usual = Math.max(SLOW_MS, writes.findLast(({ outcome }) => outcome === "done")?.latency_ms ?? 0);
  const shown = writes.filter(({ outcome, latency_ms }) => outcome !== "pending" || latency_ms > usual);
  const dots = shown.map(({ sent_ms, latency_ms, outcome }) => {
    if (outcome === "failed") return cross({ x: x(sent_ms), y: FAILED }, 2.5);
    const look = `${outcome}${latency_ms >= SLOW_MS ? " slow" : ""}`;
    return shape("circle", { class: look, cx: x(sent_ms), cy: y(latency_ms), r: 2.8 });
  });
  // The newest labels come first. Each takes the first of two rows that has room.
  const free = [width, width];
  const events = marks.toReversed().flatMap((mark) => {
    const [at, words] = [x(mark.at_ms), fitted(mark.text, width)];
    const half = (words.length * (CHARACTER - 1)) / 2;
    const middle = clamp(at, half, width - half);
    const level = free.findIndex((edge) => middle + half <= edge);
    const stroke = line({ x: at, y: level ? 32 : 16 }, { x: at, y: bottom }, "event");
    if (level < 0) return [stroke];
    free[level] = middle - half - 6;
    return [stroke, text(middle, 8 + 16 * level, words, "event")];
  });
  const axes = [
    ...[10, 100, 1000].flatMap((ms) => row(y(ms), duration(ms))),
    ...row(FAILED, "failed"),
    text(LEFT - 4, height - 9, `${duration(span_ms)} ago`, "start"),
    text(right, height - 9, "now", "end"),
  ];
  const attributes = { viewBox: `0 0 ${width} ${height}`, role: "img", "aria-label": summary(writes) };
  const groups = [axes, events, dots].map((shapes) => shape("g", {}, shapes));
  patch(element, [shape("svg", attributes, groups)]);
}

/** @param {ClientGraph["writes"]} writes */
function summary(writes) {
  const latest = writes.findLast(({ outcome }) => outcome === "done");
  const failures = writes.filter(({ outcome }) => outcome === "failed").length;
  const took = latest ? ` The latest successful one took ${duration(latest.latency_ms)}.` : "";
  return `${failures} of ${writes.length} recent writes failed.${took}`;
}

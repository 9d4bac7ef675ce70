// The stores, at the end of the log rows, by the rules of `learnetcd/view_model/model/stores.py`.

import { sum } from "./geometry.js";
import { STORES } from "./layout.js";
import { frameOf } from "./schedule.js";
import { place, rectangle, shape, text } from "./shapes.js";
import { fitLines, widthOf } from "./typesetting.js";

const GAP = 8;
const NARROW_STORES = 68;
const LINE = 16;
/** A lower box has room for one line. */
const TWO_LINES = 30;

/** One short key leaves more room to the logs. @param {Frame} frame */
export function storesWidthOf({ stores: shown }) {
  if (!shown) return 0;
  const widths = shown.rows.flatMap(({ cells }) => cells.map((cell) => widthOf(cell, "code bold")));
  const isShort = shown.keys.length <= 1 && widths.every((width) => width <= NARROW_STORES - 2 * GAP);
  return isShort ? NARROW_STORES : STORES;
}

/** @type {(moment: Moment) => Shape[]} */
export function stores(moment) {
  const { layout } = moment;
  const shown = frameOf(moment).stores;
  if (!shown || !layout.storesWidth) return [];
  const { left, top, row: pitch, width: logsWidth } = layout.logs;
  const width = layout.storesWidth - GAP;
  const height = Math.max(pitch - 6, Math.min(TWO_LINES, pitch - 2));
  const capacity = Math.max(1, Math.floor((2 * height) / TWO_LINES));
  const x = left + logsWidth + GAP + width / 2;
  const columns = columnsOf(shown, width);
  const rows = shown.rows.map((row) => {
    const y = top + (layout.ids.indexOf(row.member) + 0.5) * pitch;
    const note = row.notes.join(", ");
    const hasKeys = row.cells.length > 0 && (!note || capacity > 1);
    const lines = widthOf(note) > width ? note.split(" ") : [note].filter(Boolean);
    // A lone key that is too long takes a spare line, so that its value is not cut off.
    const maxLines = columns.length === 1 && capacity - lines.length > 1 ? 2 : 1;
    const wrapped = (hasKeys ? columns : []).map(({ at, middle, room }) => ({
      middle,
      parts: fitLines(row.cells[at], "code bold", room, maxLines),
      look: row.stale[at] ? "code stale" : "code",
    }));
    const keyLines = wrapped[0]?.parts.length ?? 0;
    const count = lines.length + keyLines;
    const step = Math.min(LINE, height / count - 1);
    const first = (-step * (count - 1)) / 2;
    const cells = wrapped.flatMap(({ middle, parts, look }) =>
      parts.map((part, line) => text(middle, first + step * line, part, look)),
    );
    const look = `store is-${row.state}`;
    return shape("g", { key: `store-${row.member}`, class: look, transform: place({ x, y }) }, [
      shape("title", {}, [...row.cells, note].join("\n").trim()),
      rectangle(width, height, 6),
      ...cells,
      ...lines.map((words, line) => text(0, first + step * (line + keyLines), words, "state")),
    ]);
  });
  return [text(x, top - 11, shown.headings[columns.length], "strong"), ...rows];
}

/** The keys that fit, in the order of their names. @param {Stores} shown @param {number} space */
function columnsOf({ keys, rows }, space) {
  const widths = keys.map((_, at) => {
    const longest = Math.max(...rows.map(({ cells }) => widthOf(cells[at] ?? "", "code bold")));
    return Math.min(space, Math.ceil(longest) + GAP);
  });
  const fitting = [...keys.keys()].filter((at) => sum(widths.slice(0, at + 1)) <= space);
  let edge = -sum(widths.slice(0, fitting.length)) / 2;
  return fitting
    .sort((a, b) => (keys[a] < keys[b] ? -1 : 1))
    .map((at) => {
      edge += widths[at];
      return { at, middle: edge - widths[at] / 2, room: widths[at] - GAP };
    });
}

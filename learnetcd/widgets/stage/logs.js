// The logs: one row of tiles for each member. An outlined tile is in memory, a filled one is on disk,
// and one with a check mark is committed. A new tile flies in from its member.

import { between, mix } from "./geometry.js";
import { roleOf } from "./members.js";
import { find, frameOf, LAND_MS, progress } from "./schedule.js";
import { cross, fitted, group, line, place, rectangle, shape, text } from "./shapes.js";
import { fitLines, widthOf } from "./typesetting.js";

const STATES = { memory: "in memory", disk: "on disk", committed: "committed" };

/** @type {(moment: Moment) => Shape[]} */
export function logs(moment) {
  const { beat, layout } = moment;
  const { left, top, row, columns, column } = layout.logs;
  const indexes = columnsOf(beat.after, columns);
  /** @param {number} index */
  const x = (index) => left + 32 + (indexes.indexOf(index) + 0.5) * column;
  const rows = layout.ids.map((id, number) => {
    const y = top + (number + 0.5) * row;
    const member = find(frameOf(moment), id);
    const look = member && { crashed: "down", leader: "leads" }[member.up ? member.role : roleOf(member)];
    return shape("g", { key: id, class: `row ${look ?? ""}` }, [
      shape("g", { class: "owner", transform: place({ x: left + 14, y }), "data-element": `member-${id}` }, [
        rectangle(30, 22, 11),
        text(0, 0, fitted(member?.name ?? "", 30), "strong"),
      ]),
      ...indexes.flatMap((index) =>
        cell(moment, id, index, { x: x(index), y, width: column - 6, height: row - 6 }),
      ),
    ]);
  });
  return [
    text(left + 14, top - 11, "log", "dim"),
    ...indexes.map((index) => text(x(index), top - 11, String(index), "dim")),
    ...indexes
      .filter((index, place) => index > indexes[place - 1] + 1)
      .map((index) => x(index) - column / 2)
      .map((at) =>
        shape("g", { class: "gap" }, [
          text(at, top - 14, "…", "strong"),
          line({ x: at, y: top }, { x: at, y: top + row * layout.ids.length }),
        ]),
      ),
    ...rows,
  ];
}

/**
 * The last indexes, after those where the logs diverge, as in `Frame.columns`.
 * @type {(frame: Frame, count: number) => number[]}
 */
function columnsOf({ first_index, last_index, diverges_at }, count) {
  const first = Math.max(1, first_index, last_index - count + 1);
  const indexes = Array.from({ length: count }, (_, offset) => first + offset);
  if (!diverges_at || diverges_at >= first) return indexes;
  const start = count > 2 && diverges_at > 1 ? [diverges_at - 1, diverges_at] : [diverges_at];
  return [...start, ...indexes.slice(start.length)];
}

/** One index of one log. @type {(moment: Moment, id: number, index: number, box: Box) => Shape[]} */
function cell(moment, id, index, box) {
  const { beat, layout, schedule, time } = moment;
  const [before, after] = [beat.ready, beat.after].map((frame) =>
    find(frame, id)?.log.find((one) => one.index === index),
  );
  const isCompacted = index <= (find(frameOf(moment), id)?.snapshot_index ?? 0);
  const element = after ? undefined : `entry-${id}-${index}`;
  const key = element ?? index; // a slot that is filled must not keep its highlight
  const slot = shape("g", { key, class: "slot", transform: place(box), "data-element": element }, [
    rectangle(box.width, box.height, 6, isCompacted ? "compacted" : undefined),
    isCompacted && !after && text(0, 0, "snapshot", "dim"),
  ]);
  if (before && before.term === after?.term) {
    return [slot, tile(moment, id, time >= schedule.changes ? after : before, box, 1, 1)];
  }
  const landed = progress(time, schedule.changes, LAND_MS);
  const shapes = [slot];
  if (before && landed < 1) {
    const dropped = { ...before, conflicts: before.conflicts || (landed > 0 && !isCompacted) };
    shapes.push(tile(moment, id, dropped, { ...box, y: box.y + 16 * landed }, 1, 1 - landed));
  }
  if (after && landed > 0) {
    const flying = { ...box, ...between(layout.at(id), box, landed) };
    shapes.push(tile(moment, id, after, flying, mix(0.6, 1, landed), Math.min(1, 4 * landed)));
  }
  return shapes;
}

/** @type {(moment: Moment, id: number, entry: Tile, box: Box, scale: number, opacity: number) => Shape} */
function tile(moment, id, entry, box, scale, opacity) {
  const { beat, button } = moment;
  const { width, height } = box;
  const owner = find(beat.after, id)?.name;
  const label = `entry ${entry.index} at ${owner}: ${entry.text}, term ${entry.term}, ${STATES[entry.state]}`;
  const attributes = {
    key: `${entry.index} ${entry.term}`,
    class: `tile ${entry.state}${entry.conflicts ? " conflicts" : ""}`,
    transform: place(box, scale),
    opacity,
    "data-element": `entry-${id}-${entry.index}`,
    ...button(`entry ${id} ${entry.index}`, label),
  };
  // The band that shows the term is at the bottom of a tall tile, and at the left of a flat one.
  // A tall tile needs both of its lines for a long entry, or for an entry and the one that it replaced.
  const hasTwoLines = height >= 38;
  const isLong = widthOf(entry.text, "code bold") > width - 4;
  const showsLoss = entry.was && (hasTwoLines || beat.after.violation);
  const lineHeight = hasTwoLines ? 16 : 12;
  const hasBand = beat.after.shows_terms !== false;
  const isBandBelow = hasBand && hasTwoLines && !isLong && !showsLoss;
  const room = width - (hasBand && !isBandBelow ? 20 : 4);
  const rows = showsLoss
    ? [fitted(entry.was ?? "", room), fitted(entry.text, room)]
    : fitLines(entry.text, "code bold", room, hasTwoLines ? 2 : 1);
  const band = isBandBelow
    ? { x: 0, y: height / 2 - 10, width: width - 4, height: 16 }
    : { x: 10 - width / 2, y: 0, width: 16, height: height - 4 };
  const x = hasBand && !isBandBelow ? 8 : 0;
  const corner = { x: width / 2 - 4, y: 4 - height / 2 };
  return shape("g", attributes, [
    shape("title", {}, label),
    rectangle(width, height, 6, "face"),
    ...rows.map((words, row) => {
      const look = entry.was && row < rows.length - 1 ? "code was" : "code";
      const y = lineHeight * (row - (rows.length - Number(!isBandBelow)) / 2);
      return text(x, y, words, look);
    }),
    hasBand &&
      group(band, `band band-${entry.term % 4}`, [
        rectangle(band.width, band.height, 4),
        text(0, 0, isBandBelow ? `term ${entry.term}` : String(entry.term)),
      ]),
    (entry.state === "committed" || entry.conflicts) &&
      group(corner, "badge", [
        shape("circle", { r: 8 }),
        entry.conflicts ? cross({ x: 0, y: 0 }, 3) : shape("path", { class: "check", d: "M-4,0L-1,3L4,-3" }),
      ]),
  ]);
}

// The logs: one row of tiles for each member. A hollow tile is in memory, a blue one is on disk, and a green
// one is committed. Its tag has the color of its term. A new tile grows in its slot.
// Entries for which there is no room share one gray tile, a fold.

import { mix } from "./geometry.js";
import { foldText, headingOf, lastCompacted, NAMES } from "./log_columns.js";
import { termColor } from "./log_grid.js";
import { roleOf } from "./members.js";
import { CHANGE_MS, find, frameOf, LAND_MS, nameOf, progress } from "./schedule.js";
import { cross, fitted, group, place, rectangle, shape, text } from "./shapes.js";
import { fitLines, LINE, widthOf } from "./typesetting.js";

const STATES = { memory: "in memory", disk: "on disk", committed: "committed" };
const LEGEND = { memory: "hollow: in memory", disk: "blue: on disk", committed: "green ✓: committed" };

/** @typedef {import("./log_columns.js").Column} Column */
/** @typedef {Column & Box} LogSlot One column of one log. */

const TWO_LINE_HEIGHT = 38;
const THREE_LINE_HEIGHT = 48;
const SMALL_TILE = 64;
const TIGHT_TILE = 46;

/** The columns end with the longest log, so an empty slot is an entry that its member lacks.
 * @type {(moment: Moment, allColumns: Column[]) => Shape[]} */
export function logs(moment, allColumns) {
  const { beat, layout } = moment;
  const lastIndex = Math.max(1, beat.ready.last_index, beat.after.last_index);
  const columns = allColumns.filter(({ first }) => first <= lastIndex);
  const { left, top, row } = layout.logs;
  const rows = layout.ids.map((id, number) => {
    const y = top + (number + 0.5) * row;
    const member = find(frameOf(moment), id);
    const look = member && { crashed: "down", leader: "leads" }[member.up ? member.role : roleOf(member)];
    const isRemoved = member?.membership === "removed";
    return shape("g", { key: id, class: `row ${isRemoved ? "removed" : (look ?? "")}` }, [
      shape("g", { class: "owner", transform: place({ x: left + 14, y }), "data-element": `member-${id}` }, [
        rectangle(30, 22, 11),
        text(0, 0, fitted(member?.name ?? "", 30), "strong"),
      ]),
      ...entries(moment, id, columns, y),
      ...readIndex(moment, id, columns, y),
    ]);
  });
  return [
    text(left + 15, top - 11, columns.length ? "Logs" : "", "strong"),
    ...columns.map((column) => text(column.x, top - 11, headingOf(column), "dim")),
    ...rows,
  ];
}

/** The border of the logs and the stores, with a legend at its foot, or a member's commit, match and next indexes.
 * @type {(moment: Moment, id: number, indexes?: string) => Shape[]} */
export function logsPanel(moment, id, indexes) {
  const { layout } = moment;
  const { left, top, row } = layout.logs;
  const width = layout.logs.width + layout.storesWidth;
  const rows = row * layout.ids.length;
  const { footer } = layout;
  const box = { x: left - 6, y: top - 24, width: width + 11, height: rows + footer + 27 };
  const border = shape("rect", { class: "logs-panel", rx: 9, ...box });
  const frame = frameOf(moment);
  if (Math.round(layout.logs.width) === NAMES) return [border]; // there are no entries to explain
  if (!footer) {
    // A small picture has room for the legend only in the place of the meters.
    const hasMeters = frame.meters.length + moment.beat.after.meters.length > 0;
    if (hasMeters || layout.meters.height < LINE) return [border];
    return [border, text(left, layout.meters.top + LINE / 2, legend(frame, width), "legend dim")];
  }
  const y = top + rows + footer / 2;
  if (!indexes) return [border, text(left, y, legend(frame, width), "legend dim")];
  return [border, text(left + width / 2, y, `${nameOf(frame, id)}: ${indexes}`, "indexes")];
}

/** As much as fits of what the tiles on the screen mean. @type {(frame: Frame, width: number) => string} */
function legend({ members }, width) {
  const parts = Object.entries(LEGEND)
    .filter(([shown]) => members.some(({ log }) => log.some(({ state }) => state === shown)))
    .map(([, words]) => words);
  if (members.some(({ log }) => log.some(({ conflicts }) => conflicts))) parts.unshift("red ✗: conflicts");
  while (parts.length && widthOf(parts.join(" · ")) > width) parts.pop();
  return parts.join(" · ");
}

/** One member's log. @type {(moment: Moment, id: number, columns: Column[], y: number) => Shape[]} */
function entries(moment, id, columns, y) {
  const frame = frameOf(moment);
  const member = find(frame, id);
  const boxes = columns.map((column) => {
    const gap = column.kind === "text" ? 6 : 4;
    return { ...column, y, width: column.width - gap, height: moment.layout.logs.row - 6 };
  });
  const snapshotEnd = member ? lastCompacted(member, frame) : 0;
  const compacted = boxes.filter(({ last }) => last <= snapshotEnd);
  const shapes = boxes.flatMap((box) => {
    if (box.kind !== "fold") return cell(moment, id, box.first, box);
    return compacted.includes(box) ? [] : [fold(member, box)];
  });
  return compacted.length ? [snapshot(id, compacted), ...shapes] : shapes;
}

/** A mark on the entry that a member must apply before it responds to the read on the client's card.
 * It has no words, or the read would seem to be an entry.
 * @type {(moment: Moment, id: number, columns: Column[], y: number) => Shape[]} */
function readIndex(moment, id, columns, y) {
  const frame = frameOf(moment);
  const read = frame.clients.at(-1);
  const index = frame.needs?.find(({ client }) => client === read?.id)?.read_index;
  const column = columns.find(({ first, last }) => first === index && last === index);
  if (!column || read?.member !== id || !moment.layout.showsClient(frame)) return [];
  return [
    group({ x: column.x, y }, "read-index", [
      shape("title", {}, `read index ${index}`),
      rectangle(column.width - 2, moment.layout.logs.row - 2, 7),
    ]),
  ];
}

/** @type {(boxes: Box[]) => Box} */
function across(boxes) {
  const [first, last] = [boxes[0], boxes[boxes.length - 1]];
  const left = first.x - first.width / 2;
  const width = last.x + last.width / 2 - left;
  return { ...first, x: left + width / 2, width };
}

/** Its tooltip lists the entries that the frame has. @type {(member: Member | undefined, box: LogSlot) => Shape} */
function fold(member, box) {
  const attributes = { key: `fold ${box.first}`, transform: place(box) };
  const outline = rectangle(box.width, box.height, 6);
  const words = member && foldText(member, box);
  if (!words) return shape("g", { ...attributes, class: "slot" }, [outline]);
  const lines = member.log
    .filter(({ index }) => box.first <= index && index <= box.last)
    .map((entry) => `${entry.index}: ${entry.text}, term ${entry.term}`);
  return shape("g", { ...attributes, class: "log-fold" }, [
    outline,
    text(0, 0, words),
    shape("title", {}, [`folded: ${headingOf(box)}`, ...lines].join("\n")),
  ]);
}

/** One tile across the entries that a snapshot replaces.
 * @type {(id: number, boxes: Box[]) => Shape} */
function snapshot(id, boxes) {
  const box = across(boxes);
  const { width, height } = box;
  const attributes = {
    key: "snapshot",
    class: "slot",
    transform: place(box),
    "data-element": `snapshot-${id}`,
  };
  return shape("g", attributes, [
    shape("title", {}, "snapshot"),
    rectangle(width, height, 6, "compacted"),
    text(0, 0, ["snapshot", "snap"].find((word) => widthOf(word) < width) ?? "…", "dim"),
  ]);
}

/** One index of one log. @type {(moment: Moment, id: number, index: number, box: LogSlot) => Shape[]} */
function cell(moment, id, index, box) {
  const { beat, schedule, time } = moment;
  const [before, after] = [beat.ready, beat.after].map((frame) =>
    find(frame, id)?.log.find((one) => one.index === index),
  );
  const isCompacted = index <= (find(frameOf(moment), id)?.snapshot_index ?? 0);
  const element = after ? undefined : `entry-${id}-${index}`;
  const key = element ?? index; // a slot that is filled must not keep its highlight
  const slot = shape("g", { key, class: "slot", transform: place(box), "data-element": element }, [
    rectangle(box.width, box.height, 6),
  ]);
  if (before && before.term === after?.term) {
    return [slot, tile(moment, id, time >= schedule.changes ? after : before, box, 1, 1)];
  }
  const landed = progress(time, schedule.changes, LAND_MS);
  const shapes = isCompacted ? [] : [slot];
  if (before && landed < 1) {
    const dropped = { ...before, conflicts: before.conflicts || (landed > 0 && !isCompacted) };
    shapes.push(tile(moment, id, dropped, { ...box, y: box.y + 16 * landed }, 1, 1 - landed));
  }
  if (after && time >= schedule.changes) {
    // On a way from its member, it would cover earlier entries, as if it replaced them.
    const grown = progress(time, schedule.changes, CHANGE_MS);
    shapes.push(tile(moment, id, after, box, mix(0.6, 1, grown), before ? landed : 1));
  }
  return shapes;
}

/** @type {(moment: Moment, id: number, entry: Tile, box: LogSlot, scale: number, opacity: number) => Shape} */
function tile(moment, id, entry, box, scale, opacity) {
  const look = `tile ${entry.state}${entry.conflicts ? " conflicts" : ""}`;
  const face = box.kind === "term" ? narrowFace : wideFace;
  return entryButton(moment, id, entry, { class: look, transform: place(box, scale), opacity }, [
    rectangle(box.width, box.height, 6, "face"),
    ...face(entry, box, moment.beat),
  ]);
}

/** @type {(moment: Moment, id: number, entry: Tile, attributes: object, parts: (Shape | false)[]) => Shape} */
function entryButton({ beat, button }, id, entry, attributes, parts) {
  const owner = find(beat.after, id)?.name;
  const label = `entry ${entry.index} at ${owner}: ${entry.text}, term ${entry.term}, ${STATES[entry.state]}`;
  const identity = {
    key: `${entry.index} ${entry.term}`,
    "data-element": `entry-${id}-${entry.index}`,
    ...button(`entry ${id} ${entry.index}`, label),
  };
  return shape("g", { ...identity, ...attributes }, [shape("title", {}, label), ...parts]);
}

/** Only the state, above the term. @type {(entry: Tile, box: Box, beat: Beat) => (Shape | false)[]} */
function narrowFace(entry, { width, height }, beat) {
  if (beat.after.shows_terms === false) return [badge(entry, { x: 0, y: 0 }, "inset")];
  const offset = Math.min(9, height / 4);
  const band = { x: 0, y: offset, width: width - 4, height: Math.min(16, height / 2 - 2) };
  return [termTag(entry, band, `t${entry.term}`), badge(entry, { x: 0, y: -8 }, "inset")];
}

/** @type {(entry: Tile, box: Box, beat: Beat) => (Shape | false)[]} */
function wideFace(entry, { width, height }, beat) {
  // The band that shows the term is at the bottom of a tall tile, and at the left of a flat one.
  // A tall tile needs both of its lines for a long entry, or for an entry and the one that it replaced.
  const hasTwoLines = height >= TWO_LINE_HEIGHT;
  const isLong = widthOf(entry.text, "code bold") > width - 4;
  const showsLoss = entry.was && (hasTwoLines || beat.after.violation);
  const hasBand = beat.after.shows_terms !== false;
  const hasThreeLines = height >= THREE_LINE_HEIGHT;
  const isBandBelow = hasBand && hasTwoLines && (!isLong || hasThreeLines) && !showsLoss;
  const isFull = isBandBelow && isLong;
  const lineHeight = hasTwoLines && !isFull ? 16 : 12;
  const room = width - (hasBand && !isBandBelow ? 20 : 4);
  const lossMargin = room > SMALL_TILE ? 12 : 0; // a small tile needs every letter
  const rows = showsLoss
    ? [fitted(entry.was ?? "", room - lossMargin), fitted(entry.text, room)]
    : fitLines(entry.text, "code bold", room, hasTwoLines ? 2 : 1);
  const band = isBandBelow
    ? { x: 0, y: height / 2 - 10, width: width - 4, height: 16 }
    : { x: 10 - width / 2, y: 0, width: 16, height: height - 4 };
  const x = hasBand && !isBandBelow ? 8 : 0;
  const term = width < TIGHT_TILE ? `t${entry.term}` : `term ${entry.term}`;
  const inset = width < TIGHT_TILE ? 1 : 4; // there, the text reaches the corner
  const corner = { x: width / 2 - 4, y: inset - height / 2 };
  return [
    ...rows.map((words, row) => {
      const look = entry.was && row < rows.length - 1 ? "code was" : "code";
      const y = lineHeight * (row - (rows.length - 1) / 2) - (isBandBelow ? 8 : 0);
      const isShort = hasTwoLines && widthOf(words, "code bold") < 0.5 * room; // a projector enlarges it
      return text(x, y, words, isShort && !isLong ? `${look} short` : look);
    }),
    hasBand && termTag(entry, band, isBandBelow ? term : briefTerm(entry)),
    // On a flat tile, a badge of the usual size would cover the value.
    hasTwoLines
      ? badge(entry, corner)
      : shape("g", { transform: place({ x: width / 2 - 2, y: 2 - height / 2 }, 0.7) }, [
          badge(entry, { x: 0, y: 0 }),
        ]),
  ];
}

/** @type {(entry: Tile, box: Box, words: string) => Shape} */
const termTag = ({ term }, box, words) =>
  shape("g", { class: "band", style: `fill: ${termColor(term)}`, transform: place(box) }, [
    rectangle(box.width, box.height, 4),
    text(0, 0, words),
  ]);

/** A bare number could be an index, but a narrow band has room for only two characters. @param {Tile} entry */
const briefTerm = ({ term }) => (term < 10 ? `t${term}` : String(term));

/** @type {(entry: Tile, at: Point, look?: string) => Shape | false} */
export function badge({ state, conflicts }, at, look = "") {
  const disc = shape("circle", { r: 8 });
  if (conflicts) return group(at, "badge", [disc, cross({ x: 0, y: 0 }, 3)]);
  const check = shape("path", { class: "check", d: "M-4,0L-1,3L4,-3" });
  return state === "committed" && group(at, `badge ${look}`, [disc, check]);
}

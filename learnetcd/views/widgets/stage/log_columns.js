// The columns of the logs, by the rules of `learnetcd/stepping/stage/frames/log_columns.py`. The caption's entry is wide.
// The others shrink to their term and state, the oldest first, and are left out only after that.

import { clamp, sum } from "./geometry.js";
import { widthOf } from "./typesetting.js";

/** @typedef {{index: number, x: number, width: number}} Column `x` is its center. */

/** The room for the members' names. */
export const NAMES = 32;
/** A narrower column has no text. */
export const MIN_TEXT_COLUMN = 64;
const NARROW_COLUMN = 24;
const PLAIN_COLUMN = 76;
const READABLE_COLUMN = 130;
const MAX_COLUMN = 260;
/** A short log has equal columns, and empty slots up to this number. */
const MAX_EVEN_COLUMNS = 5;
const TWO_LINE_ROW = 44;

/** The columns for the whole of a beat. @type {(beat: Beat, area: Layout["logs"]) => Column[]} */
export function columnsOf(beat, { left, width, row }) {
  const room = Math.floor(width - NAMES);
  const widths = evenColumns(beat.after, room, row) ?? unevenColumns(beat, room, row);
  let edge = left + NAMES;
  return [...widths].map(([index, width]) => {
    edge += width;
    return { index, x: edge - width / 2, width };
  });
}

/** The width in which every entry of a frame has its text. @param {Frame} frame */
export const wholeWidth = (frame) => NAMES + frame.last_index * columnWidth(tilesOf(frame), TWO_LINE_ROW);

/** @type {(frame: Frame, room: number, row: number) => Map<number, number> | undefined} */
function evenColumns(frame, room, row) {
  const count = clamp(Math.floor(room / columnWidth(tilesOf(frame), row)), 2, MAX_EVEN_COLUMNS);
  if (frame.last_index > count) return undefined;
  return new Map(Array.from({ length: count }, (_, offset) => [offset + 1, room / count]));
}

/** @type {(beat: Beat, room: number, row: number) => Map<number, number>} */
function unevenColumns(beat, room, row) {
  const frame = beat.after;
  const narrow = Math.max(NARROW_COLUMN, widthOf(String(frame.last_index)) + 6);
  const subject = wideIndex(beat);
  const wanted = new Map();
  for (const index of knownIndexes(frame)) {
    const tiles = tilesOf(frame).filter((tile) => tile.index === index);
    if (index === subject) wanted.set(index, oneLineWidth(tiles));
    else wanted.set(index, tiles.length ? columnWidth(tiles, row) : narrow);
  }
  return fitColumns(frame, wanted, subject, room, narrow, READABLE_COLUMN);
}

/** @param {Frame} frame */
const tilesOf = (frame) => frame.members.flatMap(({ log }) => log);

/** @param {string[]} texts */
const longest = (texts) => Math.max(0, ...texts.map((text) => widthOf(text, "code bold")));

/** With room for the entries that these have replaced. @param {Tile[]} tiles */
function oneLineWidth(tiles) {
  const margins = tiles.some(({ was }) => was) ? 40 : 28;
  return clamp(
    longest(tiles.flatMap(({ text, was }) => [text, was ?? ""])) + margins,
    PLAIN_COLUMN,
    MAX_COLUMN,
  );
}

/** A tall tile can break its text into two lines. @type {(tiles: Tile[], row: number) => number} */
function columnWidth(tiles, row) {
  if (row < TWO_LINE_ROW) return oneLineWidth(tiles);
  const length = longest(tiles.map(({ text }) => text));
  const twoLines = clamp(Math.ceil(length / 2) + 44, 116, 150);
  return clamp(length + 14, PLAIN_COLUMN, twoLines);
}

/** @param {Frame} frame */
function knownIndexes(frame) {
  const indexes = new Set(tilesOf(frame).map(({ index }) => index));
  for (let index = Math.max(1, frame.first_index); index <= frame.last_index; index++) indexes.add(index);
  return [...indexes].sort((a, b) => a - b);
}

/** @type {(beat: Beat) => number} */
export function wideIndex({ after: frame, subjects = [], subject_index = 0 }) {
  const named = frame.members.flatMap(({ id, log }) =>
    log.filter(({ index }) => subjects.includes(`entry-${id}-${index}`)),
  );
  const overwritten = named.filter(({ was }) => was);
  if (overwritten.length) return Math.min(...overwritten.map(({ index }) => index));
  if (knownIndexes(frame).includes(subject_index)) return subject_index;
  return named.length ? Math.max(...named.map(({ index }) => index)) : frame.last_index;
}

/** @type {(frame: Frame, wanted: Map<number, number>, subject: number, room: number, narrow: number,
 *   readable: number) => Map<number, number>} */
export function fitColumns(frame, wanted, subject, room, narrow, readable) {
  /** @param {number} index */
  const wide = (index) => wanted.get(index) ?? narrow;
  /** @param {Iterable<number>} indexes */
  const newestFirst = (indexes) => [...indexes].sort((a, b) => b - a);
  const least = Math.min(wide(subject), readable, Math.floor(room / 2));
  const difference = frame.diverges_at || Math.min(...frame.members.map((one) => one.last_index)) + 1;
  const ranked = new Set([difference, frame.last_index, difference - 1, ...newestFirst(wanted.keys())]);
  const others = [...ranked]
    .filter((index) => wanted.has(index) && index !== subject)
    .slice(0, Math.max(1, Math.floor((room - least) / narrow)));
  const widths = new Map(others.map((index) => [index, narrow]));
  widths.set(subject, Math.min(wide(subject), room - narrow * others.length));
  for (const index of newestFirst(others)) {
    if (sum([...widths.values()]) - narrow + wide(index) > room) break;
    widths.set(index, wide(index));
  }
  return new Map([...widths].sort(([a], [b]) => a - b));
}

/** The committed entries at the `narrow` indexes, by term, except for any that stand out.
 * @type {(member: {id: number, log: Tile[]}, narrow: number[], subjects: string[]) => Tile[][]} */
export function committedStretches({ id, log }, narrow, subjects) {
  /** @type {Tile[][]} */
  const stretches = [];
  for (const tile of log) {
    const standsOut = tile.conflicts || subjects.includes(`entry-${id}-${tile.index}`);
    if (standsOut || tile.state !== "committed" || !narrow.includes(tile.index)) continue;
    const previous = stretches.at(-1)?.at(-1);
    if (previous?.index !== tile.index - 1 || previous.term !== tile.term) stretches.push([]);
    stretches.at(-1)?.push(tile);
  }
  return stretches;
}

/** A column's heading: `…3` if earlier ones are left out, and none inside every snapshot.
 * @type {(frame: Frame, index: number, first: number) => string} */
export function indexLabel(frame, index, first) {
  if (index === first) return index > 1 ? `…${index}` : String(index);
  const isInside = frame.members.every(
    ({ log, snapshot_index }) => index < snapshot_index && log.every((tile) => tile.index > index + 1),
  );
  return isInside ? "" : String(index);
}

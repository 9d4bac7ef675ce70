// The columns of the logs, by the rules of `learnetcd/view_model/facts/log_columns.py`.
// An entry is readable, or it is in a fold: one narrow column for a range of indexes.

import { clamp, sum } from "./geometry.js";
import { widthOf } from "./typesetting.js";

/** @typedef {{first: number, last: number, width: number, kind: string}} IndexRange */
/** @typedef {IndexRange & {x: number}} Column `x` is its center. */
/** @typedef {{whole: Map<number, number>, readable: number, least: number, even: number, term: number,
 *   snapshot: number, fold: number, digit: number}} Widths */

/** The room for the members' names. */
export const NAMES = 32;
const TERM_COLUMN = 28;
const FOLD_COLUMN = 38;
const MIN_TEXT_COLUMN = 54;
const TIGHT_COLUMN = 34;
const PLAIN_COLUMN = 76;
const LEAST_COLUMN = 84;
const READABLE_COLUMN = 108;
const MAX_COLUMN = 260;
/** A short log has equal columns, and empty slots up to this number. */
const MAX_EVEN_COLUMNS = 5;
const TWO_LINE_ROW = 44;

/** The columns for the whole of a beat. @type {(beat: Beat, area: Layout["logs"]) => Column[]} */
export function columnsOf(beat, { left, width, row }) {
  const room = Math.floor(width - NAMES);
  if (room < TERM_COLUMN) return []; // the stores have taken their place
  const named = namedIndexes(beat);
  const widths = measure(beat.after, named, row);
  let columns = evenColumns(beat.after, room, row) ?? fitColumns(beat.after, named, widths, room);
  if (beat.after.stores && row >= TWO_LINE_ROW && columns.some(({ kind }) => kind !== "text"))
    columns = fitColumns(beat.after, named, tighten(widths, beat.after), room);
  let edge = left + NAMES;
  return columns.map((column) => {
    edge += column.width;
    return { ...column, x: edge - column.width / 2 };
  });
}

/** The width in which every entry of a frame has its text. @param {Frame} frame */
export const wholeWidth = (frame) => NAMES + frame.last_index * evenWidth(frame, TWO_LINE_ROW);

/** @type {(frame: Frame, row: number) => number} */
const evenWidth = (frame, row) => Math.max(PLAIN_COLUMN, columnWidth(tilesOf(frame), row));

/** @type {(frame: Frame, room: number, row: number) => IndexRange[] | undefined} */
function evenColumns(frame, room, row) {
  const count = clamp(Math.floor(room / evenWidth(frame, row)), 2, MAX_EVEN_COLUMNS);
  if (frame.last_index > count) return undefined;
  const indexes = Array.from({ length: count }, (_, offset) => offset + 1);
  return indexes.map((index) => ({ first: index, last: index, width: room / count, kind: "text" }));
}

/** @type {(frame: Frame, named: number[], row: number) => Widths} */
function measure(frame, named, row) {
  const labels = [String(frame.last_index), ...frame.members.map((member) => `t${member.term}`)];
  const term = Math.max(TERM_COLUMN, ...labels.map((label) => widthOf(label, "bold") + 6));
  const whole = new Map();
  for (const index of new Set(tilesOf(frame).map((tile) => tile.index))) {
    const tiles = tilesAt(frame, index);
    const width = columnWidth(tiles, row);
    const hasOnlyTerms = frame.shows_terms !== false && tiles.every((tile) => tile.text === `t${tile.term}`);
    const isOneLine = tiles.some(({ was }) => was) || (index === named[0] && width > READABLE_COLUMN);
    if (hasOnlyTerms) whole.set(index, term);
    else whole.set(index, isOneLine ? oneLineWidth(tiles) : width);
  }
  return {
    whole,
    readable: READABLE_COLUMN,
    least: LEAST_COLUMN,
    even: PLAIN_COLUMN,
    term,
    snapshot: PLAIN_COLUMN,
    fold: FOLD_COLUMN,
    digit: widthOf("0"),
  };
}

/** Beside the stores, a short entry gives up its margins before another is folded.
 * @type {(widths: Widths, frame: Frame) => Widths} */
function tighten(widths, frame) {
  const whole = new Map(widths.whole);
  for (const [index, width] of whole) {
    const length = longest(tilesAt(frame, index).map(({ text }) => text));
    if (width === MIN_TEXT_COLUMN) whole.set(index, Math.max(TIGHT_COLUMN, Math.ceil(length) + 11));
  }
  return { ...widths, whole, fold: TIGHT_COLUMN };
}

/** @type {(frame: Frame, index: number) => Tile[]} */
const tilesAt = (frame, index) => tilesOf(frame).filter((tile) => tile.index === index);

/** @param {Iterable<number>} numbers */
const ascending = (numbers) => [...new Set(numbers)].sort((a, b) => a - b);

/** @param {Frame} frame */
const tilesOf = (frame) => frame.members.flatMap(({ log }) => log);

/** @param {string[]} texts */
const longest = (texts) => Math.max(0, ...texts.map((text) => widthOf(text, "code bold")));

/** With room for the entries that these have replaced. @param {Tile[]} tiles */
function oneLineWidth(tiles) {
  const margins = tiles.some(({ was }) => was) ? 40 : 28;
  return clamp(
    longest(tiles.flatMap(({ text, was }) => [text, was ?? ""])) + margins,
    MIN_TEXT_COLUMN,
    MAX_COLUMN,
  );
}

/** A tall tile can break its text into two lines. @type {(tiles: Tile[], row: number) => number} */
function columnWidth(tiles, row) {
  if (row < TWO_LINE_ROW) return oneLineWidth(tiles);
  const length = longest(tiles.map(({ text }) => text));
  const twoLines = clamp(Math.ceil(length / 2) + 44, 116, 150);
  return clamp(length + 14, MIN_TEXT_COLUMN, twoLines);
}

/** @param {Frame} frame */
function knownIndexes(frame) {
  const indexes = new Set(tilesOf(frame).map(({ index }) => index));
  for (let index = Math.max(1, frame.first_index); index <= frame.last_index; index++) indexes.add(index);
  return [...indexes].sort((a, b) => a - b);
}

/** The indexes of a caption's entries: any overwritten ones, its subject, then the newest.
 * @type {(beat: Beat) => number[]} */
export function namedIndexes({ after: frame, subjects = [], subject_index = 0 }) {
  const named = frame.members.flatMap(({ id, log }) =>
    log.filter(({ index }) => subjects.includes(`entry-${id}-${index}`)),
  );
  const indexes = ascending(named.filter(({ was }) => was).map(({ index }) => index));
  if (tilesAt(frame, subject_index).length) indexes.push(subject_index);
  indexes.push(...ascending(named.map(({ index }) => index)).reverse());
  return [...new Set(indexes)];
}

/** Give the room to what matters most.
 * @type {(frame: Frame, named: number[], widths: Widths, room: number) => IndexRange[]} */
export function fitColumns(frame, named, widths, room) {
  const columns = fit(frame, named, widths, room, true);
  if (!frame.follows_requests || !countGaps(columns)) return columns;
  const plain = fit(frame, named, widths, room, false);
  return countGaps(plain) < countGaps(columns) ? plain : columns;
}

/** How many single entries are folded between two visible ones. @param {IndexRange[]} columns */
function countGaps(columns) {
  const isVisible = columns.map(({ kind }) => kind !== "fold");
  return columns.filter(
    ({ first, last }, at) => first === last && !isVisible[at] && isVisible[at - 1] && isVisible[at + 1],
  ).length;
}

/** During an election, the last index of each running member, which decides its vote.
 * @param {Frame} frame */
function comparedIndexes({ members }) {
  if (!members.some(({ status }) => status === "candidate" || status === "pre-vote")) return [];
  return members.filter(({ up }) => up).map(({ last_index }) => last_index);
}

/** @type {(frame: Frame, named: number[], widths: Widths, room: number, explainsStores: boolean) => IndexRange[]} */
function fit(frame, named, widths, room, explainsStores) {
  const newest = ascending(widths.whole.keys()).reverse();
  const conflicts = ascending(newest).filter((index) => isConflict(tilesAt(frame, index)));
  const unsettled = newest.filter((index) => tilesAt(frame, index).some((one) => one.state !== "committed"));
  const ends = ascending(frame.members.map((member) => member.last_index).filter(Boolean));
  const difference = frame.diverges_at || (ends[0] ?? 0) + 1;
  const subject = [...named, ...newest].slice(0, 1);
  const ranked = [...named, difference, ...newest];
  const snapshotEnds = frame.members.map((member) => lastCompacted(member, frame));

  const plan = new Plan(frame.last_index, widths, room);
  if (!plan.show(newest, widths.readable)) {
    plan.show(conflicts.slice(0, 1), widths.term);
    if (frame.follows_requests && !conflicts.length) {
      const counted = frame.meters.filter(({ kind }) => kind === "commit").map(({ index }) => index);
      plan.showEach([...named.slice(0, 2), ...comparedIndexes(frame), ...counted], widths.least);
      const committed = Math.max(...frame.members.map(lastCommitted));
      plan.splitAfter(committed);
      if (explainsStores) plan.show([committed], widths.least);
    }
    plan.show(subject, widths.least);
    plan.splitAfter(difference - 1);
    plan.show([difference], widths.least);
    plan.show(newest.slice(0, 1), widths.least);
    plan.showEach(conflicts, widths.term);
    plan.showEach(named, widths.least);
    plan.show(conflicts, widths.least);
    const later = newest.filter((index) => index > difference);
    plan.show(later, widths.least);
  }
  for (const end of snapshotEnds) plan.splitAfter(end);
  plan.widen(ranked, widths.readable);
  plan.showEach(
    unsettled.filter((index) => !conflicts.includes(index)),
    widths.readable,
  );
  for (const end of ends) plan.splitAfter(end);
  plan.widen(subject, room);
  plan.showEach(newest, widths.readable);
  plan.widen(ranked, room);
  plan.pad();
  const columns = plan.columns(plan.shown, plan.splits);
  if (columns[0]?.kind === "fold" && columns[0].last <= Math.max(...snapshotEnds)) {
    const spare = room - sum(columns.slice(1).map(({ width }) => width));
    columns[0].width = Math.max(columns[0].width, Math.min(spare, widths.snapshot));
  }
  return columns;
}

/** @param {Member} member */
const lastCommitted = ({ log, commit_index }) =>
  Math.max(commit_index, ...log.filter(({ state }) => state === "committed").map(({ index }) => index));

/** @param {Tile[]} tiles */
const isConflict = (tiles) => tiles.some((tile) => tile.conflicts || tile.term !== tiles[0].term);

/** Starts with everything in one fold, and accepts each change that still fits. */
class Plan {
  /** @type {Map<number, number>} */
  shown = new Map();
  /** @type {number[]} */
  splits = [];

  /** @param {number} lastIndex @param {Widths} widths @param {number} room */
  constructor(lastIndex, widths, room) {
    this.lastIndex = lastIndex;
    this.widths = widths;
    this.room = room;
  }

  /** @param {number[]} indexes @param {number} limit */
  show(indexes, limit) {
    const shown = new Map(this.shown);
    for (const index of indexes) {
      const whole = this.widths.whole.get(index);
      if (whole) shown.set(index, Math.max(shown.get(index) ?? 0, Math.min(limit, whole)));
    }
    return this.#accept(shown, this.splits);
  }

  /** @param {number[]} indexes @param {number} limit */
  showEach(indexes, limit) {
    for (const index of indexes) if (!this.show([index], limit)) break;
  }

  /** @param {number[]} indexes @param {number} limit */
  widen(indexes, limit) {
    for (const index of indexes) {
      const spare = this.#spare(new Map(this.shown).set(index, 0), this.splits);
      if ((this.shown.get(index) ?? 0) > this.widths.term) this.show([index], Math.min(limit, spare));
    }
  }

  /** @param {number} index */
  splitAfter(index) {
    this.#accept(this.shown, [...this.splits, index]);
  }

  pad() {
    const shown = new Map(this.shown);
    for (const [index, width] of this.shown) {
      if (width > this.widths.term) shown.set(index, Math.max(width, this.widths.even));
    }
    this.#accept(shown, this.splits);
  }

  /** @param {Map<number, number>} shown @param {number[]} splits @returns {IndexRange[]} */
  columns(shown, splits) {
    const { term, fold, digit } = this.widths;
    const sides = [...shown.keys()].flatMap((index) => [index - 1, index]);
    const edges = ascending([0, this.lastIndex, ...splits, ...sides]).filter((one) => one <= this.lastIndex);
    return edges.slice(1).map((last, place) => {
      const first = edges[place] + 1;
      const width = shown.get(last);
      if (width !== undefined) return { first, last, width, kind: width > term ? "text" : "term" };
      const extra = digit * Math.max(0, headingOf({ first, last }).length - "1–9".length);
      return { first, last, width: fold + extra, kind: "fold" };
    });
  }

  /** @param {Map<number, number>} shown @param {number[]} splits */
  #spare(shown, splits) {
    return this.room - sum(this.columns(shown, splits).map(({ width }) => width));
  }

  /** @param {Map<number, number>} shown @param {number[]} splits */
  #accept(shown, splits) {
    if (this.#spare(shown, splits) < 0) return false;
    this.shown = shown;
    this.splits = splits;
    return true;
  }
}

/** @param {{first: number, last: number}} column */
export const headingOf = ({ first, last }) => (first === last ? String(first) : `${first}–${last}`);

/** What a member has in a fold: `… ✓` if it is all committed, `1–5` if its log ends inside.
 * @type {(member: Member, fold: IndexRange) => string} */
export function foldText(member, { first, last }) {
  const { log, last_index } = member;
  if (last_index < first) return "";
  const committed = lastCommitted(member);
  if (last_index < last) return headingOf({ first, last: last_index }) + (last_index <= committed ? "✓" : "");
  if (log.some((tile) => tile.conflicts && tile.index <= last)) return "… ✗";
  return last <= committed ? "… ✓" : "…";
}

/** The index up to which a member has only its snapshot. @type {(member: Member, frame: Frame) => number} */
export function lastCompacted({ log, snapshot_index }, frame) {
  const firstKept = log[0]?.index ?? Infinity;
  const indexes = [...knownIndexes(frame), snapshot_index];
  return Math.max(0, ...indexes.filter((index) => index <= snapshot_index && index < firstKept));
}

// The grid of a board: the widths of its heads and columns. If there is too little room, it tries in turn
// to put the labels above their rows (on a phone), to wrap the text of the tiles, and to split words.
//
//     wide:   label [ a ]--[ b ]        narrow:  label
//            | card |-------+                    [ a ]--[ b ]
//                                                | card |-+

import { clamp, sum } from "./geometry.js";
import { NARROW } from "./layout.js";
import { block, LINE, widest, widthOf, wrap, wrapAll } from "./typesetting.js";

export const TILE_TEXT = "code bold";
export const RING = 54;
const ROOMY_COLUMN = 104;
/** A board with more rows has no height for a second line of a label on each card. */
const CROWDED_ROWS = 5;

/**
 * @param {Board} board
 * @param {number} width
 * @param {boolean} isNarrow Whether the columns start at the left edge, above the cards.
 * @param {number} cardLimit The greatest width of a card.
 */
export function gridOf(board, width, isNarrow, cardLimit = isNarrow ? 204 : Math.min(236, width * 0.33)) {
  const margin = (width < NARROW ? 8 : 14) + (board.rows.some(({ group }) => group) ? 5 : 0);
  const cards = cardsOf(board, cardLimit);
  const cardWidth = Math.max(0, ...[...cards.values()].map((card) => card.width));
  const labels = new Map(
    board.rows
      .filter(({ card }) => !card)
      .map(({ id, label, is_code }) => {
        const spans = wrap(label, is_code ? "code title" : "title", isNarrow ? width - 40 : 200);
        return [id, { ...block(`head ${id}`, "label", spans), element: id }];
      }),
  );
  const axis = block("axis", "label", wrap(board.axis, "muted", width));
  const labelWidth = Math.max(axis.width, ...[...labels.values()].map((label) => label.width));
  const rowIds = new Set(board.rows.map(({ id }) => id));
  const joinsHeads = board.arrows.some(({ source, target }) => rowIds.has(source) && rowIds.has(target));
  const headWidth = isNarrow ? labelWidth : Math.max(labelWidth, cardWidth);
  const beside = margin + headWidth + (joinsHeads ? 34 : isNarrow ? 4 : 10);
  const right = width - margin;

  const starts = isNarrow ? [beside, margin] : [beside];
  const leftmost = isNarrow ? margin : beside;
  const wrapLimits = [130, 100, 80, 64, 56, 48, 40, 32];
  const splitLimits = isNarrow ? [56, 48, 40, 32] : [130, 100, 72];
  const attempts = [
    ...starts.map((left) => ({ left, limit: 200, splitsWords: false })),
    ...wrapLimits.map((limit) => ({ left: leftmost, limit, splitsWords: false })),
    ...splitLimits.map((limit) => ({ left: leftmost, limit, splitsWords: true })),
  ];
  let [left, needs] = [beside, [0]];
  for (const attempt of attempts) {
    [left, needs] = [attempt.left, columnNeeds(board, attempt.limit, attempt.splitsWords)];
    if (left + sum(needs) <= right) break;
  }
  // Notes follow the tiles of their row, so the columns leave room for them if they can.
  const late = [...board.tiles, ...board.lines].filter(({ last }) => last >= needs.length - 2);
  const noted = board.rows
    .filter(({ id, card }) => !(card && isNarrow) && late.some(({ row }) => row === id))
    .flatMap(({ notes }) => wrapAll(notes, width));
  const room = right - left;
  const noteWidth = noted.length ? widest(noted) + 22 : 0;
  const widths = widen(needs, Math.max(room - noteWidth, Math.min(room, 64 * needs.length)));
  const edges = [left];
  for (const column of widths) edges.push(edges[edges.length - 1] + column);
  /** The left edge of a column. @param {number} column */
  const edge = (column) => edges[clamp(column, 0, widths.length)];
  return {
    margin,
    left,
    right: Math.max(right, edge(widths.length)),
    isNarrow,
    hasLabelsAbove: left === margin,
    /** Whether no tile has to wrap its text. */
    isRoomy: beside + sum(columnNeeds(board, 200, false)) <= right,
    axis,
    cards,
    labels,
    edge,
    /** @param {number} column */
    center: (column) => (edge(column) + edge(column + 1)) / 2,
    /** The right edge of a row's head. @param {string} row */
    headEdge: (row) =>
      cards.has(row) || left === margin
        ? margin + (cards.get(row) ?? labels.get(row) ?? axis).width
        : margin + headWidth,
    /** @param {BoardTile} tile */
    tile({ id, first, last, text, tone, style, was = "" }) {
      const span = edge(last + 1) - edge(first);
      const gap = clamp((widths[first] ?? 0) - (needs[first] ?? 0) + 4, 4, 18);
      const spans = [...wrap(was, "code was", span - gap - 6), ...wrap(text, TILE_TEXT, span - gap - 6)];
      const x = edge(first) + span / 2;
      return { ...block(`tile ${id}`, `value ${tone} ${style}`, spans), element: id, x, width: span - gap };
    },
  };
}

/** All cards have the same width. @type {(board: Board, limit: number) => Map<string, Block>} */
function cardsOf(board, limit) {
  const cards = new Map();
  const maxLines = board.rows.length > CROWDED_ROWS ? 1 : 2;
  let width = 136;
  for (const { id, label, card, member } of board.rows) {
    if (!card) continue;
    const padding = 20 + (card.ring ? RING : 0);
    const spans = [
      ...wrap(label, "title", limit - padding),
      ...wrapAll(card.lines, limit - padding, maxLines),
    ];
    const height = Math.max(spans.length * LINE + 12, card.ring ? RING + 6 : 44);
    width = Math.max(width, widest(spans) + padding);
    const head = block(`head ${id}`, `card ${card.tone}`, spans);
    cards.set(id, { ...head, element: id, member, height, indent: 10, ring: card.ring });
  }
  for (const card of cards.values()) card.width = width;
  return cards;
}

/** The least width of each column, if the text of a tile wraps at `limit` for each of its columns.
 * @type {(board: Board, limit: number, splitsWords: boolean) => number[]} */
function columnNeeds(board, limit, splitsWords) {
  const needs = board.columns.map((label) => (label ? widthOf(label, "bold") + 8 : 10));
  for (const { first, last, text } of board.tiles.toSorted((a, b) => a.last - a.first - b.last + b.first)) {
    const count = last - first + 1;
    const needed = Math.max(16, widest(wrap(text, TILE_TEXT, limit * count, splitsWords))) + 12;
    const missing = needed - sum(needs.slice(first, last + 1));
    for (let column = first; column <= last && missing > 0; column++) needs[column] += missing / count;
  }
  return needs.slice(0, board.columns.length);
}

/** Share the spare room, so that the columns are as equal as they can be.
 * @type {(needs: number[], room: number) => number[]} */
function widen(needs, room) {
  const padding = clamp((room - sum(needs)) / needs.length, 0, 14);
  for (let least = ROOMY_COLUMN; ; least -= 1) {
    const widths = needs.map((need) => Math.max(need + padding, least));
    if (sum(widths) <= room || least <= 0) return widths;
  }
}

// The logs on the whole stage, as `learnetcd/view_model/model/log_grid.py` describes them.
// On a wide stage, each member's status is beside its log. On a narrow one, it is above it.

import { clamp, sum } from "./geometry.js";
import { div, fitted, group, patch, place, rectangle, shape, text } from "./shapes.js";
import { widthOf, wrap } from "./typesetting.js";

const NARROW = 520;
const MARGIN = 8;
const GAP = 3;
const LINE = 17;
const BADGE_HEIGHT = 40;
const SIDE_WIDTH = 176;
const MIN_COLUMN = 21;
const PROJECTED_COLUMN = 56;
const ROOMY_COLUMN = 92;
const MIN_CELL_HEIGHT = 20;
const MAX_CELL_HEIGHT = 52;
/** Below each cell, for its underline and its marks. */
const MARKS_HEIGHT = 15;
const TWO_LINE_HEIGHT = 36;
/** As in `model/palette.py`. */
const TERM_COLORS = 8;
/** @param {number} term */
export const termColor = (term) => `var(--term-${term % TERM_COLORS})`;
/** @type {Record<string, string>} */
const MARK_LOOKS = { "━": "good", "✗": "bad" };

const STATE_MS = 400;
const MAX_BEAT_MS = 3000;

/** @typedef {ReturnType<typeof layOut>} GridLayout */

/** Nothing flies here, so a beat only shows its states one after the other. @param {Hop[]} hops */
export function gridSchedule(hops, speed = 1) {
  const all = [hops[0].frames.before, ...hops.map(({ frames }) => frames.after)].flatMap(
    ({ log_grid }) => log_grid ?? [],
  );
  const states = all.map(({ rows }) => JSON.stringify(rows.map(({ cells, status }) => [cells, status])));
  const grids = all.filter((_, number) => states[number] !== states[number + 1]);
  const end = speed * Math.min(MAX_BEAT_MS, STATE_MS * (grids.length - 1));
  /** @param {number} time */
  const gridAt = (time) =>
    grids[time < end ? Math.floor((Math.max(0, time) / end) * (grids.length - 1)) : grids.length - 1];
  return { gridAt, effect: end, end };
}

/** A grid without a run, such as a table that cannot happen. @param {LogGrid} grid @param {number} width */
export function stillGrid(grid, width) {
  const height = 130 + 64 * grid.rows.length;
  const element = div("le-stage");
  element.style.height = `${height}px`;
  patch(element, [logGrid(grid, { width, height })]);
  return element;
}

/** On a projector, a grid is laid out for the least room that it needs, and then enlarged.
 * @param {LogGrid} grid @param {{width: number, height: number}} size */
export function projectedSize(grid, { width, height }) {
  const needed = BADGE_HEIGHT + grid.rows.length * (MAX_CELL_HEIGHT + MARKS_HEIGHT + MARGIN) + 2 * LINE;
  const leastWidth = Math.max(NARROW, SIDE_WIDTH + (grid.indexes.length + 1) * PROJECTED_COLUMN);
  const zoom = Math.max(1, Math.min(width / leastWidth, height / needed));
  return { width: Math.ceil(width / zoom), height: height / zoom };
}

/**
 * The picture of a grid. One that is too tall is scaled down, because no log may be cut off.
 * @param {LogGrid} grid
 * @param {{width: number, height: number}} size
 * @param {Moment["button"]} button
 */
export function logGrid(grid, size, button = (_, label) => ({ role: "img", "aria-label": label })) {
  const layout = layOut(grid, size.width, size.height);
  const attributes = {
    key: "logs",
    class: "log-grid",
    viewBox: `0 0 ${size.width} ${layout.height}`,
    role: "group",
    "aria-label": "The logs",
  };
  const indexes = layout.indexes.map((index) => {
    const followsGap = index > 1 && !layout.indexes.includes(index - 1);
    return text(
      layout.x(index),
      layout.top - 10 - (layout.isNarrow ? LINE : 0),
      `${followsGap ? "…" : ""}${index}`,
      "dim",
    );
  });
  const rows = grid.rows.map((row, number) =>
    group({ x: 0, y: layout.top + number * layout.pitch + layout.cellHeight / 2 }, "log", [
      ...labels(row, layout, button),
      ...row.cells
        .filter(({ index }) => layout.indexes.includes(index))
        .map((one) => cell(one, row, layout, button)),
    ]),
  );
  const parts = [indexes, rows, footer(layout)].map((shapes) => shape("g", {}, shapes));
  return shape("svg", attributes, parts);
}

/** @param {LogGrid} grid @param {number} width @param {number} height */
function layOut(grid, width, height) {
  const isNarrow = width < NARROW;
  const nameWidth = Math.max(...grid.rows.map(({ name }) => widthOf(name, "title"))) + 12;
  const room = width - 2 * MARGIN - nameWidth - (isNarrow ? 0 : SIDE_WIDTH);
  const indexes = grid.indexes.slice(0, Math.max(1, room / MIN_COLUMN)).sort((one, other) => one - other);
  const commands = grid.rows.flatMap(({ cells }) => cells.map((one) => widthOf(one.text, "code") + 12));
  const column = Math.min(Math.max(ROOMY_COLUMN, ...commands), room / indexes.length);
  const left = MARGIN + nameWidth + (room - column * indexes.length) / 2;

  const lines = footerLines(grid, width - 2 * MARGIN);
  const above = isNarrow ? BADGE_HEIGHT + 2 * LINE : BADGE_HEIGHT - MARGIN;
  const below = LINE * Math.max(lines.length, isNarrow ? 3 : 2) + GAP; // so that the rows rarely move
  const statusHeight = isNarrow ? LINE : 0;
  const spacing = MARKS_HEIGHT + statusHeight;
  const share = (height - above - below + statusHeight) / grid.rows.length;
  const cellHeight = clamp(share - spacing, MIN_CELL_HEIGHT, Math.min(MAX_CELL_HEIGHT, 1.7 * column));
  const pitch = Math.max(cellHeight + spacing, Math.min(share, cellHeight + spacing + MARGIN));
  const rowsHeight = pitch * grid.rows.length - statusHeight;
  const needed = above + rowsHeight + below;
  const top = above + Math.max(0, height - needed) / 2;
  return {
    isNarrow,
    width,
    height: Math.max(height, needed),
    nameWidth,
    indexes,
    column,
    cellHeight,
    pitch,
    left,
    right: left + column * indexes.length,
    top,
    bottom: top + rowsHeight,
    lines,
    /** @param {number} index */
    x: (index) => left + (indexes.indexOf(index) + 0.5) * column,
  };
}

/** A member's name, status and note. @type {(row: LogRow, layout: GridLayout, button: Moment["button"]) => Shape[]} */
function labels({ member, name, role, status, tone, note }, layout, button) {
  const attributes = {
    class: `member ${role === "down" ? "crashed" : role}`,
    transform: place({ x: layout.left - layout.nameWidth / 2 - GAP, y: 0 }),
    "data-element": `member-${member}`,
    ...button(`member ${member}`, `${name}, ${status || role}`),
  };
  const at = layout.isNarrow
    ? { x: layout.left + GAP, y: -(layout.cellHeight + LINE) / 2 }
    : { x: layout.right + 12, y: 0 };
  const noteAt = layout.isNarrow
    ? { x: at.x + widthOf(status, "bold") + MARGIN, y: at.y }
    : { x: at.x, y: LINE };
  const room = layout.width - noteAt.x;
  return [
    shape("g", attributes, [rectangle(layout.nameWidth, 26, 13), text(0, 0, name)]),
    text(at.x, at.y, status, `beside ${tone} ${layout.isNarrow ? "" : "large"}`),
    text(noteAt.x, noteAt.y, fitted(note, room, ""), "beside remark"),
  ];
}

/** @type {(one: LogCell, row: LogRow, layout: GridLayout, button: Moment["button"]) => Shape} */
function cell(one, row, layout, button) {
  const { index, term, marks } = one;
  const [width, height] = [layout.column - GAP, layout.cellHeight];
  const meanings = layout.lines
    .flat()
    .filter(({ symbol }) => symbol && (marks.includes(symbol) || (symbol === "━" && one.is_underlined)))
    .map(({ meaning }) => meaning);
  const label = [`entry ${index} at ${row.name}: term ${term} ${one.text}`.trim(), ...meanings].join(", ");
  const attributes = {
    class: `log-cell ${one.state}${one.is_outlined ? " outlined" : ""}`,
    color: termColor(term),
    "data-element": `entry-${row.member}-${index}`,
    ...(term > 0 && button(`entry ${row.member} ${index}`, label)),
  };
  return shape("g", { key: `cell ${index}`, transform: place({ x: layout.x(index), y: 0 }) }, [
    shape("g", attributes, [
      widthOf(one.text, "code") > width - 28 && shape("title", {}, one.text),
      rectangle(width, height, 5),
      ...contents(one, width, height),
    ]),
    one.is_underlined &&
      group({ x: 0, y: height / 2 + 4 }, "underline", [rectangle(layout.column + 1, 4, 0)]),
    Boolean(marks) && text(0, height / 2 + 8, marks, `symbols ${MARK_LOOKS[marks] ?? ""}`),
  ]);
}

/** The term, and below or beside it as much of the command as fits.
 * @type {(one: LogCell, width: number, height: number) => Shape[]} */
function contents({ term, text: command, state }, width, height) {
  if (state === "snapshot") return [text(0, 0, fitted("snapshot", width), "dim")];
  if (!term) return [];
  const look = width < 26 ? "number small" : "number";
  if (command && height >= TWO_LINE_HEIGHT && width >= 26) {
    return [text(0, -8, String(term), look), text(0, 11, fitted(command, width), "code")];
  }
  if (command && width >= 56) {
    return [text(14 - width / 2, 0, String(term), look), text(12, 0, fitted(command, width - 28), "code")];
  }
  return [text(0, 0, String(term), look)];
}

/** The legend and the summary, wrapped into lines of items. @param {LogGrid} grid @param {number} width */
function footerLines({ legend, summary }, width) {
  /** @param {string} symbol @param {string} meaning @param {string} look */
  const item = (symbol, meaning, look) => ({
    symbol,
    meaning,
    look,
    width: widthOf(symbol + meaning) + LINE,
  });
  /** @type {ReturnType<typeof item>[][]} */
  const lines = [[]];
  for (const [symbol, meaning] of legend) {
    const next = item(symbol, meaning, MARK_LOOKS[symbol] ?? "dim");
    const last = lines[lines.length - 1];
    if (sum([...last, next].map((one) => one.width)) > width) lines.push([next]);
    else last.push(next);
  }
  const rows = summary ? wrap(summary, "", width) : [];
  return [...lines, ...rows.map((row) => [item("", row.text, "")])];
}

/** @type {(layout: GridLayout) => Shape[]} */
function footer({ lines, width, bottom }) {
  return lines.flatMap((items, number) => {
    const widths = items.map((item) => item.width);
    return items.map(({ symbol, meaning, look }, position) => {
      const x = (width - sum(widths) + widths[position]) / 2 + sum(widths.slice(0, position));
      return text(x, bottom + (number + 0.5) * LINE, `${symbol} ${meaning}`.trim(), look);
    });
  });
}

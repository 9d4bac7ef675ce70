// The layout of a board, for a given size: blocks (rectangles with text) and strokes, each with an ID.
//
// A row stacks what it has: its track (tiles, lines and markers), the labels of its markers, a lane for each
// arrow, and its notes unless they fit at the right. A board that needs more room says how much.

import { gridOf } from "./board_grid.js";
import { layOutMap } from "./board_map.js";
import { crossing, routesOf, strokeOf } from "./board_routes.js";
import { clamp, sum } from "./geometry.js";
import { NARROW } from "./layout.js";
import { block, freeSpot, LINE, spread, useForms, widest, wrap, wrapAll } from "./typesetting.js";

/** The corner at the top left, which belongs to the badge of the cluster. */
const BADGE = { width: 126, height: 36 };
const PHONE = 460;
/** A crowded board takes height from its tiles, cards and gaps. */
const LEAST_AIR = -10;

/** @type {(board: Board, width: number, height: number) => BoardLayout} */
export function layOutBoard(board, width, height) {
  if (board.maps) return layOutMap(board, board.maps, width, height);
  useForms(board.forms);
  const grid = gridOf(board, width, width < PHONE || (width < NARROW && height > 0.8 * width));
  const tight = arrange(board, grid, 0, 0);
  // Spare height goes to the tiles and the gaps first, and then above and below the board.
  let air = clamp(Math.floor((height - tight.height) / (board.rows.length + 1.5)), 0, 26);
  while (air > LEAST_AIR && arrange(board, grid, air, 0).height > height) air -= 2;
  const spare = Math.max(0, height - arrange(board, grid, air, 0).height);
  const isRoomy = grid.isRoomy && air >= 8;
  return { ...arrange(board, grid, air, Math.min(spare / 2, 24)), leastHeight: tight.height, isRoomy };
}

/** @type {(board: Board, grid: Grid, air: number, top: number) => Omit<BoardLayout, "leastHeight" | "isRoomy">} */
export function arrange(board, grid, air, top) {
  const tiles = new Map(board.tiles.map((tile) => [tile.id, grid.tile(tile)]));
  const routes = routesOf(board, grid, tiles);
  /** @type {Sheet} */
  const sheet = { board, grid, tiles, routes, air, areas: [], strokes: [], blocks: [...tiles.values()] };
  const axisTop = addHeader(sheet, top);
  let y = axisTop + 22 + air / 4;
  let [groupTop, tilesEnd, tracksEnd] = [y, y, y];
  const detours = routes.filter(({ isDetour }) => isDetour);
  board.rows.forEach((row, number) => {
    const { group } = row;
    if (group && group !== board.rows[number - 1]?.group) {
      [groupTop, y] = [y, addTitle(sheet, row, number, y)];
    }
    // A detour crosses over in the gap next to the row of its tile.
    for (const route of detours) {
      const { near, far } = route;
      if (far.number + Number(near.number >= far.number) !== number) continue;
      route.channel = y + 12;
      y += 12;
    }
    if (detours.some(({ channel }) => channel === y)) y += 8;
    const { bottom, trackEnd } = addRow(sheet, row, number, y);
    if (trackEnd) tracksEnd = trackEnd + 4;
    const hasTiles = board.tiles.some((tile) => tile.row === row.id);
    if (hasTiles || (!row.card && !row.notes.length)) tilesEnd = (trackEnd || bottom) + 4;
    y = bottom + Math.max(3, 5 + air * 0.6);
    if (group && group !== board.rows[number + 1]?.group) {
      const box = area(`group ${group}`, "group", grid.margin - 6, grid.right + 6, groupTop, y);
      sheet.areas.push({ ...box, member: row.member });
      y += 5;
    }
  });
  for (const route of detours) route.channel ||= y;
  for (const { id, first, last, style } of board.bands) {
    const bottom = style === "hatched" && !grid.isNarrow ? Math.max(tracksEnd, tilesEnd) : tilesEnd;
    sheet.areas.push(area(`band ${id}`, style, grid.edge(first), grid.edge(last + 1), axisTop, bottom, id));
  }
  const labels = routes.flatMap(({ label, lane }) => (label ? [{ ...label, y: lane }] : []));
  return {
    areas: sheet.areas,
    strokes: [...sheet.strokes, ...routes.map(strokeOf)],
    blocks: [...sheet.blocks, ...labels],
    width: grid.right + grid.margin,
    height: y + 1,
  };
}

/** @type {(id: string, look: string, left: number, right: number, top: number, bottom: number,
 *   element?: string) => Block} */
function area(id, look, left, right, top, bottom, element) {
  const center = { x: (left + right) / 2, y: (top + bottom) / 2 };
  return { id, element, look, spans: [], ...center, width: right - left, height: bottom - top };
}

/** A line that runs vertically from `start` to `y`, and then horizontally to `end`.
 * @type {(start: Point, y: number, end: number) => Point[]} */
const elbow = (start, y, end) => [start, { x: start.x, y }, { x: end, y }];

/** Add the labels of the bands, the axis and the columns. Returns the top of the axis.
 * @type {(sheet: Sheet, top: number) => number} */
function addHeader({ board, grid, blocks, air }, top) {
  const labels = board.bands
    .filter(({ label }) => label)
    .map(({ id, first, last, style, label }) => {
      const tone = { tinted: "muted", hatched: "muted", framed: "active" }[style];
      const spans = wrap(label, `${tone} bold`, grid.right - grid.margin - 6);
      const x = (grid.edge(first) + grid.edge(last + 1)) / 2;
      return { ...block(`band label ${id}`, "label", spans), element: id, x };
    });
  const isBelowBadge = grid.isNarrow && labels.length > 0;
  let y = top + (isBelowBadge ? BADGE.height : BADGE.height - LINE - 2);
  const lines = spread(labels, isBelowBadge ? grid.margin : BADGE.width, grid.right);
  y = stack(lines, y, blocks);
  const { axis } = grid;
  const isBesideBadge = air < 0 && !grid.hasLabelsAbove && grid.headEdge("") - axis.width >= BADGE.width;
  y = Math.max(y + (isBesideBadge ? 0 : 2), isBesideBadge ? 0 : top + BADGE.height);
  if (!grid.hasLabelsAbove) blocks.push({ ...axis, x: grid.headEdge("") - axis.width / 2, y: y + 11 });
  else if (axis.spans.length) {
    blocks.push({ ...axis, x: grid.margin + axis.width / 2, y: y + LINE / 2 });
    y += LINE;
  }
  board.columns.forEach((label, column) => {
    const isNow = board.bands.some(({ style, last }) => style === "tinted" && last === column);
    const id = `column ${label} ${board.columns.slice(0, column).filter((other) => other === label).length}`;
    const spans = wrap(label, isNow ? "bold" : "muted", Infinity);
    if (label) blocks.push({ ...block(id, "label", spans), x: grid.center(column), y: y + 11 });
  });
  return y;
}

/** Add a group's title, and return its bottom. A remark in parentheses makes way for the arrows that enter.
 * @type {(sheet: Sheet, row: BoardRow, number: number, top: number) => number} */
function addTitle({ grid, routes, blocks }, { id, group }, number, top) {
  /** @type {(key: string, words: string) => Block} */
  const label = (key, words) =>
    block(`${key} ${id}`, "label", wrap(words, "muted bold", grid.right - grid.margin));
  const whole = label("title", group);
  const y = top + 3 + whole.height / 2;
  const above = crossing(routes, number - 0.5);
  const [name, remark] = group
    .split(/ (?=\()/)
    .map((words, index) => label(index ? "remark" : "title", words));
  const start = grid.margin + name.width;
  const isCrossed = remark && above.some((x) => x > start && x < grid.margin + whole.width);
  const x = isCrossed ? freeSpot(remark.width, start, grid.right, start, above) : undefined;
  if (x === undefined) blocks.push({ ...whole, x: grid.margin + whole.width / 2, y });
  else blocks.push({ ...name, x: grid.margin + name.width / 2, y }, { ...remark, x, y });
  return top + whole.height + 5;
}

/** Put lines of blocks below each other, and return their bottom.
 * @type {(lines: Block[][], top: number, blocks: Block[]) => number} */
function stack(lines, top, blocks) {
  let y = top;
  for (const line of lines) {
    blocks.push(...line.map((item) => ({ ...item, y: y + item.height / 2 })));
    y += Math.max(...line.map(({ height }) => height));
  }
  return y;
}

/** @type {(sheet: Sheet, row: BoardRow, number: number, top: number) => {bottom: number, trackEnd: number}} */
function addRow(sheet, row, number, top) {
  const { grid, blocks } = sheet;
  const head = { .../** @type {Block} */ (grid.cards.get(row.id) ?? grid.labels.get(row.id)) };
  const track = trackOf(sheet, row);
  const turns = sheet.routes.filter(({ near }) => near.row === row.id).map(({ turn }) => turn);
  const isCovered = Math.min(track.start, ...turns) < grid.headEdge(row.id) + 4;
  const isLabelAbove = grid.hasLabelsAbove && !row.card && isCovered;
  const isTrackAbove = grid.isNarrow && Boolean(row.card);
  /** The arrows that start at a tile stay with their track. @param {Route} route */
  const isAbove = ({ near }) => isTrackAbove && near.row === row.id && Boolean(near.tile);
  const lanes = lanesOf(sheet, row.id, (route) => !isAbove(route));
  let y = top;
  head.x = grid.headEdge(row.id) - head.width / 2;
  if (isLabelAbove) {
    head.y = y + head.height / 2;
    y += head.height + 2;
  }
  if (isTrackAbove && track.height) {
    const above = lanesOf(sheet, row.id, isAbove);
    const level = above.put(y, true);
    y = above.put(track.put(level, true), false) + 3;
    track.tie(level + track.thickness / 2, y);
  }

  const beside = isTrackAbove ? { height: 0, end: 0 } : track;
  const start = isLabelAbove ? grid.margin - 8 : grid.headEdge(row.id);
  const stacked = beside.height + lanes.height;
  const notes = notesOf(sheet, row, number, start, Math.max(start, beside.end, lanes.end));
  const content = notes?.isBelow ? stacked + notes.height + 2 : Math.max(stacked, notes?.height ?? 0);
  const squeeze = Math.min(0, sheet.air);
  const least = row.card ? head.height + squeeze / 2 : Math.max(head.height, 26 + squeeze * 0.4);
  const height = Math.max(content, isLabelAbove ? 0 : least);
  const first = y + (height - (notes?.isBelow ? content : stacked)) / 2;
  const middle = lanes.put(first, true);
  const trackEnd = isTrackAbove ? y : track.put(middle, false);
  const last = lanes.put(isTrackAbove ? middle : trackEnd, false);
  const level = beside.height ? middle + track.thickness / 2 : y + height / 2;
  if (notes) {
    const inline = clamp(level, y + notes.height / 2, y + height - notes.height / 2);
    blocks.push({ ...notes, y: notes.isBelow ? last + 2 + notes.height / 2 : inline });
  }
  if (row.card) Object.assign(head, { y: y + height / 2, height });
  else if (!isLabelAbove) head.y = Math.max(level, y + head.height / 2);
  blocks.push(head);
  return { bottom: y + height, trackEnd: track.height ? trackEnd : 0 };
}

/** The tiles, lines and markers of a row. @param {Sheet} sheet @param {BoardRow} row */
function trackOf({ board, grid, tiles, air, blocks, strokes }, { id: row, card }) {
  const values = board.tiles.flatMap((tile) => (tile.row === row && tiles.get(tile.id)) || []);
  const lines = board.lines.filter((line) => line.row === row);
  const markers = board.markers.filter((marker) => marker.row === row);
  /** @param {BoardMarker} marker */
  const xOf = ({ style, column }) => (style === "divider" ? grid.edge(column + 1) : grid.center(column));
  /** @param {BoardLine} line */
  const endOf = ({ last, is_cursor }) => grid.edge(last + 1) - (is_cursor ? 2 : 10);
  const labels = markers
    .filter(({ label }) => label)
    .map((marker) => {
      const spans = wrap(marker.label, `${marker.tone} bold`, grid.right - grid.left - 6);
      return { ...block(`marker label ${marker.id}`, "label", spans), element: marker.id, x: xOf(marker) };
    });
  const labelLines = spread(labels, card && grid.isNarrow ? grid.margin + 20 : grid.left, grid.right);
  const tileHeight = Math.max(26 + air * 0.4, ...values.map(({ height }) => height + 4));
  const thickness = values.length || !card ? tileHeight : lines.length + markers.length ? 20 : 0;
  const hang = values.length ? 10 : 1;
  const isEmpty = !values.length && !lines.length && !markers.length;
  return {
    thickness,
    height: isEmpty ? 0 : thickness + (labels.length ? stack(labelLines, hang, []) : 0),
    /** The left and the right edge of everything on the track. */
    start: Math.min(
      ...[...values, ...labels].map(({ x, width }) => x - width / 2),
      ...lines.map(({ first }) => grid.edge(first)),
      ...markers.map((marker) => xOf(marker) - 8),
    ),
    end: Math.max(
      0,
      ...[...values, ...labels].map(({ x, width }) => x + width / 2 + 6),
      ...lines.map(endOf),
      ...markers.map((marker) => xOf(marker) + 8),
    ),
    /** Join the tiles to the card below them. @type {(y: number, cardTop: number) => void} */
    tie(y, cardTop) {
      const end = Math.max(0, ...values.map((value) => value.x));
      const points = elbow({ x: grid.margin + 8, y: cardTop }, y, end);
      if (end) strokes.unshift({ id: `tie ${row}`, look: "tie muted", points });
    },
    /** Give it its position, and return its bottom. @type {(top: number, isAboveCard: boolean) => number} */
    put(top, isAboveCard) {
      if (isEmpty) return top;
      const y = top + thickness / 2;
      for (const value of values) Object.assign(value, { y, height: thickness });
      for (const line of lines) {
        const { id, first, tone, is_cursor } = line;
        const head = isAboveCard || grid.hasLabelsAbove ? grid.margin + 8 : grid.headEdge(row);
        const x = first < 0 ? head : grid.center(first);
        const end = Math.max(x, endOf(line));
        const drop = first < 0 && isAboveCard ? this.height - thickness / 2 + 4 : 0;
        const points = elbow({ x, y: y + drop }, y, end);
        const look = `${is_cursor ? "cursor" : "life"} ${tone}`;
        strokes.push({ id: `line ${id}`, element: id, look, points });
        if (is_cursor) blocks.push(area(`bar ${id}`, `bar ${tone}`, end - 2, end + 2, y - 10, y + 10, id));
      }
      for (const marker of markers) {
        const { id, style, tone } = marker;
        // A point on a tile is on its lower edge, where it leaves the text readable.
        const isOnTile = values.some(({ x, width }) => Math.abs(x - xOf(marker)) < width / 2);
        const [x, level] = [xOf(marker), isOnTile && style !== "divider" ? y + thickness / 2 + 4 : y];
        const [across, down] =
          style === "divider" ? [1.5, thickness / 2 + 4] : style === "dot" ? [5.5, 5.5] : [7, 7];
        const look = `point ${style === "cross" ? "crossed" : style} ${tone}`;
        blocks.push(area(`marker ${id}`, look, x - across, x + across, level - down, level + down, id));
      }
      return labels.length ? stack(labelLines, top + thickness + hang, blocks) : top + thickness;
    },
  };
}

/** The lanes of the arrows that run along a row. @param {Sheet} sheet @param {string} row
 * @param {(route: Route) => boolean} isWanted */
function lanesOf({ routes, air }, row, isWanted) {
  const lanes = routes
    .filter((route) => !route.isLevel && isWanted(route))
    .flatMap((route) => {
      const { near, far, label, turn } = route;
      const height = (label ? label.height + 2 : 13) + Math.max(-2, air / 4);
      const end = Math.max(near.x, turn, label ? label.x + label.width / 2 : 0);
      const isUp = far.number < near.number;
      return [
        ...(near.row === row ? [{ route, key: "lane", height, end, isUp }] : []),
        ...(far.row === row && !far.tile
          ? [{ route, key: "farLane", height: 13, end: turn, isUp: !isUp }]
          : []),
      ];
    });
  // In this order, the arrows of one row do not cross.
  lanes.sort((a, b) => (a.route.turn - b.route.turn) * (a.isUp && b.isUp ? 1 : -1));
  return {
    height: sum(lanes.map(({ height }) => height)),
    end: Math.max(0, ...lanes.map(({ end }) => end)),
    /** Position the lanes of the arrows that lead up, or down. @type {(top: number, isUp: boolean) => number} */
    put(top, isUp) {
      let y = top;
      for (const { route, key, height } of lanes.filter((lane) => lane.isUp === isUp)) {
        Object.assign(route, { [key]: y + height / 2 });
        y += height;
      }
      return y;
    },
  };
}

/** Notes go after everything else on their row if they fit there, and otherwise below it.
 * @type {(sheet: Sheet, row: BoardRow, number: number, start: number, end: number) => Block & {isBelow: boolean} | undefined} */
function notesOf({ grid, routes }, { id, notes, card, group }, number, start, end) {
  if (!notes.length) return undefined;
  const isFramed = Boolean(card) && notes.length > 1;
  const padding = isFramed ? { x: 9, y: 5 } : { x: 3, y: 0 };
  const natural = widest(wrapAll(notes, Infinity)) + 2 * padding.x;
  const after = grid.right - end - 8;
  const isBelow =
    end > start && natural > after && (notes.length > 1 || natural > 1.7 * after || after < 110);
  const left = (isBelow ? start : end) + 8;
  const maxLines = isFramed && grid.isNarrow ? 3 : 2; // a transaction's condition needs its keys whole
  const spans = wrapAll(notes, grid.right - left - 2 * padding.x, maxLines);
  const text = block(`notes ${id}`, `notes ${isFramed ? "boxed" : group && "grouped"}`, spans, padding);
  const wanted = isBelow && !card ? Math.min(end, grid.right) - text.width / 2 : left;
  const x = freeSpot(text.width, left, grid.right, wanted, crossing(routes, number)) ?? left + text.width / 2;
  return { ...text, element: id, x, indent: padding.x, isBelow };
}

// The routes of a board's arrows. Each arrow has a lane of its own in one row, which holds its horizontal
// part and its label. Arrows that meet the same column run side by side.
//
// The horizontal positions come first, because they decide how tall the rows are.

import { block, freeSpot, wrap } from "./typesetting.js";

const APART = 12;

/** `tiles` has each tile by its ID. @type {(board: Board, grid: Grid, tiles: Map<string, Block>) => Route[]} */
export function routesOf(board, grid, tiles) {
  const rowNumbers = new Map(board.rows.map(({ id }, number) => [id, number]));
  const tileRows = new Map(board.tiles.map(({ id, row }) => [id, row]));
  /** @type {(id: string) => End} */
  const end = (id) => {
    const row = tileRows.get(id) ?? id;
    const tile = tiles.get(id);
    return { row, number: rowNumbers.get(row) ?? -1, tile, x: tile?.x ?? grid.headEdge(row) };
  };
  /** @type {Route[]} */
  const all = board.arrows
    .map((arrow) => {
      const [source, target] = [end(arrow.source), end(arrow.target)];
      const isReversed = Boolean(source.tile && (!target.tile || arrow.starts_vertically));
      const [near, far] = isReversed ? [target, source] : [source, target];
      return { arrow, near, far, isReversed, turn: far.x, isDetour: false, lane: 0, farLane: 0, channel: 0 };
    })
    .filter(({ near, far }) => near.number >= 0 && far.number >= 0)
    .sort((a, b) => rowsCrossed(a) - rowsCrossed(b));

  const columns = [...new Set(all.map(({ far }) => far.tile?.x))];
  for (const group of columns.map((x) => all.filter(({ far }) => far.tile?.x === x))) {
    group.forEach(({ near, far }, index) => {
      if (!far.tile) return;
      const shift = (index - (group.length - 1) / 2) * Math.min(APART + 4, far.tile.width / group.length);
      if (near.tile && Math.abs(near.x - far.x) < 1) near.x += shift;
      far.x += near.x > far.x + far.tile.width / 2 ? -shift : shift;
    });
  }
  const cardEdge = Math.max(0, ...[...grid.cards.keys()].map(grid.headEdge));
  /** A card is below the tiles of its row. @param {Route} route */
  const passesCard = ({ near, far }) =>
    board.rows
      .slice(Math.min(near.number, far.number), Math.max(near.number, far.number))
      .some(({ card }) => card);
  let gutters = 0;
  for (const route of all) {
    const { near, far } = route;
    // On a phone, a column can be above the cards. The arrow then goes around them.
    const isCovered = near.tile ? passesCard(route) && far.x < cardEdge + APART : far.x < near.x + APART;
    route.isDetour = Boolean(grid.isNarrow && far.tile && isCovered);
    route.isLevel = !route.isDetour && !route.arrow.label && hasClearWay(board, tiles, near, far);
    const isBesideHeads = route.isDetour || !far.tile;
    const edge = Math.max(near.tile && far.tile ? near.x - 18 : near.x, far.x, cardEdge);
    route.turn = isBesideHeads ? edge + 18 + 8 * gutters++ : far.x;
  }
  for (const route of all) route.label = label(route, grid, crossing(all, route.near.number, route));
  return all;
}

/** Whether an arrow can leave the side of its tile and reach its column without crossing another tile.
 * @type {(board: Board, tiles: Map<string, Block>, near: End, far: End) => boolean} */
function hasClearWay(board, tiles, near, far) {
  if (!near.tile || !far.tile) return false;
  const gap = Math.abs(near.x - far.x) - (near.tile.width + (near.row === far.row ? far.tile.width : 0)) / 2;
  const [left, right] = [Math.min(near.x, far.x), Math.max(near.x, far.x)];
  const others = board.tiles.flatMap(({ id, row }) => (row === near.row && tiles.get(id)) || []);
  /** @param {Block} tile */
  const isInTheWay = (tile) => tile.x + tile.width / 2 > left && tile.x - tile.width / 2 < right;
  return gap > 12 && !others.some((tile) => tile !== near.tile && tile !== far.tile && isInTheWay(tile));
}

/** @type {(route: Route) => number} */
const rowsCrossed = ({ near, far }) => Math.abs(near.number - far.number);

/** Where the vertical parts of arrows cross a row. @type {(all: Route[], row: number, except?: Route) => number[]} */
export const crossing = (all, row, except) =>
  all
    .filter((route) => route !== except && (route.near.number - row) * (route.far.number - row) <= 0)
    .map(({ turn }) => turn);

/** A label is on the horizontal part of its arrow if it fits there, and otherwise beside it.
 * @type {(route: Route, grid: Grid, lines: number[]) => Block | undefined} */
function label({ arrow, near, turn }, grid, lines) {
  if (!arrow.label) return undefined;
  const [from, to] = [Math.min(near.x, turn), Math.max(near.x, turn)];
  const start = grid.hasLabelsAbove && near.tile ? grid.margin : grid.headEdge(near.row);
  const places = [
    [from + 12, to - 10, (from + to) / 2],
    [to + 2, grid.right, to],
    [start + 4, from - 6, from],
  ];
  // Even on a phone, a word such as "committed" stays whole.
  const room = Math.max(96, ...places.map(([left, right]) => right - left));
  const spans = wrap(arrow.label, "bold", room - 14);
  const pill = block(`label ${arrowId(arrow)}`, `pill ${arrow.tone}`, spans, { x: 7, y: 2 });
  const spots = places.flatMap(([left, right, wanted]) =>
    [lines, []].map((avoided) => freeSpot(pill.width, left, right, wanted, avoided)),
  );
  return { ...pill, element: arrow.id, x: spots.find((x) => x !== undefined) ?? grid.right - pill.width / 2 };
}

/** An arrow with other ends is another arrow, and travels again. @type {(arrow: BoardArrow) => string} */
const arrowId = ({ id, source, target }) => JSON.stringify([id, source, target]);

/** The arrow, once its lanes and tiles have their vertical positions. @type {(route: Route) => Stroke} */
export function strokeOf(route) {
  const { arrow, near, far, isReversed, isDetour, isLevel, turn, farLane, channel, label } = route;
  const lane = isLevel && near.tile ? near.tile.y : route.lane;
  /** The side of a tile that faces the other end. @type {(end: End, other: End) => End} */
  const side = (end, other) => {
    const { x, width } = end.tile ?? { x: 0, width: 0 };
    return { ...end, tile: undefined, x: x + Math.sign(other.x - x) * (width / 2 + 2) };
  };
  const from = isLevel ? side(near, far) : near;
  const to = isLevel && near.row === far.row ? side(far, near) : far;
  /** The point at which a vertical line from `y` meets a tile. @type {(end: End, y: number) => Point} */
  const meet = ({ x, tile }, y) => ({
    x,
    y: tile ? tile.y + Math.sign(y - tile.y) * (tile.height / 2 + 2) : y,
  });
  const last = isDetour ? channel : far.tile ? lane : farLane;
  const corners = [
    meet(from, lane),
    { x: from.x, y: lane },
    { x: isLevel ? to.x : turn, y: lane },
    { x: isLevel ? to.x : turn, y: last },
    { x: to.x, y: last },
    meet(to, last),
  ];
  const points = isReversed ? corners.toReversed() : corners;
  const look = `route ${arrow.tone}`;
  const isReply = isReversed && !near.tile;
  return { id: arrowId(arrow), element: arrow.id, look, points, isArrow: true, isReply, label: label?.id };
}

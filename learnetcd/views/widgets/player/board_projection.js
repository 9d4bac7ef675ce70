// The projection of a lecture's scene: the largest scale at which all of its boards fit the projector.
//
// The boards share that scale and their top left corner, and the largest one is centered. A question takes a
// part of the window. It moves a board aside, but changes neither its size nor its layout.

import { gridOf } from "./board_grid.js";
import { arrange } from "./board_layout.js";
import { useForms } from "./typesetting.js";

/** The share of the window that a question leaves. */
const BESIDE_QUESTION = 2 / 3;
/** At the largest zoom, a board's text is about as large as the caption. */
const ZOOMS = Array.from({ length: 16 }, (_, index) => 1.7 - 0.05 * index);
/** The extra height of tiles and gaps. */
const AIRS = [24, 16, 8, 4, 0];
const CARD_WIDTH = 200;
const WIDTH_STEP = 30;
const MARGIN = 4;

/** @typedef {{width: number, height: number}} Size */

/** Returns nothing if the boards are too large for any zoom.
 * @type {(boards: SceneBoard[], screen: Size) => Projection | undefined} */
export function project(boards, screen) {
  const zoom = ZOOMS.find((tried) => new Projection(boards, screen, tried, 0).fits);
  if (!zoom) return undefined;
  return AIRS.map((air) => new Projection(boards, screen, zoom, air)).find(({ fits }) => fits);
}

export class Projection {
  #screen;
  #zoom;
  #air;
  #bounds;
  /** @type {WeakMap<Board, BoardLayout>} */
  #layouts = new WeakMap();

  /** @param {SceneBoard[]} boards @param {Size} screen The picture's size without a question.
   * @param {number} zoom @param {number} air */
  constructor(boards, screen, zoom, air) {
    this.#screen = screen;
    this.#zoom = zoom;
    this.#air = air;
    this.#bounds = boundsOf(boards.map(({ board }) => this.layOut(board)));
    const fitsWidth = boards.every(({ board, has_question }) => {
      const layout = this.layOut(board);
      const room = has_question ? BESIDE_QUESTION * screen.width : screen.width;
      return layout.isRoomy && layout.width * zoom <= room + 1;
    });
    this.fits = fitsWidth && this.#bounds.height * zoom <= screen.height;
  }

  /** A board leaves room for a question, unless its text would then have to wrap. @param {Board} board */
  layOut(board) {
    let layout = this.#layouts.get(board);
    if (layout) return layout;
    let width = (BESIDE_QUESTION * this.#screen.width) / this.#zoom;
    do {
      layout = layOutAt(board, width, this.#air);
      width += WIDTH_STEP;
    } while (!layout.isRoomy && width <= this.#screen.width);
    this.#layouts.set(board, layout);
    return layout;
  }

  /** The attributes of the `svg` that shows some layouts. It shrinks if a detour has outgrown the scene.
   * @param {BoardLayout[]} layouts @param {Size} room */
  frame(layouts, room) {
    const shown = boundsOf(layouts);
    const top = Math.min(shown.top, this.#bounds.top);
    const height = Math.max(shown.bottom, this.#bounds.bottom) - top;
    const zoom = Math.min(this.#zoom, room.width / shown.width, room.height / height);
    const left = Math.max(0, room.width - zoom * Math.max(shown.width, this.#bounds.width)) / 2;
    const above = (room.height / zoom - height) / 2;
    return {
      viewBox: `0 ${top - above} ${room.width / zoom} ${room.height / zoom}`,
      style: `translate: ${(100 * left) / this.#screen.width}vw`,
    };
  }
}

/** @type {(board: Board, width: number, air: number) => BoardLayout} */
function layOutAt(board, width, air) {
  useForms(board.forms);
  // A client's notes come and go, for example during a vote, so they must not move the columns.
  const rows = board.rows.map((row) => (row.card ? { ...row, notes: [] } : row));
  const grid = gridOf({ ...board, rows }, width, false, CARD_WIDTH);
  const layout = arrange(board, grid, air, 0);
  const wraps = layout.blocks.some(({ look, spans, element }) => {
    if (look.startsWith("pill")) return spans.length > 1;
    const row = board.rows.find(({ id }) => id === element);
    return look.includes("boxed") && row && spans.length > row.notes.length;
  });
  return { ...layout, leastHeight: layout.height, isRoomy: grid.isRoomy && !wraps };
}

/** The area that some layouts cover, from their common left edge. @param {BoardLayout[]} layouts */
function boundsOf(layouts) {
  const parts = layouts.flatMap(({ areas, blocks }) => [...areas, ...blocks]);
  const top = Math.min(...parts.map(({ y, height }) => y - height / 2)) - MARGIN;
  const bottom = Math.max(...parts.map(({ y, height }) => y + height / 2)) + MARGIN;
  const right = Math.max(...parts.map(({ x, width }) => x + width / 2)) + MARGIN;
  return { top, bottom, width: right, height: bottom - top };
}

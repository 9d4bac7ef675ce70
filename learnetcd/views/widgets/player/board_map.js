// The layout of a member's map. Python has placed everything (`member_map/plan.py`), and this only fits it to the width.

import { clamp } from "./geometry.js";
import { LINE, widthOf } from "./typesetting.js";

const FONTS = { title: "title", heading: "bold", prose: "", code: "code", item: "code", label: "" };
const SMALL_FONT_SIZE = 12;
/** The wide plan may be narrowed this far, as beside the code, before the tall one takes its place. */
const MIN_SCALE = 0.8;
/** It may also be flattened, because a banner or a mark takes some of the picture's height. */
const MIN_Y_SCALE = 0.9;
/** A player has the button for its pictures above the client. */
const BELOW_BUTTON = 6;
/** On a projector, the text grows as far as its boxes allow, and the map keeps clear of the buttons above it. */
const PROJECTED_FONT_SIZE = 15.5;
const PROJECTED_MARGIN = { side: 8, top: 26 };

/** @typedef {import("./board_projection.js").Projection} Projection */

/** @type {(board: Board, maps: BoardMaps, width: number, height: number) => BoardLayout} */
export function layOutMap(board, maps, width, height) {
  const [[roomyWidth], [wideWidth]] = [maps.roomy, maps.wide];
  let plan = width < roomyWidth ? maps.wide : maps.roomy;
  if (width < MIN_SCALE * wideWidth) plan = maps.tall;
  return { ...fitted(board, plan, width, height), isRoomy: width >= roomyWidth };
}

/** The projection of any map: the plan that can be enlarged the most fills the picture.
 * @type {(maps: BoardMaps, room: {width: number, height: number}) => Pick<Projection, "layOut" | "frame">} */
export function projectMap(maps, room) {
  const { side, top } = PROJECTED_MARGIN;
  /** @param {MapPlan} plan */
  const zoomOf = ([width, height]) => Math.min(room.width / (width + 2 * side), room.height / (height + top));
  const size = zoomOf(maps.flat) > zoomOf(maps.tall) ? "flat" : "tall";
  const [width, height] = maps[size];
  return {
    layOut: (board) => fitted(board, (board.maps ?? maps)[size], width, height, PROJECTED_FONT_SIZE),
    frame: () => ({ viewBox: `${-side} ${-top} ${width + 2 * side} ${height + top}`, style: "" }),
  };
}

/** A `fontSize` replaces the usual one.
 * @type {(board: Board, plan: MapPlan, width: number, height: number, fontSize?: number) => BoardLayout} */
function fitted(board, plan, width, height, fontSize) {
  const [planWidth, planHeight, frames, arrows, words, tiles, roads] = plan;
  const scale = Math.min(1, width / planWidth);
  const above = fontSize ? 0 : BELOW_BUTTON;
  const yScale = clamp((height - above) / planHeight, MIN_Y_SCALE, 1);
  const size = fontSize ?? (scale < 0.95 ? SMALL_FONT_SIZE : undefined);
  const dx = Math.max(0, width - planWidth) / 2;
  const dy = Math.max(above, (height - planHeight) / 3);
  /** @param {number[]} area */
  const placed = ([left, top, right, bottom]) => ({
    x: dx + (scale * (left + right)) / 2,
    y: dy + (yScale * (top + bottom)) / 2,
    width: scale * (right - left),
    height: yScale * (bottom - top),
  });

  const areas = frames.map(([id, kind, area, tone, member]) => {
    const element = board.rows.find((row) => row.id === id)?.id;
    return {
      id: `group ${kind === "peer" || kind === "client" ? area : id}`,
      element,
      member,
      look: `frame ${kind}-frame ${tone}`,
      spans: [],
      ...placed(area),
    };
  });
  /** @type {typeof arrows} */
  const idle = roads.map((corners) => ["", corners, false]);
  const strokes = [...idle, ...arrows].map(([id, corners, isInFlight]) => {
    const points = corners.map(([x, y]) => ({ x: dx + scale * x, y: dy + yScale * y }));
    return {
      id: `${id} ${corners}`,
      element: id || undefined,
      look: id ? `route way active${isInFlight ? " in-flight" : ""}` : "route muted",
      points,
      isArrow: true,
      isReply: false,
    };
  });
  const texts = words.map(([owner, font, x, y, room, text, tone, term]) => {
    const padding = font === "prose" ? 0 : 4;
    const ownSize = font === "title" && size ? size + 1 : size;
    const spans = [span(text, FONTS[font], scale * room - padding, ownSize)];
    const id = `${font} ${owner} ${x} ${y}`;
    if (font === "item") {
      // As in the logs, an entry is hollow until it is synced, and green once it is committed.
      const isFilled = term && tone !== "muted" && !(owner === "WAL" && tone === "active");
      const state = tone === "good" ? "committed" : "stored";
      const look = isFilled ? `held plain ${state}` : `held ${tone}`;
      return { id, look, spans, ...placed([x, y - 9, x + room, y + 9]) };
    }
    if (font === "label")
      return { id, look: `on-line ${tone}`, spans, ...placed([x, y - 8, x + room, y + 8]) };
    const area = placed([x, y - LINE / 2, x + room, y + LINE / 2]);
    return { id, look: `word ${tone}`, spans, indent: 0, ...area };
  });
  const steps = tiles.map(([id, area, text]) => {
    const { tone, style } = board.tiles.find((tile) => tile.id === id) ?? board.tiles[0];
    const box = placed(area);
    const spans = [span(text, "bold", box.width - 8, size)];
    return { id: `tile ${id}`, element: id, look: `step value ${tone} ${style}`, spans, ...box };
  });
  return {
    areas,
    strokes,
    blocks: [...texts, ...steps],
    width,
    height: yScale * planHeight,
    leastHeight: planHeight,
    isRoomy: true,
  };
}

/** Python does not know the page's font, so a text may have to be squeezed.
 * @type {(text: string, look: string, room: number, size?: number) => Span} */
function span(text, look, room, size) {
  const usual = look === "title" ? 15 : 13;
  const width = (widthOf(text, look) * (size ?? usual)) / usual;
  return { text, look, size, length: width > room ? room : undefined };
}

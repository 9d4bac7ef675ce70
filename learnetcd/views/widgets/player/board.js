// A board: the picture of every subject except Raft. It is drawn between two layouts, whose parts are
// matched by their IDs. A cause always precedes its effect:
//
//     rows make room -> requests travel -> tiles appear -> responses and events travel -> cards change

import { RING } from "./board_grid.js";
import { between, clamp, degrees, distance, mix, sum, toward } from "./geometry.js";
import { CHANGE_MS, progress } from "./schedule.js";
import { arc, cross, group, place, rectangle, shape, text } from "./shapes.js";
import { LINE } from "./typesetting.js";

const MOVE_MS = 350;
const TRAVEL_MS = 900;
const DRAIN_MS = 1200;
const AXIS = 22;

/** When the tiles change (`stored`), and when the cards do (`effect`). @param {Beat} beat */
export function boardSchedule({ board, board_before: before }) {
  /** @param {BoardArrow} arrow */
  const isOld = ({ id, source, target }) =>
    before?.arrows.some((old) => old.id === id && old.source === source && old.target === target);
  const tiles = new Set(board?.tiles.map(({ id }) => id));
  const arrows = board?.arrows.filter((arrow) => !isOld(arrow)) ?? [];
  const replies = arrows.filter(({ source, target }) => tiles.has(source) && !tiles.has(target));
  const drains = board?.rows.some(({ id, card }) => {
    const old = before?.rows.find((row) => row.id === id)?.card?.ring;
    return old && card?.ring && old.fraction - card.ring.fraction > 0.1;
  });
  const stored = MOVE_MS + (drains ? DRAIN_MS : arrows.length > replies.length ? TRAVEL_MS : 0);
  const effect = stored + CHANGE_MS + (replies.length ? TRAVEL_MS : CHANGE_MS);
  return { stored, effect, end: effect + CHANGE_MS };
}

/** @type {(before: BoardLayout, after: BoardLayout, times: BoardSchedule, time: number, button: (member: number) => object) => Shape[]} */
export function boardShapes(before, after, { stored, effect }, time, button) {
  const moved = progress(time, 0, MOVE_MS);
  /** When a block appears or takes on its new look. @type {(item: Block, isNew: boolean) => number} */
  const changesAt = ({ id, look }, isNew) => {
    if (id.startsWith("head")) return isNew || !look.startsWith("card") ? MOVE_MS / 3 : effect;
    if (/^(title|group|axis)/.test(id)) return MOVE_MS / 3;
    // A waiting time must be current before a new arrow's label appears beside it.
    if (id.startsWith("label [") && !isNew) return 0;
    return /^(notes|bar|marker)/.test(id) ? effect : stored;
  };
  /** Cursors follow their events, and the present follows its tile. @param {string} look */
  const advanced = (look) => {
    if (/^(cursor|bar)/.test(look)) return progress(time, effect - MOVE_MS, MOVE_MS + CHANGE_MS);
    return /^(life|tinted|hatched|framed|point)/.test(look) ? progress(time, stored - 100, MOVE_MS) : moved;
  };

  /** The labels that are traveling with their arrows. @type {Map<string | undefined, {tip: Point, start: number, end: number}>} */
  const riders = new Map();
  const strokes = pairs(before.strokes, after.strokes).map(([old, stroke, isGone]) => {
    if (isGone) return strokeShape(stroke, stroke.points, 1 - moved);
    if (old) {
      const points = stroke.points.map(({ x, y }, index) => ({
        x: mix(old.points[index].x, x, advanced(stroke.look)),
        y: mix(old.points[index].y, y, moved),
      }));
      return strokeShape(time < effect ? old : stroke, points, 1);
    }
    const [start, end] = stroke.isReply ? [stored + CHANGE_MS, effect] : [MOVE_MS, stored];
    const part = stroke.isArrow ? progress(time, start, end - start || 1) : advanced(stroke.look);
    const points = beginning(stroke.points, part);
    riders.set(stroke.label, { tip: points[points.length - 1], start, end });
    return strokeShape(stroke, points, Number(part > 0));
  });

  /** @type {(pair: [Block | undefined, Block, boolean]) => Shape} */
  const blend = ([old, item, isGone]) => {
    // What a part holds changes only when the request arrives there.
    if (isGone && /^(word|held)/.test(item.look)) return blockShape(item, Number(time < stored));
    if (isGone) return blockShape(item, 1 - moved);
    const rider = riders.get(item.id);
    if (rider) {
      const x = clamp(rider.tip.x, item.width / 2, after.width - item.width / 2);
      const at = between({ x, y: rider.tip.y }, item, progress(time, rider.end, CHANGE_MS));
      return blockShape({ ...item, ...at }, progress(time, rider.start, 150));
    }
    const changed = progress(time, changesAt(item, !old), CHANGE_MS);
    if (!old) return blockShape(item, changed, mix(0.7, 1, changed));
    const shown = changed > 0 ? item : old;
    const across = advanced(item.look);
    const isText = /^(label|notes|pill|word|held)/.test(item.look);
    const box = {
      x: /^(word|held)/.test(item.look) ? shown.x : mix(old.x, item.x, across),
      y: mix(old.y, item.y, moved),
      width: isText ? shown.width : mix(old.width, item.width, across),
      height: isText ? shown.height : mix(old.height, item.height, moved),
    };
    let { ring } = shown;
    if (old.ring && item.ring) {
      const drained = progress(time, 0, stored);
      const fraction = mix(old.ring.fraction, item.ring.fraction, drained);
      ring = { ...(drained < 1 ? old.ring : item.ring), fraction };
    }
    const isNews = old.look !== item.look && item.look.includes("bad");
    return blockShape({ ...shown, ...box, ring }, 1, isNews ? 1 + 0.06 * Math.sin(Math.PI * changed) : 1);
  };
  /** @type {typeof blend} */
  const draw = (pair) => {
    const [drawn, { member }] = [blend(pair), pair[1]];
    return member ? { ...drawn, attributes: { ...drawn.attributes, ...button(member) } } : drawn;
  };
  const areas = pairs(before.areas, after.areas).map(draw);
  const blocks = pairs(before.blocks, after.blocks).map(draw);
  return [areas, strokes, blocks].map((shapes) => shape("g", {}, shapes.filter(isVisible)));
}

/** @type {(item: Shape) => boolean} */
const isVisible = ({ attributes }) => attributes.opacity !== 0;

/** Lines instead of a pattern, whose ID all the pictures on a page would share.
 * @type {(width: number, height: number) => Shape} */
function hatching(width, height) {
  const strokes = Array.from({ length: (width + height) / 12 }, (_, index) => {
    const offset = 12 * (index + 1);
    const [x, y] = [Math.min(offset, width), Math.min(offset, height)];
    return `M${x},${offset - x}L${offset - y},${y}`;
  });
  return shape("path", { d: strokes.join(""), transform: place({ x: -width / 2, y: (AXIS - height) / 2 }) });
}

/** Each part with its predecessor, and whether it is gone.
 * @type {<Part extends {id: string}>(before: Part[], after: Part[]) => [Part | undefined, Part, boolean][]} */
function pairs(before, after) {
  const old = new Map(before.map((part) => [part.id, part]));
  const kept = new Set(after.map(({ id }) => id));
  const gone = before.filter(({ id }) => !kept.has(id));
  return [...gone, ...after].map((part) => [old.get(part.id), part, !kept.has(part.id)]);
}

/** @type {(item: Block, opacity: number, scale?: number) => Shape} */
function blockShape(item, opacity, scale = 1) {
  const { id, element, look, spans, width, height, indent, ring } = item;
  const x = indent === undefined ? 0 : indent - width / 2;
  const step = /^card|boxed/.test(look) ? Math.min(LINE + 3, (height - 6) / spans.length) : LINE;
  const lines = spans.flatMap((span, index) => {
    const y = (index - (spans.length - 1) / 2) * step;
    const ink = span.look.includes("refusal") && { class: "ink", d: `M${x + 4},${y}H${-x - 4}` };
    const squeezed = span.length ? { textLength: span.length, lengthAdjust: "spacingAndGlyphs" } : {};
    const style = span.size && `font-size: ${span.size}px`;
    return [
      ink && shape("path", ink),
      shape("text", { x, y, class: span.look, style, ...squeezed }, span.text),
    ];
  });
  const attributes = {
    class: `part ${look}${indent === undefined ? "" : " flush"}`,
    "data-element": element,
  };
  const shortened = new Set(spans.flatMap(({ whole }) => whole ?? []));
  return shape("g", { key: id, ...attributes, transform: place(item, scale), opacity }, [
    rectangle(
      width,
      height,
      Math.min(/^(pill|step)/.test(look) ? 10 : /^held/.test(look) ? 3 : 7, width / 2),
    ),
    look.startsWith("hatched") && hatching(width, height - AXIS),
    look.includes("crossed") && cross({ x: 0, y: 0 }, 4),
    ...lines,
    ring ? ringShape(ring, width / 2 - RING / 2 - 4) : undefined,
    shortened.size > 0 && shape("title", {}, [...shortened].join("\n")),
  ]);
}

/** @type {(ring: BoardRing, x: number) => Shape} */
function ringShape({ fraction, was, text: label }, x) {
  const r = RING / 2 - 4;
  return group({ x, y: 0 }, `ring ${fraction > 0 ? "active" : "bad"}`, [
    shape("circle", { r, class: "spent" }),
    shape("circle", { r, ...arc(fraction) }),
    was != null && shape("circle", { r, class: "was", ...arc(Math.min(was, fraction)) }),
    text(0, 0, label, "bold"),
  ]);
}

/** A line with round corners. @type {(stroke: Stroke, corners: Point[], opacity: number) => Shape} */
function strokeShape({ id, element, look, isArrow }, corners, opacity) {
  const points = corners.filter((point, index) => !index || distance(point, corners[index - 1]) > 0.5);
  const [tip, previous = tip] = points.toReversed();
  /** @param {Point} point */
  const at = ({ x, y }) => `${x.toFixed(1)},${y.toFixed(1)}`;
  const bends = points.slice(1, -1).map((corner, index) => {
    const [from, to] = [points[index], points[index + 2]];
    const radius = Math.min(10, distance(from, corner) / 2, distance(corner, to) / 2);
    return `L${at(toward(corner, from, radius))}Q${at(corner)} ${at(toward(corner, to, radius))}`;
  });
  const end = isArrow ? toward(tip, previous, Math.min(6, distance(tip, previous))) : tip;
  const angle = degrees(previous, tip);
  return shape("g", { key: id, class: `stroke ${look}`, "data-element": element, opacity }, [
    shape("path", { d: `M${at(points[0])}${bends.join("")}L${at(end)}` }),
    isArrow &&
      shape("polygon", { points: "0,0 -10,-5.5 -10,5.5", transform: `${place(tip)} rotate(${angle})` }),
  ]);
}

/** The first part of a line, from 0 to 1. @type {(points: Point[], part: number) => Point[]} */
function beginning(points, part) {
  const lengths = points.slice(1).map((point, index) => distance(points[index], point));
  let left = part * sum(lengths);
  for (const [index, length] of lengths.entries()) {
    if (left < length) return [...points.slice(0, index + 1), toward(points[index], points[index + 1], left)];
    left -= length;
  }
  return points;
}

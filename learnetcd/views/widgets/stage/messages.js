// Messages: they travel along their links during a beat, and rest on them between beats.

import { between, distance, overlap, sum, touches, toward } from "./geometry.js";
import { CLIENT } from "./layout.js";
import { arrow, obstacles } from "./members.js";
import { noteBoxes } from "./notes.js";
import { nameOf, progress } from "./schedule.js";
import { cross, fitted, place, rectangle, shape, text } from "./shapes.js";
import { widthOf } from "./typesetting.js";

const DOT = 12;
/** The room for a label, and for its brief form in a crowded ring. */
const LABEL = 112;
const BRIEF_LABEL = 80;
const BRIEF_HEIGHT = 20;
const NARROWEST = 56;
/** The room that an arrowhead needs, in any direction. */
const ARROW = 16;
/** How many places along a link are tried. */
const ALONG = 13;
/** The angles from its link at which a message may touch its receiver, in radians. */
const TURNS = [0, 0.3, -0.3, 0.6, -0.6, 0.9, -0.9, 1.2, -1.2];

/** A flight can span several hops, so this moment has the frames of the whole beat.
 * @type {(moment: Moment, schedule: Schedule) => Shape[]} */
export function messages(moment, { flights, effect }) {
  const { beat, layout, time } = moment;
  const sent = flights.filter(({ start }) => start === 0).map(({ message }) => `message-${message.id}`);
  const [before, after] = [beat.ready, beat.after].map((frame) =>
    restingPlaces(frame, layout, [...sent, ...(beat.subjects ?? [])]),
  );
  const unfinished = flights.filter(({ moves }) => moves.some(({ until }) => time < until));
  const moving = new Set(unfinished.map(({ message }) => message.id));
  const flown = new Set(flights.map(({ message }) => message.id));
  const resting = visible(beat.after).flatMap((message) => {
    if (time < effect && !flown.has(message.id)) return [];
    const box = after.get(message.id) ?? (message.position !== 1 && before.get(message.id));
    const fate = beat.after.lost?.includes(message) ? "stopped" : "resting";
    return box && !moving.has(message.id) ? [token(moment, message, box, 1, fate)] : [];
  });
  const flying = unfinished.flatMap(({ message, moves, fate, start, end }) => {
    const origin = before.get(message.id);
    if (time < moves[0].from && !origin) return [];
    const { from, until } = moves[moves.length - 1];
    const [sender, receiver] = [layout.at(message.sender), layout.at(message.receiver)];
    const source = origin ?? between(sender, receiver, start);
    const goal =
      after.get(message.id) ?? between(sender, receiver, fate === "lost" ? Math.min(end, 0.5) : end);
    // A lost message stops, is crossed out, and fades.
    const stop = fate === "lost" ? from + (until - from) / 2 : until;
    const done = moves.map((move) => progress(time, move.from, Math.min(move.until, stop) - move.from));
    const part = sum(done) / moves.length;
    const size = (part < 0.5 ? origin : after.get(message.id)) ?? sizeOf(message, layout.isLarge);
    const fades = fate === "lost" && !after.has(message.id);
    const opacity = fades ? 1 - progress(time, (stop + until) / 2, (until - stop) / 2) : 1;
    const box = { ...size, ...between(source, goal, part) };
    const shown = (part >= 0.5 && beat.after.arrived?.find(({ id }) => id === message.id)) || message;
    return [token(moment, shown, box, opacity, fades && time >= stop ? "lost" : "flying")];
  });
  return [...resting, ...flying];
}

/** The messages in flight, and the others that the beat is about. @param {Frame} frame */
const visible = ({ lost = [], arrived = [], messages }) => [...lost, ...arrived, ...messages];

/** A reply of an earlier term names that term. @type {(message: Message, frame: Frame) => Message} */
const withOldTerm = (message, { old_replies = [] }) =>
  old_replies.includes(message.id)
    ? { ...message, label: `${message.label}, term ${message.term}` }
    : message;

/** @type {(message: Message, isBrief: boolean, most?: number) => string} */
function labelOf({ label, held }, isBrief, most = LABEL) {
  const room = Math.min(most, isBrief ? BRIEF_LABEL : LABEL);
  const words = fitted(label, held ? room - 16 : room);
  return held ? `‖ ${words}`.trim() : words;
}

/** @type {(message: Message, isBrief: boolean) => {width: number, height: number}} */
function sizeOf(message, isBrief) {
  const label = labelOf(message, isBrief);
  if (!label) return { width: DOT, height: DOT };
  const width = Math.max(16, widthOf(label, "code bold"), widthOf(label, "bold"));
  return isBrief ? { width: width + 8, height: BRIEF_HEIGHT } : { width: width + 16, height: 28 };
}

/** @type {(moment: Moment, message: Message, box: Box, opacity: number, state: string) => Shape} */
function token({ beat, layout, button }, message, box, opacity, state) {
  const from = message.position === 1 && state === "resting" ? box : undefined;
  const { heading, edge } = bearing(message, box, layout, from);
  const named = withOldTerm(message, beat.after);
  const label = box.height === DOT ? "" : labelOf(named, box.height === BRIEF_HEIGHT, box.width - 8);
  const origin = { x: 0, y: 0 };
  const route = `from ${nameOf(beat.after, message.sender)} to ${nameOf(beat.after, message.receiver)}`;
  const isGone = state === "stopped" || beat.after.arrived?.includes(message);
  const isPeer = message.sender !== CLIENT && message.receiver !== CLIENT && !isGone;
  const attributes = {
    key: message.id,
    class: `message ${message.kind} ${state}${box.height === DOT ? " dot" : ""}`,
    transform: place(box),
    opacity,
    "data-element": `message-${message.id}`,
    ...(isPeer && button(`message ${message.id}`, `${message.kind.replace("-", " ")} ${route}`)),
  };
  return shape("g", attributes, [
    !label.includes(named.label) && shape("title", {}, named.label),
    shape("circle", { class: "grip", r: 16 }),
    arrow(toward(origin, heading, edge + 4), toward(origin, heading, 1000)),
    rectangle(box.width, box.height, message.kind === "entry" ? 5 : box.height / 2),
    box.height > DOT && text(0, 0, label),
    state === "lost" && cross(origin, 14),
    state === "stopped" && cross(toward(origin, heading, edge + 27), 8),
  ]);
}

/** The direction of a message, and the distance from its center to its edge in that direction.
 * @type {(message: Message, size: {width: number, height: number}, layout: Layout, sender?: Point) => {heading: Point, edge: number}} */
function bearing(message, { width, height }, layout, sender = layout.at(message.sender)) {
  const receiver = layout.at(message.receiver);
  const length = distance(sender, receiver) || 1;
  const heading = { x: (receiver.x - sender.x) / length, y: (receiver.y - sender.y) / length };
  return { heading, edge: Math.min(width / 2 / Math.abs(heading.x), height / 2 / Math.abs(heading.y)) };
}

/** The place of a message's arrowhead. @type {(message: Message, box: Box, layout: Layout) => Box} */
function headOf(message, box, layout) {
  const { heading, edge } = bearing(message, box, layout);
  const reach = edge + 9;
  return { x: box.x + heading.x * reach, y: box.y + heading.y * reach, width: ARROW, height: ARROW };
}

/** The places from which a message's arrowhead touches its receiver, the nearest to its link first.
 * @type {(message: Message, size: {width: number, height: number}, layout: Layout) => Box[]} */
function againstReceiver(message, size, layout) {
  const [sender, receiver] = [layout.at(message.sender), layout.at(message.receiver)];
  const angle = Math.atan2(sender.y - receiver.y, sender.x - receiver.x);
  return TURNS.map((turn) => {
    const from = { x: receiver.x + Math.cos(angle + turn), y: receiver.y + Math.sin(angle + turn) };
    const { edge } = bearing(message, size, layout, from);
    return { ...size, ...between(receiver, from, layout.reach + 11 + edge) };
  });
}

/** @type {WeakMap<Frame, {layout: Layout, places: Map<string, Box>}>} */
const known = new WeakMap();

/**
 * Where each message of a frame rests: at the free place that is nearest to its position on its link.
 * The beat's messages choose first. One for which even a brief label has no room becomes a dot.
 * On a link, no label rests ahead of one that will arrive before it.
 * @type {(frame: Frame, layout: Layout, subjects?: string[]) => Map<string, Box>}
 */
function restingPlaces(frame, layout, subjects = []) {
  const cached = known.get(frame);
  if (cached?.layout === layout) return cached.places;
  /** @type {Map<string, Box>} */
  const places = new Map();
  /** @type {Box[]} */
  const taken = [];
  const pictureSwitch = { x: layout.cluster.width - 60, y: 18, width: 120, height: 24 };
  const fixed = [pictureSwitch, ...obstacles(frame, layout), ...noteBoxes(frame, layout).values()];
  const isCrowded = layout.isLarge || (layout.ids.length > 3 && layout.cluster.width < 400);
  const clearance = isCrowded ? layout.radius + 2 : layout.reach + 3; // in a crowd, it may cover a timer
  /** @type {(box: Box, gap: number, receiver?: number) => boolean} */
  const isFree = (box, gap, receiver) =>
    layout.holds(box) &&
    !layout.ids.some((id) => touches(box, layout.at(id), id === receiver ? layout.radius : clearance)) &&
    !fixed.some((other) => overlap(box, other)) &&
    !taken.some((other) =>
      overlap({ ...box, width: box.width + 2 * gap, height: box.height + 2 * gap }, other),
    );
  /** @type {Map<string, Box>} */
  const dots = new Map();
  /** @param {Message} message */
  const rank = ({ id, label }) => (label ? 1 + Number(subjects.includes(`message-${id}`)) : 0);
  // A message at its receiver touches it, or is left out: anywhere else, it would seem to be in flight.
  for (const message of visible(frame).filter(({ position }) => position === 1)) {
    const box = [isCrowded, true]
      .flatMap((isBrief) => againstReceiver(message, sizeOf(withOldTerm(message, frame), isBrief), layout))
      .find((one) => isFree(one, 0, message.receiver));
    if (!box) continue;
    places.set(message.id, box);
    taken.push(box);
  }
  const others = visible(frame).filter(({ position }) => position !== 1);
  for (const message of others.sort((a, b) => rank(b) - rank(a))) {
    const queue = frame.messages.filter(
      ({ label, sender, receiver }) => label && sender === message.sender && receiver === message.receiver,
    );
    const turn = queue.indexOf(message);
    const position =
      turn < 0 || queue.length < 2 ? message.position : 0.9 - (0.8 * turn) / (queue.length - 1);
    /** @param {Point} point */
    const left = (point) => distance(point, layout.at(message.receiver));
    /** @param {Point} point */
    const keepsOrder = (point) =>
      queue.every((other, index) => {
        const box = places.get(other.id);
        return turn < 0 || !box || (index < turn ? left(box) < left(point) : left(point) < left(box));
      });
    const points = candidates({ ...message, position }, layout, isBlocked(message, frame));
    /** @type {(size: {width: number, height: number}, gap: number, count?: number) => Box | undefined} */
    const search = (size, gap, count) =>
      points
        .slice(0, count)
        .map((point) => ({ ...point, ...size }))
        .find((box) => keepsOrder(box) && isFree(box, gap) && isFree(headOf(message, box, layout), 0));
    // Heartbeats that travel the same way share one dot.
    const way = labelOf(message, false) ? message.id : `${message.sender} ${message.receiver}`;
    const dot = { width: DOT, height: DOT };
    const named = withOldTerm(message, frame);
    const box = dots.get(way) ??
      search(sizeOf(named, isCrowded), 8, ALONG) ??
      search(sizeOf(named, isCrowded), 2) ??
      search(sizeOf(named, true), 1) ??
      search({ ...sizeOf(named, true), width: NARROWEST }, 1) ??
      search(dot, 2) ?? { ...points[0], ...dot };
    dots.set(way, box);
    places.set(message.id, box);
    taken.push(box, headOf(message, box, layout));
  }
  known.set(frame, { layout, places });
  return places;
}

/** Whether a message's link is cut in its direction. @type {(message: Message, frame: Frame) => boolean} */
const isBlocked = ({ sender, receiver }, { links }) =>
  links.some(
    ({ a, b, a_to_b, b_to_a }) =>
      (a === sender && b === receiver && !a_to_b) || (b === sender && a === receiver && !b_to_a),
  );

/** Points on a link, and then beside it, first on the outside of the ring, where no other link is.
 * @type {(message: Message, layout: Layout, endsAtCut: boolean) => Point[]} */
function candidates({ sender, receiver, position }, { at, cluster }, endsAtCut) {
  const [from, to] = [at(sender), at(receiver)];
  const center = { x: cluster.width / 2 - from.x, y: cluster.height / 2 - from.y };
  const outward = Math.sign((to.y - from.y) * center.x - (to.x - from.x) * center.y) || 1;
  const length = distance(from, to) || 1;
  const wanted = endsAtCut ? 0.3 : 0.5 + (position - 0.5) * 0.6;
  const spacing = endsAtCut ? 0.018 : 0.045; // a cut is in the middle of its link
  const parts = Array.from({ length: ALONG }, (_, index) => 0.23 + spacing * index);
  parts.sort((one, other) => Math.abs(one - wanted) - Math.abs(other - wanted));
  const asides = [0, 16, -16, 32, 46, -32, 62, -46, -62].map((aside) => aside * outward);
  return asides.flatMap((aside) =>
    parts.map((part) => {
      const { x, y } = between(from, to, part);
      return { x: x - (aside * (to.y - from.y)) / length, y: y + (aside * (to.x - from.x)) / length };
    }),
  );
}

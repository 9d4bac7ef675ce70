// Messages: they travel along their links during a beat, and rest on them between beats.

import { between, clamp, distance, overlap, sum, touches, toward } from "./geometry.js";
import { CLIENT } from "./layout.js";
import { arrow, obstacles, requestHead, sentRequest, wirePoints } from "./members.js";
import { noteBoxes } from "./notes.js";
import { nameOf, progress } from "./schedule.js";
import { cross, fitted, group, place, rectangle, shape, text } from "./shapes.js";
import { widthOf } from "./typesetting.js";

const DOT = 12;
/** The room for a label, and for its brief form in a crowded ring. */
const LABEL = 112;
const BRIEF_LABEL = 80;
/** The extra room for the word that says that a message has arrived. */
const GOT = 44;
const BRIEF_HEIGHT = 20;
const NARROWEST = 56;
const REMARK_ROW = 14;
/** The room that an arrowhead needs, in any direction. */
const ARROW = 16;
/** The largest share of a link that a flight leaves out at each end. */
const MAX_RIM = 0.45;
/** How many places along a link are tried. */
const ALONG = 13;
const HEART = "M0,8L-7,0A4.2,4.2 0 0 1 0,-4.5A4.2,4.2 0 0 1 7,0Z";
/** The angles from its link at which a message may touch its receiver, in radians. */
const TURNS = [
  0,
  ...Array.from({ length: 14 }, (_, index) => [0.15 * (index + 1), -0.15 * (index + 1)]).flat(),
];
/** The distances from its link at which a message may rest. Far inside the ring, it would be on another link. */
const OUTWARD_FIRST = [0, 16, -16, 32, 46, -32, 62, -46, -62];
const INWARD_FIRST = [0, -16, 16, -32, 32, 46, 62, -46, -62];

/** @typedef {Box & {copies?: number, remark?: Box}} Place Identical messages share one place. */

/** A flight can span several hops, so this moment has the frames of the whole beat.
 * @type {(moment: Moment, schedule: Schedule) => Shape[]} */
export function messages(moment, { flights, settled }) {
  const { beat, layout, time } = moment;
  const [before, after] = [beat.ready, beat.after].map((frame) => restingPlaces(frame, layout, beat));
  const unfinished = flights.filter(({ moves }) => moves.some(({ until }) => time < until));
  const moving = new Set(unfinished.map(({ message }) => message.id));
  const flown = new Set(flights.map(({ message }) => message.id));
  /** @type {Set<Place>} */
  const filled = new Set();
  const resting = visible(beat.after).flatMap((message) => {
    if (time < settled && !flown.has(message.id)) return [];
    const box = after.get(message.id) ?? (message.position !== 1 && before.get(message.id));
    if (!box || moving.has(message.id)) return [];
    const fate = beat.after.lost?.includes(message) ? "stopped" : "resting";
    const isCovered = box.copies && filled.has(box);
    filled.add(box);
    if (isCovered) return [token(moment, message, box, 1, "resting copy")];
    const { remark = [] } = withText(message, beat.after);
    const rows = remark.map((row, index) => text(0, REMARK_ROW * (index - (remark.length - 1) / 2), row));
    const notes = box.remark && time >= settled ? [group(box.remark, "remark", rows)] : [];
    return [token(moment, message, box, 1, fate), ...notes];
  });
  const flying = unfinished.flatMap(({ message, moves, fate, start, end }) => {
    const origin = before.get(message.id);
    // What the caption says is sent appears with the caption.
    if (time < Math.min(moves[0].from, settled) && !origin) return [];
    const { from, until } = moves[moves.length - 1];
    const [sender, receiver] = [layout.at(message.sender), layout.at(message.receiver)];
    const own = sizeOf(message, layout.isLarge || isBesideStores(layout));
    // It flies from rim to rim, because under a member it would be hidden for a third of its flight.
    const rim = Math.min(MAX_RIM, (layout.reach + own.width / 2) / distance(sender, receiver));
    /** @param {number} position */
    const along = (position) => between(sender, receiver, clamp(position, rim, 1 - rim));
    const source = origin ?? along(start);
    const goal = after.get(message.id) ?? along(fate === "lost" ? Math.min(end, 0.5) : end);
    // A lost message stops, is crossed out, and fades.
    const stop = fate === "lost" ? from + (until - from) / 2 : until;
    const done = moves.map((move) => progress(time, move.from, Math.min(move.until, stop) - move.from));
    const part = sum(done) / moves.length;
    // A heartbeat that rested as a dot gets its label at once, if this beat is about it.
    const wasDot = beat.ready.messages.some(({ id, label }) => id === message.id && !label);
    const arrived = beat.after.arrived?.find(({ id }) => id === message.id);
    const size = (part < 0.5 && !wasDot ? origin : arrived ? undefined : after.get(message.id)) ?? own;
    const fades = fate === "lost" && !after.has(message.id);
    const opacity = fades ? 1 - progress(time, (stop + until) / 2, (until - stop) / 2) : 1;
    const box = { ...size, ...between(source, goal, part), copies: undefined };
    // It has the words with which it will arrive, but not yet the look.
    const shown = arrived && part >= 0.5 ? { ...message, label: arrived.label } : message;
    if (shown !== message) Object.assign(box, sizeOf(shown, box.height === BRIEF_HEIGHT));
    return [token(moment, shown, box, opacity, fades && time >= stop ? "lost" : "flying")];
  });
  return [...resting, ...flying];
}

/** Whether the stores leave a large ring only short links. @param {Layout} layout */
const isBesideStores = ({ ids, storesWidth }) => ids.length > 3 && storesWidth > 0;

/** The messages in flight, and the others that the beat is about. @param {Frame} frame */
const visible = ({ lost = [], arrived = [], messages }) => [...lost, ...arrived, ...messages];

/** @type {(message: Message, frame: Frame) => Message & {remark?: string[]}} */
function withText(message, frame) {
  const named = { ...message, ...frame.message_texts?.find(({ id }) => id === message.id) };
  if (!frame.arrived?.includes(message)) return named;
  // Without quotes, `got vote?` would be a question itself, and `got ✗ no vote` would not be English.
  return { ...named, label: /^[✓✗]|\?$/.test(named.label) ? `got “${named.label}”` : `got ${named.label}` };
}

/** @type {(message: Message & {copies?: number}, isBrief: boolean, most?: number) => string} */
function labelOf({ kind, label, copies, position }, isBrief, most = Infinity) {
  const count = copies ? ` ×${copies}` : "";
  const usual = (isBrief ? BRIEF_LABEL : LABEL) + (position === 1 ? GOT : 0);
  const room = Math.min(most, usual) - 7 * count.length;
  // `ack x=2 ×2` would read as arithmetic.
  if (copies && kind === "ack") return `${copies}× ${fitted(label, room)}`;
  return fitted(label, room) + count;
}

/** @type {(message: Message, isBrief: boolean) => {width: number, height: number}} */
function sizeOf(message, isBrief) {
  const label = labelOf(message, isBrief);
  if (!label) return { width: DOT, height: DOT };
  const width = Math.max(16, widthOf(label, "code bold"), widthOf(label, "bold"));
  return isBrief ? { width: width + 8, height: BRIEF_HEIGHT } : { width: width + 16, height: 28 };
}

/** @type {(moment: Moment, message: Message, box: Place, opacity: number, state: string) => Shape} */
function token({ beat, layout, button }, message, box, opacity, state) {
  const { heading, edge } = bearing(message, box, layout);
  const named = { ...withText(message, beat.after), copies: box.copies };
  const label = box.height === DOT ? "" : labelOf(named, box.height === BRIEF_HEIGHT, box.width - 8);
  const origin = { x: 0, y: 0 };
  const route = `from ${nameOf(beat.after, message.sender)} to ${nameOf(beat.after, message.receiver)}`;
  const hasArrived = beat.after.arrived?.includes(message);
  const isGone = state === "stopped" || hasArrived;
  const isPeer = message.sender !== CLIENT && message.receiver !== CLIENT && !isGone;
  const attributes = {
    key: message.id,
    class: `message ${message.kind} ${state}${hasArrived ? " arrived" : ""}${box.height === DOT ? " dot" : ""}`,
    transform: place(box),
    opacity,
    "data-element": `message-${message.id}`,
    ...(isPeer && button(`message ${message.id}`, `${message.kind.replace("-", " ")} ${route}`)),
  };
  return shape("g", attributes, [
    !label.includes(named.label) && shape("title", {}, named.label),
    shape("circle", { class: "grip", r: 16 }),
    !hasArrived && arrow(toward(origin, heading, edge + 4), toward(origin, heading, 1000)),
    rectangle(box.width, box.height, message.kind === "entry" ? 5 : box.height / 2),
    box.height > DOT && text(0, 0, label),
    box.height === DOT && message.kind.startsWith("heartbeat") && shape("path", { class: "heart", d: HEART }),
    state === "lost" && cross(origin, 14),
    state === "stopped" && cross(toward(origin, heading, edge + 27), 8),
  ]);
}

/** The direction from a message to its receiver, and the distance from its center to its edge that way.
 * Beside its link, an arrowhead that is parallel to the link would point at something else.
 * @type {(message: Message, box: Box, layout: Layout) => {heading: Point, edge: number}} */
function bearing(message, box, layout) {
  const { width, height } = box;
  const receiver = layout.at(message.receiver);
  const from = distance(box, receiver) < 1 ? layout.at(message.sender) : box;
  const length = distance(from, receiver) || 1;
  const heading = { x: (receiver.x - from.x) / length, y: (receiver.y - from.y) / length };
  const [across, down] = [Math.abs(heading.x), Math.abs(heading.y)];
  // At a shallow angle, the arrowhead needs a margin, or the label would cover half of it.
  const margin = 6 * Math.max(0, across - down);
  return { heading, edge: Math.min(width / 2 / across, (height / 2 + margin) / down) };
}

/** The place of a message's arrowhead. @type {(message: Message, box: Box, layout: Layout) => Box} */
function headOf(message, box, layout) {
  const { heading, edge } = bearing(message, box, layout);
  const reach = edge + 9;
  return { x: box.x + heading.x * reach, y: box.y + heading.y * reach, width: ARROW, height: ARROW };
}

/** The places at which a message lies on the rim of its receiver, the nearest to its link first.
 * @type {(message: Message, size: {width: number, height: number}, layout: Layout) => Box[]} */
function againstReceiver(message, size, layout) {
  const [sender, receiver] = [layout.at(message.sender), layout.at(message.receiver)];
  const angle = Math.atan2(sender.y - receiver.y, sender.x - receiver.x);
  const places = TURNS.map((turn) => {
    const outside = { x: receiver.x + Math.cos(angle + turn), y: receiver.y + Math.sin(angle + turn) };
    /** @param {number} length */
    const at = (length) => ({ ...size, ...toward(receiver, outside, length) });
    let length = layout.radius;
    while (touches(at(length), receiver, layout.rim)) length += 2;
    return at(length);
  });
  // Along a short link, a label would reach its middle, and seem to travel on it.
  /** @param {Box} box */
  const coversLink = (box) => Number(touches(box, between(sender, receiver, 0.5), DOT));
  return places.sort((one, other) => coversLink(one) - coversLink(other));
}

/** @type {WeakMap<Frame, {layout: Layout, places: Map<string, Place>}>} */
const known = new WeakMap();

/**
 * Where each message of a frame rests: at the free place that is nearest to its position on its link.
 * The beat's messages choose first. One for which even a brief label has no room becomes a dot.
 * On a link, no label rests ahead of one that will arrive before it.
 * @type {(frame: Frame, layout: Layout, beat: Beat) => Map<string, Place>}
 */
function restingPlaces(frame, layout, beat) {
  const cached = known.get(frame);
  if (cached?.layout === layout) return cached.places;
  /** @type {Map<string, Place>} */
  const places = new Map();
  /** @type {Box[]} */
  const taken = [];
  const pictureSwitch = { x: layout.cluster.width - 60, y: 18, width: 120, height: 24 };
  const fixed = [pictureSwitch, ...obstacles(frame, layout, false), ...noteBoxes(frame, layout).values()];
  const request = sentRequest(beat);
  if (request) fixed.push(requestHead(layout, request.member));
  const wire = request ? wirePoints(layout, request.member) : [];
  const subjects = [...(beat.own_elements ?? []), ...(beat.subjects ?? [])];
  const isCrowded = layout.isLarge || (layout.ids.length > 3 && layout.cluster.width < 400);
  const clearance = isCrowded ? layout.radius + 2 : layout.reach + 3; // in a crowd, it may cover a timer
  /** @type {(box: Box, gap: number, receiver?: number) => boolean} */
  const isFree = (box, gap, receiver) =>
    layout.holds(box) &&
    !layout.ids.some((id) => touches(box, layout.at(id), id === receiver ? 0 : clearance)) &&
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
    const box = [isCrowded || layout.ids.length > 3, true]
      .flatMap((isBrief) => againstReceiver(message, sizeOf(withText(message, frame), isBrief), layout))
      .find((one) => isFree(one, 0, message.receiver));
    if (!box) continue;
    places.set(message.id, box);
    taken.push(box);
  }
  fixed.push(...obstacles(frame, layout));
  const others = visible(frame).filter(({ position }) => position !== 1);
  for (const message of others.sort((a, b) => rank(b) - rank(a))) {
    const onLink = frame.messages.filter(
      ({ sender, receiver }) => sender === message.sender && receiver === message.receiver,
    );
    const labeled = onLink.filter(({ label }) => label);
    // In the user's own run, a dot is often a commit, so it keeps its turn too.
    const queue = frame.follows_requests && labeled.length ? onLink : labeled;
    const turn = queue.indexOf(message);
    const pile = pileOf(message, queue, subjects);
    const shared = places.get(pile[0].id);
    if (shared) {
      places.set(message.id, shared);
      continue;
    }
    const copies = message.label && pile.length > 1 ? pile.length : undefined;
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
    const named = { ...withText(message, frame), copies };
    // A minor message is drawn smaller, unless that would shorten its label.
    const mayShrink = isBesideStores(layout) || labelOf(named, true) === labelOf(named, isCrowded);
    const isMinor = rank(message) < 2 || layout.ids.length > 3;
    const usual = sizeOf(named, isCrowded || (mayShrink && isMinor));
    // On the line of the beat's request, an older message would seem to be that request.
    /** @param {Point} point */
    const coversWire = (point) =>
      rank(message) < 2 && wire.some((one) => touches({ ...point, ...usual }, one, 4));
    const nearby = candidates({ ...message, position }, layout, frame);
    const points = [...nearby.filter((point) => !coversWire(point)), ...nearby.filter(coversWire)];
    /** @type {(size: {width: number, height: number}, gap: number, count?: number) => Box | undefined} */
    const search = (size, gap, count) =>
      points
        .slice(0, count)
        .map((point) => ({ ...point, ...size }))
        .find((box) => keepsOrder(box) && isFree(box, gap) && isFree(headOf(message, box, layout), 0));
    // Heartbeats that travel the same way share one dot.
    const way = labelOf(named, false) || turn >= 0 ? message.id : `${message.sender} ${message.receiver}`;
    const dot = { width: DOT, height: DOT };
    const box = dots.get(way) ??
      search(usual, 20, ALONG) ??
      search(usual, 8, ALONG) ??
      search(usual, 2, ALONG) ??
      search(sizeOf(named, isCrowded || mayShrink), 2, ALONG) ??
      search(usual, 2) ??
      search(sizeOf(named, true), 1) ??
      search({ ...sizeOf(named, true), width: NARROWEST }, 1) ??
      search(dot, 2) ?? { ...points[0], ...dot };
    dots.set(way, box);
    places.set(message.id, { ...box, copies });
    taken.push(box, headOf(message, box, layout));
  }
  for (const { id, remark } of frame.message_texts ?? []) {
    const box = places.get(id);
    if (!box || box.remark || !remark.length) continue;
    const free = remarkBoxes(remark, box).filter((one) => isFree(one, 0));
    box.remark = free.find((one) => !coversLine(one, frame, layout)) ?? free[0];
    if (box.remark) taken.push(box.remark);
  }
  known.set(frame, { layout, places });
  return places;
}

/** Whether a box covers a link, or the client's line. @type {(box: Box, frame: Frame, layout: Layout) => boolean} */
function coversLine(box, frame, layout) {
  const parts = Array.from({ length: 20 }, (_, index) => index / 20);
  const points = frame.links.flatMap(({ a, b }) =>
    parts.map((part) => between(layout.at(a), layout.at(b), part)),
  );
  const request = frame.clients.at(-1);
  if (request && layout.showsClient(frame)) points.push(...wirePoints(layout, request.member));
  return points.some((point) => touches(box, point, 4));
}

/** The places for a remark around its message, the corners last. @type {(rows: string[], box: Box) => Box[]} */
function remarkBoxes(rows, box) {
  const [width, height] = [Math.max(...rows.map((row) => widthOf(row))), REMARK_ROW * rows.length];
  const [across, down] = [(box.width + width) / 2 + 4, (box.height + height) / 2 + 3];
  const offsets = [0, 0.5, -0.5, 1, -1].flatMap((x) => [0, 1, -1].map((y) => ({ x, y })));
  offsets.sort((a, b) => Math.abs(a.x * a.y) - Math.abs(b.x * b.y));
  return offsets.map(({ x, y }) => ({ x: box.x + x * across, y: box.y + y * down, width, height }));
}

/** A message and the identical ones next to it in its queue. The beat's own messages stay apart.
 * @type {(message: Message, queue: Message[], subjects: string[]) => Message[]} */
function pileOf(message, queue, subjects) {
  /** @param {Message} one */
  const look = ({ id, kind, label, term, held }) =>
    subjects.includes(`message-${id}`) ? id : `${kind} ${label} ${term} ${held}`;
  const turn = queue.indexOf(message);
  if (turn < 0) return [message];
  const first = queue.findLastIndex((one, index) => index < turn && look(one) !== look(message)) + 1;
  const end = queue.findIndex((one, index) => index > turn && look(one) !== look(message));
  return queue.slice(first, end < 0 ? undefined : end);
}

/** Whether a message's link is cut in its direction. @type {(message: Message, frame: Frame) => boolean} */
const isBlocked = ({ sender, receiver }, { links }) =>
  links.some(
    ({ a, b, a_to_b, b_to_a }) =>
      (a === sender && b === receiver && !a_to_b) || (b === sender && a === receiver && !b_to_a),
  );

/** Points on a link, and then beside it. The first side is away from the client, whose message it would seem
 * to be. Without a client, it is the outside of the ring, where no other link is.
 * @type {(message: Message, layout: Layout, frame: Frame) => Point[]} */
function candidates(message, { at, client, cluster, showsClient }, frame) {
  const { sender, receiver, position } = message;
  const [from, to] = [at(sender), at(receiver)];
  /** @param {Point} point */
  const awayFrom = ({ x, y }) => Math.sign((to.y - from.y) * (x - from.x) - (to.x - from.x) * (y - from.y));
  const outward = awayFrom({ x: cluster.width / 2, y: cluster.height / 2 }) || 1;
  const side = (showsClient(frame) && awayFrom(client)) || outward;
  const endsAtCut = isBlocked(message, frame);
  const length = distance(from, to) || 1;
  const wanted = endsAtCut ? 0.3 : 0.5 + (position - 0.5) * 0.6;
  const spacing = endsAtCut ? 0.018 : 0.045; // a cut is in the middle of its link
  const parts = Array.from({ length: ALONG }, (_, index) => 0.23 + spacing * index);
  parts.sort((one, other) => Math.abs(one - wanted) - Math.abs(other - wanted));
  const asides = (side === outward ? OUTWARD_FIRST : INWARD_FIRST).map((aside) => aside * outward);
  return asides.flatMap((aside) =>
    parts.map((part) => {
      const { x, y } = between(from, to, part);
      return { x: x - (aside * (to.y - from.y)) / length, y: y + (aside * (to.x - from.x)) / length };
    }),
  );
}

// Members, the links between them, and the client. Each color has a second sign: a leader wears a
// crown, a crashed member is hollow and crossed, a cut link has a gap.

import { between, degrees, distance, mix, nearest, touches, toward } from "./geometry.js";
import { CHANGE_MS, find, frameOf, nameOf, progress } from "./schedule.js";
import { arc, cross, fitted, group, line, place, rectangle, shape, text } from "./shapes.js";
import { fitLines, widthOf } from "./typesetting.js";

const CROWN = "M-16,0L-20,-19L-9,-10L0,-23L9,-10L20,-19L16,0Z";
/** The widths at which the client's text may wrap. */
const CLIENT_ROOMS = [118, 102, 90, 78];
/** A frame has at most this many requests, as in `learnetcd/view_model/facts/messages.py`. */
const MAX_CLIENTS = 20;
/** An error gets more lines than a value, because its end often has the cause. */
const ERROR_LINES = 6;

/** @type {(moment: Moment) => Shape[]} */
export const members = (moment) =>
  moment.layout.ids.flatMap((id) => {
    const member = find(frameOf(moment), id);
    return member ? [disc(moment, member)] : [];
  });

/** A member outside the cluster, or one that never ran, has not crashed.
 * @type {(member: Member) => string} */
export const roleOf = ({ up, paused, role, status }) =>
  up ? (paused ? "paused" : role) : status === "crashed" ? "crashed" : "stopped";

/** @type {(moment: Moment, member: Member) => Shape} */
function disc(moment, member) {
  const { beat, layout, schedule, time } = moment;
  const { radius } = layout;
  const role = roleOf(member);
  const before = find(beat.ready, member.id);
  const change = progress(time, schedule.changes, 2 * CHANGE_MS);
  const isNew = before !== undefined && roleOf(before) !== role;
  const voted = member.up && member.voted_for !== 0 && member.voted_for !== member.id;
  const own = tagOf(frameOf(moment), member.id, layout);
  const isTiny = radius < 30; // it has no room for the name of the role
  const vote = `voted for ${nameOf(beat.after, member.voted_for)}`;
  const hasStarted = member.membership !== "not started";
  const status = hasStarted ? [role, member.membership].filter(Boolean).join(", ") : member.membership;
  const milliseconds = member.timer_ms != null && timeLeft(moment, member);
  const showsVote = own?.kind === "vote";
  const trace = member.was_leader ? " deposed" : "";
  const facts = [!showsVote && milliseconds && `${milliseconds} until its timeout`, voted && vote];
  const label = [member.name, status, `term ${member.term}`, ...facts].filter(Boolean).join(", ");
  const attributes = {
    key: member.id,
    class: `member ${role}${trace}${member.membership ? " absent" : ""}${radius < 44 ? " small" : ""}`,
    transform: place(layout.at(member.id), isNew ? 1 + 0.12 * Math.sin(Math.PI * change) : 1),
    "data-element": `member-${member.id}`,
    ...moment.button(`member ${member.id}`, label),
  };
  const showsTerm = beat.after.shows_terms !== false && hasStarted && !(isTiny && member.membership);
  const term = member.term_wordings?.at(isTiny ? -1 : 0) ?? "";
  const isNewTerm = term !== member.term_wordings?.at(-1);
  const spacing = radius * 0.4;
  const isCentered = showsTerm || (!hasStarted && !isTiny); // "not started" needs the disc's whole width
  const top = { x: 0, y: 3 - radius };
  return shape("g", attributes, [
    shape("circle", { class: "halo", r: radius + 13 }),
    timer(moment, member),
    shape("circle", { class: "disc", r: radius }),
    ...(showsTerm && layout.isProjected && !isTiny
      ? aroundTerm(member, term, radius)
      : [
          text(0, isTiny ? -8 : isCentered ? -spacing : -9, fitted(member.name, radius * 1.1), "name"),
          (!isTiny || !showsTerm) && text(0, isCentered ? 3 : isTiny ? 9 : 14, member.status, "role"),
          showsTerm &&
            group({ x: 0, y: isTiny ? 9 : spacing + 3 }, "term", [text(0, 0, term, isNewTerm ? "now" : "")]),
        ]),
    (member.was_leader || (member.up && member.role === "leader")) &&
      shape("path", { class: "crown", d: CROWN, transform: place(top, isNew && !trace ? change : 1) }),
    role === "crashed" &&
      group({ x: radius * 0.72, y: -radius * 0.72 }, "badge", [
        shape("circle", { r: 13 }),
        cross({ x: 0, y: 0 }, 5),
      ]),
    own && tag(own.words, layout.rim + 12, own.kind),
    !showsVote &&
      milliseconds !== false &&
      tag(timerWords(milliseconds, layout), layout.rim + 12, "milliseconds"),
  ]);
}

/** A member's text on a projector, where the back row must be able to compare the terms.
 * @type {(member: Member, term: string, radius: number) => Shape[]} */
function aroundTerm({ name, status, term: number }, term, radius) {
  const size = radius * (term.length > "term 99".length ? 0.53 : 0.7);
  const before = term.slice(0, -String(number).length);
  const parts = [shape("tspan", {}, before), shape("tspan", { "font-size": size }, String(number))];
  return [
    text(0, -0.58 * radius, fitted(name, radius * 0.9), "name above"),
    group({ x: 0, y: 0.16 * radius }, "term large", [shape("text", {}, term ? parts : [])]),
    text(0, 0.47 * radius, status, "role"),
  ];
}

/** In a small picture, a longer tag would push messages off their links.
 * @type {(time: string, layout: Layout) => string} */
const timerWords = (time, { cluster }) =>
  cluster.width < 400 && cluster.height < 320 ? time : `${time} left`;

/** What notes and messages keep clear of, besides the members. The timers' tags appear only during a question.
 * @type {(frame: Frame, layout: Layout, hasTimers?: boolean) => Box[]} */
export const obstacles = (frame, layout, hasTimers = true) => [
  ...(layout.showsClient(frame) ? [clientBox(layout, requestOf(frame)).box] : []),
  { x: layout.cluster.width - 58, y: 18, width: 116, height: 24 }, // the button for the other picture
  ...frame.links
    .filter((link) => !link.a_to_b || !link.b_to_a)
    .map(({ a, b }) => ({ ...between(layout.at(a), layout.at(b), 0.5), width: 16, height: 16 })),
  // The crown is above a member, and its tag is below.
  ...frame.members
    .filter(({ role, was_leader }) => role === "leader" || was_leader)
    .map(({ id }) => ({
      x: layout.at(id).x,
      y: layout.at(id).y - layout.radius - 10,
      width: 40,
      height: 22,
    })),
  ...frame.members.flatMap(({ id, timer }) => {
    const { x, y } = layout.at(id);
    const timerTag = hasTimers && timer != null && timerWords("0,000 ms", layout);
    const words = tagOf(frame, id, layout)?.words ?? timerTag;
    return words ? [{ x, y: y + layout.rim + 12, width: tagWidth(words), height: 22 }] : [];
  }),
];

/** @type {(frame: Frame, id: number, layout: Layout) => {kind: string, words: string} | undefined} */
function tagOf({ tags = [] }, id, { isLarge }) {
  const own = tags.find(({ member, is_redundant }) => member === id && !is_redundant);
  return own && { kind: own.kind, words: fitted(own.wordings.at(isLarge ? -1 : 0) ?? "", 112, "bold") };
}

/** @param {string} words */
const tagWidth = (words) => widthOf(words, "bold") + 12;

/** @type {(words: string, y: number, look: string) => Shape} */
const tag = (words, y, look) =>
  shape("g", { key: look, class: `tag ${look}`, transform: place({ x: 0, y }) }, [
    rectangle(tagWidth(words), 22, 11),
    text(0, 0, words),
  ]);

/** What is left of an election timer. @type {(moment: Moment, member: Member) => number} */
function millisecondsLeft({ beat, schedule, time }, member) {
  const [before, ready, after] = [beat.before, beat.ready, beat.after].map(
    (frame) => find(frame, member.id)?.timer_ms ?? member.timer_ms ?? 0,
  );
  if (time >= schedule.drained) return mix(ready, after, progress(time, schedule.changes, CHANGE_MS));
  return mix(before, ready, (time - schedule.begins) / (schedule.drained - schedule.begins));
}

/** The same as a share of a full ring. @type {(moment: Moment, member: Member) => number} */
export const timerLeft = (moment, member) =>
  Math.min(1, millisecondsLeft(moment, member) / (frameOf(moment).timer_scale_ms ?? member.timeout_ms));

/** The same in words. @type {(moment: Moment, member: Member) => string} */
export const timeLeft = (moment, member) =>
  `${Math.round(millisecondsLeft(moment, member)).toLocaleString("en-US")} ms`;

/** The election timer: it drains while the member waits, and a message from the leader refills it.
 * @type {(moment: Moment, member: Member) => Shape | undefined} */
function timer(moment, member) {
  if (member.timer == null) return undefined; // JupyterLite sends None as undefined
  const left = timerLeft(moment, member);
  const r = moment.layout.radius + 7;
  return shape("g", { key: "timer", class: "timer" }, [
    shape("circle", { class: "track", r }),
    left > 0.002 && shape("circle", { class: "arc", r, ...arc(left.toFixed(4)) }),
  ]);
}

/** The sides of a network partition, each on a tint of its own. @type {(moment: Moment) => Shape[]} */
export function sides(moment) {
  const { layout } = moment;
  const { groups } = frameOf(moment);
  return groups.map((ids, index) => {
    const corners = layout.ids.filter((id) => ids.includes(id)).map(layout.at);
    const d = `M${corners.map(({ x, y }) => `${x},${y}`).join("L")}Z`;
    return shape("path", { class: `side side-${index % 3}`, d, "stroke-width": 2 * layout.reach + 14 });
  });
}

/** @type {(moment: Moment) => Shape[]} */
export function links(moment) {
  const { layout } = moment;
  const frame = frameOf(moment);
  return frame.links.map(({ a, b, a_to_b, b_to_a }) => {
    const from = toward(layout.at(a), layout.at(b), layout.reach + 3);
    const to = toward(layout.at(b), layout.at(a), layout.reach + 3);
    const middle = between(from, to, 0.5);
    const [isCut, isOneWay] = [!a_to_b && !b_to_a, a_to_b !== b_to_a];
    const fault = isOneWay ? "one way" : isCut && "cut";
    const isIdle = !find(frame, a)?.up || !find(frame, b)?.up;
    const label = `link between ${nameOf(frame, a)} and ${nameOf(frame, b)}${fault ? `, ${fault}` : ""}`;
    const look = `link${isCut ? " cut" : ""}${isIdle ? " idle" : ""}`;
    const showsLoss = frame.lost?.some((one) => [a, b].includes(one.sender) && [a, b].includes(one.receiver));
    // A link that is cut in one direction has an arrow in the direction that still works.
    const [start, end] = a_to_b ? [from, to] : [to, from];
    const attributes = { key: `${a} ${b}`, class: look, "data-element": `link-${a}-${b}` };
    const canBeCut = [a, b].every((id) => find(frame, id)?.membership !== "not started");
    return shape("g", { ...attributes, ...(canBeCut && moment.button(`link ${a} ${b}`, label)) }, [
      line(from, to, "grip"),
      ...(isCut ? [from, to].map((point) => line(point, toward(middle, point, 16))) : [line(from, to)]),
      isCut && !showsLoss && cross(middle, 6),
      isOneWay && arrow(toward(end, start, 10), end),
      isOneWay && !showsLoss && text(middle.x, middle.y + (Math.abs(from.y - to.y) < 1 ? 22 : 0), "one way"),
    ]);
  });
}

/** An arrowhead that points at `goal`. Without its notch, any corner could be its tip.
 * @type {(at: Point, goal: Point) => Shape} */
export function arrow(at, goal) {
  const transform = `${place(at)} rotate(${degrees(at, goal)})`;
  return shape("path", { class: "arrow", d: "M-2,-5L11,0L-2,5L1,0Z", transform });
}

/** The request on the client's card. @type {(frame: Frame) => StageClient | undefined} */
const requestOf = (frame) => (frame.shows_client ? withWaits(frame, frame.clients.at(-1)) : undefined);

/** Adds what a request waits for, and how many others of its client wait. A scene's captions say that.
 * @type {(frame: Frame, request?: StageClient) => StageClient | undefined} */
function withWaits({ needs, clients, stores }, request) {
  if (!request) return undefined;
  const need = request.state === "waiting" ? needs?.find((one) => one.client === request.id) : undefined;
  const { length } = clients.filter(
    ({ id, name, state }) => id !== request.id && name === request.name && state === "waiting",
  );
  const count = clients.length < MAX_CLIENTS ? length : `${length}+`;
  return { ...request, need, others: stores && length ? `${count} more waiting` : undefined };
}

/** The request on the client's card, if this beat takes it to its member and brings no response.
 * @type {(beat: Beat) => StageClient | undefined} */
export function sentRequest({ after, own_elements }) {
  const request = requestOf(after);
  return own_elements?.includes(`client-${request?.id}`) ? request : undefined;
}

/** The client's widest card that keeps clear of the members' timers. @param {Layout} layout
 * @param {StageClient} [latest] */
export function clientBox({ client: least, ids, at, reach }, latest) {
  for (const room of CLIENT_ROOMS) {
    const card = clientCard(least, room, latest);
    if (!ids.some((id) => touches(card.box, at(id), reach))) return card;
  }
  return clientCard(least, CLIENT_ROOMS[0], latest);
}

/** The client's text, in rows, and a box that grows to fit them. @param {Box} least @param {number} room
 * @param {StageClient} [latest] */
function clientCard(least, room, latest) {
  const status = latest?.status ?? "";
  const need = (latest?.need?.wordings ?? []).filter((words) => widthOf(words, "bold") <= room).slice(0, 1);
  const rows = [latest?.name ?? "client", latest?.request ?? "", status, ...need].flatMap((words, part) => {
    const font = part === 1 ? "code" : "bold";
    const look = ["strong", "code", "status", latest?.need?.is_lost ? "need is-lost" : "need"][part];
    const maxLines = look === "status" && latest?.state === "failed" ? ERROR_LINES : 3;
    return fitLines(words, font, room, maxLines).map((row) => ({ row, look, width: widthOf(row, font) }));
  });
  for (const row of latest?.others ? fitLines(latest.others, "", room, 2) : []) {
    rows.push({ row, look: "others dim", width: widthOf(row) });
  }
  const width = Math.max(least.width, ...rows.map((row) => row.width + 6));
  const height = Math.max(least.height, rows.length * 16 + 8);
  const [x, y] = [least.x + (width - least.width) / 2, least.y + (height - least.height) / 2];
  return { rows, status: [status, ...need].join(" "), box: { x, y, width, height } };
}

/** The client's line to a member. It curves around another member, or it would seem to end there.
 * @type {(layout: Layout, id: number) => {start: Point, control: Point, end: Point}} */
function route({ client: start, at, ids, radius, reach }, id) {
  const others = ids.filter((other) => other !== id).map(at);
  const obstacle = others.find((center) => distance(center, nearest(start, at(id), center)) < reach);
  let control = between(start, at(id), 0.5);
  if (obstacle) {
    // A curve gets only halfway to its control point.
    const passing = nearest(start, at(id), obstacle);
    control = toward(obstacle, passing, 2 * (reach + 8) - distance(obstacle, passing));
  }
  return { start, control, end: toward(at(id), control, radius + 4) };
}

/** @type {(moment: Moment, id: number) => Shape} */
function wire(moment, id) {
  const { start, control, end } = route(moment.layout, id);
  const d = `M${start.x},${start.y}Q${control.x},${control.y} ${end.x},${end.y}`;
  return shape("path", { class: shownRequest(moment) ? "wire sends" : "wire", d, fill: "none" });
}

/** Some points on that line. @type {(layout: Layout, id: number) => Point[]} */
export function wirePoints(layout, id) {
  const { start, control, end } = route(layout, id);
  const parts = Array.from({ length: 20 }, (_, index) => index / 20);
  return parts.map((part) => between(between(start, control, part), between(control, end, part), part));
}

/** The beat's request, once it is on the client's card. @type {(moment: Moment) => StageClient | undefined} */
const shownRequest = ({ beat, schedule, time }) => (time >= schedule.drained ? sentRequest(beat) : undefined);

/** The place of the arrowhead of a request to a member. @type {(layout: Layout, id: number) => Box} */
export function requestHead(layout, id) {
  const center = toward(layout.at(id), route(layout, id).end, layout.radius + 16);
  return { ...center, width: 28, height: 28 };
}

/** That arrowhead. It is drawn after the members, because a crown or a timer would hide it.
 * @type {(moment: Moment) => Shape[]} */
export function requestArrow(moment) {
  const { layout } = moment;
  const request = shownRequest(moment);
  if (!request || !layout.ids.includes(request.member)) return [];
  const head = requestHead(layout, request.member);
  const { x, y } = layout.at(request.member);
  const pointer = arrow({ x: 0, y: 0 }, { x: x - head.x, y: y - head.y });
  return [shape("g", { class: "request-head", transform: place(head, 1.5) }, [pointer])];
}

/** The client, with its latest request and a line to the member that received it.
 * @type {(moment: Moment) => Shape[]} */
export function client(moment) {
  const { beat, layout, schedule, time } = moment;
  const latest = requestOf(time >= schedule.drained ? beat.after : beat.ready);
  const isKnown = time >= schedule.changes;
  const earlier = beat.ready.clients.find((one) => one.id === latest?.id);
  // A meter fills before the rest of the picture changes, and "for a majority" would contradict it.
  const isCounted =
    time >= schedule.receives &&
    latest?.need?.wordings[0] !== withWaits(beat.ready, earlier)?.need?.wordings[0];
  const pending = isCounted ? earlier : withWaits(beat.ready, earlier);
  const shown = isKnown ? latest : pending;
  const state = latest ? (shown?.state ?? "waiting") : "idle";
  const { rows, box, status } = clientBox(
    layout,
    latest && (shown ?? { ...latest, status: "…", need: undefined }),
  );
  const name = latest?.name ?? "client";
  const attributes = latest && moment.button(`client ${latest.id}`, `${name}, ${latest.request}, ${status}`);
  const element = { class: `client ${state}`, "data-element": `client-${latest?.id}` };
  return [
    ...layout.ids.filter((id) => id === latest?.member).map((id) => wire(moment, id)),
    shape("g", { key: "client", transform: place(box), ...element, ...attributes }, [
      latest && shape("title", {}, `${latest.request}: ${status}`),
      rectangle(box.width, box.height, 10),
      ...rows.map(({ row, look }, index) => text(0, 16 * index - 8 * (rows.length - 1), row, look)),
    ]),
  ];
}

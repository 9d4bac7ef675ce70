// The sandbox's picture: the stage's members and links, plus disks, distances and a steady load.
// A write is a blue tile. Tiles pile up wherever writes wait, and the route of the last one is highlighted.

import { duration, SLOW_MS } from "./client_graph.js";
import { anglesOf, between, clamp, mix, toward } from "./geometry.js";
import { CLIENT, layOut, NARROW } from "./layout.js";
import { links, members, sides } from "./members.js";
import { clickable, group, line, place, rectangle, shape, text } from "./shapes.js";

/** Each hop is drawn this much longer than it takes, or else a nearby member's messages would be invisible. */
export const HOP_MS = 55;
/** How many hops precede each kind of message, so that it leaves once its cause is seen to arrive.
 * @type {Record<string, number>} */
const HOPS_BEFORE = { request: 0, entry: 1, heartbeat: 1, vote: 1, ack: 2, ballot: 2, response: 3 };
const MAX_TILES = 12;
const CYLINDER = "M-22,-15a22,7 0 0 1 44,0v30a22,7 0 0 1 -44,0Z";
const HOURGLASS = "M-5,-7h10l-10,14h10Z";

/** Where everything is. A member lies between its near and its far place, according to its distance.
 * @param {number} width @param {number} height @param {SandboxState} state */
export function layOutSandbox(width, height, { machines, values }) {
  const ids = machines.map(({ id }) => id);
  const [isNarrow, isCrowded] = [width < NARROW, ids.length > 3];
  const radius = isNarrow ? (isCrowded ? 28 : 37) : isCrowded ? 37 : 45;
  const margin = radius + (isNarrow ? 22 : 132);
  const [top, bottom] = isNarrow ? [160, height - radius - 90] : [radius + 30, height - radius - 20];
  const angles = anglesOf(ids.length);
  const widest = Math.max(0.1, ...angles.map(Math.sin));
  const lowest = Math.max(0.1, ...angles.map((angle) => 1 - Math.cos(angle)));
  const tracks = angles.map((angle, index) => {
    const [across, down] = [Math.sin(angle) / widest, (1 - Math.cos(angle)) / lowest];
    const reach = width / 2 - margin;
    const nearby = Math.min(reach, ids.length * (isNarrow ? 26 : 35));
    const y = mix(top, bottom - (isCrowded ? 40 : isNarrow ? 70 : 90), down);
    const farY = mix(radius + 30, bottom, down);
    const farX = reach * (index ? Math.sign(Math.round(9 * across)) : isNarrow ? 0.3 : 1);
    return { near: { x: width / 2 + nearby * across, y }, far: { x: width / 2 + farX, y: farY } };
  });
  const longest = Math.log(values.distance.at(-1) ?? 1) - 2;
  /** @type {(id: number, distance: number) => Point} */
  const placeAt = (id, distance) => {
    const { near, far } = tracks[ids.indexOf(id)];
    return between(near, far, Math.min(1, Math.max(0, Math.log(distance) - 2) / longest));
  };
  const client = { x: isNarrow ? 62 : 84, y: isNarrow ? 44 : top, width: isNarrow ? 104 : 124, height: 64 };
  const points = new Map(machines.map(({ id, distance_ms }) => [id, placeAt(id, distance_ms)]));
  /** @param {number} id */
  const at = (id) => points.get(id) ?? client;
  return { ...layOut(width, height, ids, [], 0), radius, reach: radius + 12, client, at, placeAt, isNarrow };
}

/** @type {(state: SandboxState, layout: SandboxLayout, flights: SandboxFlight[], now: number) => Shape[]} */
export function sandboxShapes(state, layout, flights, now) {
  const { frame, timing, graph, machines } = state;
  // The stage draws the end of a beat in which nothing happens.
  const moment = /** @type {Moment} */ (
    /** @type {unknown} */ ({
      beat: { before: frame, ready: frame, after: frame },
      schedule: { begins: 0, drained: 0, receives: 0, changes: 0 },
      time: Infinity,
      layout,
      button: clickable,
    })
  );
  const leader = frame.members.filter(({ role }) => role === "leader").sort((a, b) => b.term - a.term)[0]?.id;
  // Writes that later ones have overtaken, such as those sent to a deposed leader, no longer show a delay.
  const recent = graph.writes.slice(graph.writes.findLastIndex(({ outcome }) => outcome === "done") + 1);
  const waiting = recent.filter((one) => one.outcome === "pending" && one.latency_ms >= SLOW_MS / 2);
  const isSlow = waiting.length > 0 || (timing?.latency_ms ?? 0) >= SLOW_MS;
  const route = timing?.leader === leader && !state.trouble ? (timing?.followers ?? []) : [];
  /** @type {(a: number, b: number, look: string) => Shape} */
  const wire = (a, b, look) => line(layout.at(a), layout.at(b), `route ${look}`);
  const tone = isSlow ? "slow" : "fast";
  /** The way to a follower is red only if the delay is there. @param {number} id */
  const toneOf = (id) =>
    timing?.parts.some((part) => part.ms >= SLOW_MS && (part.disk === id || part.text === "network"))
      ? "slow"
      : "fast";
  const calls = graph.writes.flatMap(({ sent_ms, latency_ms, outcome }) => {
    if (!leader) return [];
    const request = instant("request", CLIENT, leader, sent_ms);
    const response = instant("response", leader, CLIENT, sent_ms + latency_ms);
    return outcome === "done" ? [request, response] : [request];
  });
  const parts = [
    sides(moment),
    leader ? [wire(CLIENT, leader, tone), ...route.map((id) => wire(leader, id, toneOf(id)))] : [],
    links(moment),
    padded([...(flights.length ? calls : []), ...flights].flatMap((flight) => token(flight, layout, now))),
    latencies(state, layout, leader),
    [clients(state, layout, waiting.length, tone)],
    machines.map((machine) => {
      const isNeeded = machine.id === leader || route.includes(machine.id);
      return disk(machine, layout, now, isNeeded && isSlow);
    }),
    members(moment),
    machines
      .filter((one) => one.busy_until_ms && one.disk_ms >= SLOW_MS)
      .map(({ id }) => hourglass(id, layout)),
  ];
  return parts.map((shapes) => shape("g", {}, shapes));
}

/** A client's messages take no time.
 * @type {(kind: string, sender: number, receiver: number, ms: number) => SandboxFlight} */
function instant(kind, sender, receiver, ms) {
  return { kind, sender, receiver, sent_ms: ms, arrives_ms: ms, is_lost: false };
}

/** The latency of the leader's long links. @type {(state: SandboxState, layout: SandboxLayout, leader?: number) => Shape[]} */
function latencies({ machines }, layout, leader) {
  const own = machines.find(({ id }) => id === leader);
  return machines.flatMap(({ id, distance_ms }) => {
    if (!own || id === own.id || !(distance_ms + own.distance_ms)) return [];
    const { x, y } = between(layout.at(own.id), layout.at(id), 0.5);
    return [text(x, y, `+${duration(distance_ms + own.distance_ms)}`, "latency")];
  });
}

/** @type {(flight: SandboxFlight, layout: SandboxLayout, now: number) => Shape[]} */
function token({ kind, sender, receiver, sent_ms, arrives_ms, is_lost }, layout, now) {
  const hops = HOPS_BEFORE[kind];
  const part = (now - sent_ms - hops * HOP_MS) / (arrives_ms - sent_ms + HOP_MS);
  if (part < 0 || part > 1) return [];
  const [from, to] = [layout.at(sender), layout.at(receiver)];
  const ends = /** @type {const} */ ([toward(from, to, layout.radius), toward(to, from, layout.radius)]);
  const at = between(...ends, is_lost ? Math.min(part, 0.5) : part);
  const size = kind === "heartbeat" ? 6 : 16;
  const look = `token ${is_lost && part > 0.5 ? "lost" : kind}`;
  return [tile(at, look, size, kind === "entry" || kind === "request" ? 3 : size)];
}

/** @type {(at: Point, look: string, size?: number, rx?: number) => Shape} */
const tile = ({ x, y }, look, size = 16, rx = 3) =>
  shape("rect", { class: look, x: x - size / 2, y: y - size / 2, width: size, height: size, rx });

/** Spare elements are kept, because adding one makes the browser restyle the whole stage.
 * @type {(tokens: Shape[]) => Shape[]} */
const padded = (tokens) => [...tokens, ...Array(32 - (tokens.length % 32)).fill(shape("rect", {}))];

/** Waiting writes, in rows of four that grow in a direction. @type {(count: number, at: Point, x: number, y: number) => Shape[]} */
const tiles = (count, at, x, y) =>
  Array.from({ length: Math.min(count, MAX_TILES) }, (_, index) => {
    const offset = { x: at.x + x * 19 * (index % 4), y: at.y + y * 19 * Math.floor(index / 4) };
    return tile(offset, "token entry");
  });

/** @type {(state: SandboxState, layout: SandboxLayout, waiting: number, tone: string) => Shape} */
function clients({ graph }, { client }, waiting, tone) {
  const last = graph.writes.findLast(({ outcome }) => outcome !== "pending");
  const isStuck = waiting > 0 && (last?.latency_ms ?? 0) < SLOW_MS;
  const took =
    last?.outcome === "failed" ? "✕ failed" : isStuck || !last ? "waiting…" : duration(last.latency_ms);
  const look = `clients ${last?.outcome === "failed" ? "slow" : tone}`;
  const label = `Clients: ${took}, ${waiting} waiting`;
  return shape("g", { class: look, transform: place(client), role: "img", "aria-label": label }, [
    rectangle(client.width, client.height, 10, "box"),
    text(0, -15, "clients", "strong"),
    text(0, 10, took, "took"),
    ...tiles(waiting, { x: -28, y: client.height / 2 + 15 }, 1, 1),
  ]);
}

/** A disk fills during an fsync. It is red if writes wait for it, and amber if it is slow but not needed.
 * @type {(machine: SandboxMachine, layout: SandboxLayout, now: number, isBlocking: boolean) => Shape} */
function disk({ id, disk_ms, queue, busy_until_ms }, layout, now, isBlocking) {
  const member = layout.at(id);
  const side = member.x < layout.width / 2 - 1 ? -1 : 1;
  const index = layout.ids.indexOf(id);
  // On a phone, only the top member has room beside it.
  const vertical =
    !layout.isNarrow || !index ? 0 : Math.cos((2 * Math.PI * index) / layout.ids.length) > 0 ? -1 : 1;
  const gap = layout.reach + (layout.isNarrow ? 26 : 32);
  const at = vertical
    ? { x: member.x, y: member.y + vertical * gap }
    : { x: member.x + side * gap, y: member.y };
  const isSlow = disk_ms >= SLOW_MS;
  const filled = isSlow && busy_until_ms ? clamp(1 - (busy_until_ms - now) / disk_ms, 0, 1) : 0;
  const level = `clip-path: inset(${(100 - 100 * filled).toFixed(0)}% 0 0)`;
  const attributes = {
    key: id,
    class: `disk ${isSlow ? (isBlocking ? "slow" : "spare") : ""}`,
    transform: place(at),
    ...clickable(`disk ${id}`, `S${id}'s disk, ${duration(disk_ms)} per fsync. Change its speed`),
  };
  const first = vertical
    ? { x: -side * 34, y: -10 }
    : layout.isNarrow
      ? { x: -14, y: -35 }
      : { x: side * 36, y: 12 };
  return shape("g", attributes, [
    line(toward({ x: member.x - at.x, y: member.y - at.y }, { x: 0, y: 0 }, layout.radius), { x: 0, y: 0 }),
    shape("rect", { class: "grip", x: -28, y: vertical < 0 ? -43 : -27, width: 56, height: 70, rx: 10 }),
    shape("path", { class: "body", d: CYLINDER }),
    shape("path", { class: "level", d: CYLINDER, style: level }),
    shape("path", { class: "lid", d: "M-22,-15a22,7 0 0 0 44,0" }),
    text(0, vertical < 0 ? -32 : 33, duration(disk_ms), "speed"),
    ...tiles(isSlow || queue > 1 ? queue : 0, first, vertical ? -side : side, vertical ? 1 : -1),
  ]);
}

/** The sign of a member that does nothing until its fsync ends. @type {(id: number, layout: SandboxLayout) => Shape} */
function hourglass(id, { at, radius }) {
  const corner = { x: at(id).x - radius * 0.75, y: at(id).y - radius * 0.75 };
  return group(corner, "hourglass", [shape("circle", { r: 13 }), shape("path", { d: HOURGLASS })]);
}

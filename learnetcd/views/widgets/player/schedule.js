// The schedule of a beat: when each thing moves, in milliseconds. It plays in hops (see `hops.py`):
//
//     timers drain and messages fly -> votes land in a meter -> the cluster changes -> the next hop
//
// The picture is a function of the beat and the time, so playing backward needs no code of its own.

import { clamp } from "./geometry.js";

const DRAIN_MS = 1800;
const FLIGHT_MS = 900;
/** A new entry or vote is shown for this long before anything else moves. */
export const LAND_MS = 500;
export const CHANGE_MS = 250;
/** A meter that has reached the majority is shown for this long before its effect. */
const HOLD_MS = 600;

/** A lost message also needs time to be crossed out. */
const LOSS_MS = 1400;

/** @param {Beat} beat */
export function schedule(beat) {
  const frames = framesOf(beat);
  const count = (frames.length - 1) / 2;
  /** @type {TimedFlight[]} */
  const flights = beat.flights.map((flight) => ({ ...flight, moves: [] }));
  /** @type {Hop[]} */
  const hops = [];
  let begins = 0;
  for (let number = 0; number < count; number++) {
    const [before, ready, after] = frames.slice(2 * number);
    const drained = begins + drainMs(before, ready);
    let receives = drained;
    const moving = flights.filter((one) => movesIn(one, count).includes(number));
    // Beside a lost message, one that arrives is as slow, or it would vanish long before its effect.
    const lossMs = Math.max(0, ...moving.filter(({ fate }) => fate === "lost").map(flightMs));
    for (const flight of moving) {
      const until = begins + Math.max(flightMs(flight), flight.fate === "arrives" ? lossMs : 0);
      flight.moves.push({ from: begins, until });
      const onlyRests = flight.start > 0 && flight.fate === "travels";
      if (!onlyRests) receives = Math.max(receives, until);
    }
    const hasNewMajority = after.meters.some(
      (meter) => meter.reached && sameMeter(ready, meter)?.reached === false,
    );
    const changes = hasNewMajority ? receives + LAND_MS + HOLD_MS : receives;
    hops.push({ frames: { before, ready, after }, times: { begins, drained, receives, changes } });
    begins = changes + settlingMs(ready, after);
  }
  const end = Math.max(begins, ...flights.flatMap(({ moves }) => moves.map(({ until }) => until)));
  /** @param {number} step */
  const timesOf = (step) => (hops.find((hop) => hop.frames.after.step >= step) ?? hops[count - 1]).times;
  const { receives: arrival, changes: effect } = timesOf(beat.caption_step || beat.after.step);
  return { hops, flights, arrival, effect, settled: timesOf(beat.after.step).changes, end };
}

/** A beat's frames in order: `before` and `ready` for each hop, and then `after`. @param {Beat} beat */
function framesOf({ ready, before = ready, waypoints = [], after }) {
  const frames = [before, ready];
  for (const changes of waypoints) {
    const frame = structuredClone(frames[frames.length - 1]);
    for (const [path, value] of changes) {
      const keys = path.split(".");
      const owner = keys.slice(0, -1).reduce((part, key) => Reflect.get(part, key), frame);
      Reflect.set(owner, keys[keys.length - 1], value);
    }
    frames.push(frame);
  }
  return [...frames, after];
}

/** The hops in which a message moves, as in `Flight.moves_in`. @type {(flight: Flight, count: number) => number[]} */
const movesIn = ({ departs, arrives }, count) => [
  Math.round(departs * count),
  Math.round(arrives * count) - 1,
];

/** @param {Flight} flight */
const flightMs = ({ start, end, fate }) =>
  (fate === "lost" ? LOSS_MS : FLIGHT_MS) * Math.max(0.6, Math.sqrt(Math.abs(end - start)));

/** @type {(before: Frame, ready: Frame) => number} */
function drainMs(before, ready) {
  const drained = before.members.map(
    ({ id, timer }) => (timer ?? 0) - (find(ready, id)?.timer ?? timer ?? 0),
  );
  const most = Math.max(0, ...drained);
  return most < 0.02 ? 0 : Math.max(300, DRAIN_MS * most);
}

/** How long a change takes to be drawn, before any message may leave. @type {(ready: Frame, after: Frame) => number} */
function settlingMs(ready, after) {
  /** @param {Frame} frame */
  const landing = ({ members, meters }) =>
    JSON.stringify([
      members.map(({ status, log }) => [status, log.map(({ index, term }) => [index, term])]),
      meters.map(({ yes, no }) => [yes, no]),
    ]);
  return landing(ready) === landing(after) ? CHANGE_MS : LAND_MS;
}

/** How much of a movement is done, from 0 to 1, with a soft start and stop.
 * @type {(time: number, from: number, length: number) => number} */
export function progress(time, from, length) {
  const part = clamp((time - from) / length, 0, 1);
  return part * part * (3 - 2 * part);
}

/** @type {(frame: Frame, id: number) => Member | undefined} */
export const find = (frame, id) => frame.members.find((member) => member.id === id);

/** @type {(frame: Frame, id: number) => string} */
export const nameOf = (frame, id) => find(frame, id)?.name ?? (id ? `S${id}` : "the client");

/** The meter of another frame that counts the same thing. @type {(frame: Frame, meter: Meter) => Meter | undefined} */
export const sameMeter = (frame, meter) =>
  frame.meters.find(
    (one) =>
      one.kind === meter.kind &&
      one.owner === meter.owner &&
      one.index === meter.index &&
      one.group === meter.group,
  );

/** The state that the picture shows at this moment. @type {(moment: Moment) => Frame} */
export const frameOf = ({ beat, schedule, time }) => (time >= schedule.changes ? beat.after : beat.ready);

// The schedule of a beat: when each thing moves, in milliseconds. A cause always precedes its effect:
//
//     timers drain -> a message arrives -> it lands in a log or a meter -> the member changes -> it replies
//
// The picture is a function of the beat and the time, so playing backward needs no code of its own.

import { clamp } from "./geometry.js";

const DRAIN_MS = 1800;
const FLIGHT_MS = 900;
/** From a member to its log or its meter. */
export const LAND_MS = 500;
export const CHANGE_MS = 250;
/** A meter that has reached the majority is shown for this long before its effect. */
const HOLD_MS = 600;

/** @param {Beat} beat */
export function schedule(beat) {
  const drained = beat.before.members.map(
    (member) => (member.timer ?? 0) - (find(beat.ready, member.id)?.timer ?? member.timer ?? 0),
  );
  const most = Math.max(0, ...drained);
  const ready = most < 0.02 ? 0 : Math.max(300, DRAIN_MS * most);

  /** The time from an arrival until the member changes. @param {number} id */
  const reaction = (id) => {
    const meter = beat.after.meters.find((one) => one.owner === id);
    if (!meter?.reached || sameMeter(beat.ready, meter)?.reached) return 0;
    return LAND_MS + HOLD_MS;
  };

  /** @type {(Flight & {from: number, until: number})[]} */
  const flights = [];
  /** @type {(id: number, before?: number) => number[]} */
  const arrivals = (id, before = 1) =>
    flights
      .filter((one) => one.fate === "arrives" && one.message.receiver === id && one.arrives <= before + 1e-6)
      .map((one) => one.until);
  for (const flight of beat.flights.toSorted((one, other) => one.departs - other.departs)) {
    const { sender } = flight.message;
    const cause = Math.max(ready, ...arrivals(sender, flight.departs));
    const from =
      flight.start > 0
        ? ready + flight.departs * FLIGHT_MS
        : Math.max(ready + flight.departs * FLIGHT_MS, cause + reaction(sender) + CHANGE_MS);
    const haste = Math.min(1, 2.4 * (flight.arrives - flight.departs)); // the more hops, the faster
    const length = haste * FLIGHT_MS * Math.max(0.6, Math.sqrt(Math.abs(flight.end - flight.start)));
    flights.push({ ...flight, from, until: from + length * (flight.fate === "lost" ? 1.6 : 1) });
  }

  /** When the last message reaches a member or the client. @param {number} id */
  const receives = (id) => Math.max(ready, ...arrivals(id));
  /** When it takes on the state that it has after the beat. @param {number} id */
  const changes = (id) => receives(id) + reaction(id);
  const effect = Math.max(...beat.after.members.map((member) => changes(member.id)));
  const end = Math.max(effect + LAND_MS, ...flights.map((one) => one.until + CHANGE_MS));
  return { ready, flights, receives, changes, effect, end };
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

/** The frame that shows a member or the client at this moment. @type {(moment: Moment, id: number) => Frame} */
export const frameOf = ({ beat, schedule, time }, id) =>
  time >= schedule.changes(id) ? beat.after : beat.ready;

// Meters: one slot for each member, and a mark at the majority. Votes and acknowledgements fill the
// same meter, because an election and a commit need the same majority.

import { mix } from "./geometry.js";
import { CHANGE_MS, frameOf, nameOf, progress, sameMeter } from "./schedule.js";
import { fitted, group, line, place, rectangle, shape, text } from "./shapes.js";

const FULL = 78;
const COMPACT = 52;
/** With less room than `COMPACT`, the count is beside the slots instead of above them. */
const ROW = 25;

/** With `namesExtra`, a won election also shows the votes that it did not need.
 * @type {(moment: Moment, namesExtra: boolean) => Shape[]} */
export function meters(moment, namesExtra) {
  const { beat, layout, schedule, time } = moment;
  // Votes land in a meter before its owner acts on them.
  const isCounting = schedule.receives <= time && time < schedule.changes;
  const all = frameOf(moment)
    .meters.filter((meter) => layout.hasLogs || meter.kind === "votes")
    .map((meter) => (isCounting && sameMeter(beat.after, meter)) || meter);
  const { top, height } = layout.meters;
  const shown = all
    .slice(0, Math.max(1, Math.floor(height / ROW)))
    .sort((one, other) => one.owner - other.owner);
  const pitch = Math.min(FULL + 26, height / shown.length);
  const first = top + (height - pitch * shown.length) / 2;
  const empty = beat.ready.empty_meter ?? beat.after.empty_meter;
  if (all.length === 0 && !layout.hasLogs && empty) {
    return [draw(moment, empty, top + (height - FULL) / 2, FULL)];
  }
  const extra = (namesExtra && (isCounting ? beat.after : frameOf(moment)).extra_votes) || [];
  return shown.map((meter, number) =>
    draw(moment, meter, first + pitch * number, pitch, meter === all[0] && meter.reached ? extra : []),
  );
}

/** @type {(moment: Moment, meter: Meter, top: number, room: number, extra?: number[]) => Shape} */
function draw(moment, meter, top, room, extra = []) {
  const { beat, layout, schedule, time } = moment;
  const { left, width } = layout.meters;
  const before = sameMeter(beat.ready, meter);
  const isFull = room >= FULL - 1;
  const isRow = room < COMPACT;
  const size = room > FULL + 20 ? 44 : isFull ? 32 : Math.min(26, room - 5);
  const beside = isRow ? Math.min(170, width - 10 - 28 * meter.slots) : 0;
  const pitch = Math.min(size * 1.6, (width - beside - 10) / meter.slots);
  const y = top + room / 2 + (isRow ? 0 : isFull ? 2 : 10);
  const start = left + beside + (width - beside - pitch * meter.slots - 10) / 2;
  /** @param {number} slot */
  const at = (slot) => ({ x: start + (slot + 0.5) * pitch + (slot < meter.needed ? 0 : 10), y });

  /** A new vote grows in its slot. On a way across the ring, it would seem to be a message.
   * @param {number} id */
  const grown = (id) =>
    before && [...before.yes, ...before.no].includes(id)
      ? 1
      : progress(time, before ? schedule.receives : schedule.changes, CHANGE_MS);
  /** @type {(id: number, slot: number, look: string) => Shape} */
  const chip = (id, slot, look) =>
    shape("g", { key: id, class: look, transform: place(at(slot), mix(0.6, 1, grown(id))) }, [
      rectangle(pitch - 5, size, 7),
      look === "no" && line({ x: 6 - pitch / 2, y: size / 2 - 4 }, { x: pitch / 2 - 6, y: 4 - size / 2 }),
      text(0, 0, fitted(nameOf(beat.after, id), pitch - 5), "strong"),
    ]);
  const space = isRow ? beside * 1.1 : width;
  // "elected" and "committed" wait until the owner has acted on its majority.
  const isEarly = meter.reached && !before?.reached && time < schedule.changes;
  const count = `${meter.yes.length} of ${meter.slots}`;
  const wordings = isEarly ? [`${meter.heading}: ${count}`, count] : meter.wordings;
  const words = wordings.find((one) => one.length * 8 <= space) ?? wordings.at(-1) ?? meter.text;
  const mark = start + meter.needed * pitch + 5;
  const look = `meter ${meter.owner ? meter.kind : "unused"}${meter.reached ? " reached" : ""}`;
  const element = `meter-${meter.kind}-${meter.owner}`;
  const pending = (meter.reached ? [] : (frameOf(moment).pending ?? [])).filter(
    (one) => one.meter === meter.heading && !meter.yes.includes(one.member),
  );
  const uncounted = isFull ? [...pending, ...extra.map((member) => ({ member, reason: "extra" }))] : [];
  return shape("g", { key: `${element} ${meter.group}`, class: look, "data-element": element }, [
    isRow
      ? text(left + beside / 2, y, words, "count small")
      : text(left + width / 2, y - size / 2 - 15, fitted(words, width * 1.1), "count"),
    ...Array.from({ length: meter.slots }, (_, slot) =>
      group(at(slot), "empty", [rectangle(pitch - 7, size - 2, 7)]),
    ),
    ...uncounted.map(({ member: id, reason }, turn) =>
      group(at(meter.yes.length + turn), "saving", [
        text(0, -7, fitted(nameOf(beat.after, id), pitch - 5), "dim"),
        text(0, 6, reason, "dim"),
      ]),
    ),
    line({ x: mark, y: y - size / 2 - 3 }, { x: mark, y: y + size / 2 + 4 }, "mark"),
    isFull && text(mark, y + size / 2 + 13, "majority", "dim"),
    ...meter.yes.map((id, slot) => chip(id, slot, "yes")),
    ...meter.no.map((id, slot) => chip(id, meter.slots - 1 - slot, "no")),
  ]);
}

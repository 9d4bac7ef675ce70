// The layer "values": each member's latest write beside it, for a picture without logs.

import { badge } from "./logs.js";
import { find, frameOf, LAND_MS, progress } from "./schedule.js";
import { CHARACTER, place, rectangle, shape, text } from "./shapes.js";

/** @type {(moment: Moment) => Shape[]} */
export function values(moment) {
  const { beat, layout, schedule, time } = moment;
  const logs = layout.ids.map((id) => find(frameOf(moment), id)?.log ?? []);
  return layout.ids.flatMap((id, number) => {
    const entry = logs[number].at(-1);
    if (!entry) return [];
    const isNew = entry.text !== find(beat.ready, id)?.log.at(-1)?.text;
    const isStale = logs.some((log) => log.length > logs[number].length) && !entry.was;
    const scale = isNew ? 0.6 + 0.4 * progress(time, schedule.changes, LAND_MS / 2) : 1;
    const [{ x, y }, width] = [layout.at(id), entry.text.length * CHARACTER + 22];
    const hasTag = frameOf(moment).tags?.some((tag) => tag.member === id && !tag.is_redundant);
    const below = layout.reach + (hasTag ? 25 : 12);
    const at = number ? { x, y: y + below } : { x: x + layout.reach + width / 2, y };
    const look = `tile latest ${entry.state}${isStale ? " stale" : ""}`;
    const element = `entry-${id}-${entry.index}`;
    return shape("g", { key: id, class: look, transform: place(at, scale), "data-element": element }, [
      rectangle(width, 30, 7, "face"),
      text(0, 0, entry.text, "code"),
      !isStale && badge(entry, { x: width / 2 - 2, y: -13 }),
      !!entry.was && text(0, 28, entry.was, "code erased"),
    ]);
  });
}

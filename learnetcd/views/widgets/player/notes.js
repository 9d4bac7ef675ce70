// Notes: a few words about a member, at the place beside it where they are least in the way.

import { anglesOf, between, overlap, sum, touches, toward } from "./geometry.js";
import { obstacles } from "./members.js";
import { find, frameOf } from "./schedule.js";
import { group, line, rectangle, shape, text } from "./shapes.js";
import { block, LINE, wrap } from "./typesetting.js";

/** @type {(moment: Moment) => Shape[]} */
export const notes = (moment) =>
  moment.layout.ids.flatMap((id) => {
    const { layout } = moment;
    const box = noteBoxes(frameOf(moment), layout).get(id);
    if (!box) return [];
    return shape("g", { key: id, class: "trouble" }, [
      line(toward(layout.at(id), box, layout.radius), box),
      group(box, "words", [
        rectangle(box.width, box.height, 5),
        ...box.spans.map((span, row) => text(0, LINE * (row - (box.spans.length - 1) / 2), span.text)),
      ]),
    ]);
  });

/** The note of each member that has one. @type {(frame: Frame, layout: Layout) => Map<number, Block>} */
export function noteBoxes(frame, layout) {
  const boxes = new Map();
  for (const id of layout.ids.filter((one) => find(frame, one)?.notes.length)) {
    const taken = [...obstacles(frame, layout), ...boxes.values()];
    const links = frame.links.flatMap(({ a, b }) =>
      [0.3, 0.4, 0.5, 0.6, 0.7].map((part) => between(layout.at(a), layout.at(b), part)),
    );
    /** A note crosses a link only if it would otherwise cover something. @param {Block} box */
    const cost = (box) =>
      sum(layout.ids.map((other) => 100 * Number(touches(box, layout.at(other), layout.reach)))) +
      100 * (taken.filter((other) => overlap(box, other)).length + 3 * Number(!layout.holds(box))) +
      3 * links.filter((point) => touches(box, point, 12)).length +
      box.spans.length;
    const places = [180, 110, 76].flatMap((width) => {
      const spans = find(frame, id)?.notes.flatMap((words) => wrap(words, "", width, false)) ?? [];
      return around(block("", "", spans, { x: 5, y: 2 }), layout.at(id), layout.reach + 4);
    });
    const costs = places.map(cost);
    boxes.set(id, places[costs.indexOf(Math.min(...costs))]);
  }
  return boxes;
}

/** The places at which a box just clears a circle. @type {(box: Block, center: Point, radius: number) => Block[]} */
const around = (box, { x, y }, radius) =>
  anglesOf(24).map((angle) => {
    const [across, down] = [Math.cos(angle), Math.sin(angle)];
    const [left, top] = [across, down].map((part) => Math.sign(Math.round(100 * part)) / 2);
    return { ...box, x: x + radius * across + left * box.width, y: y + radius * down + top * box.height };
  });

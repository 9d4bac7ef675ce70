// The race between the election timers: a bar for each member, all on one scale. It stands where a projector
// has neither logs nor meters to show.

import { timeLeft, timerLeft } from "./members.js";
import { frameOf } from "./schedule.js";
import { group, shape, text } from "./shapes.js";

const ROW = 56;
const BAR = 20;
/** The room for a member's name on the left, and for its time on the right. */
const NAME = 56;
const TIME = 96;

/** @type {(moment: Moment) => Shape[]} */
export function timerRace(moment) {
  const { beat, layout } = moment;
  const isVoting = !beat.caption; // the bars would suggest an answer
  if (isVoting || beat.after.meters.length) return [];
  const { members } = frameOf(moment);
  const { left, width } = layout.meters;
  const row = Math.min(ROW, layout.height / (members.length + 1));
  const top = (layout.height - row * members.length) / 2;
  const rows = members.map((member, index) =>
    group({ x: 0, y: row * (index + 1) }, "", bar(moment, member, width)),
  );
  const heading = text(width / 2, 8, "Time until election timeout", "dim");
  return [group({ x: left, y: top }, "timer-race", [heading, ...rows])];
}

/** @type {(moment: Moment, member: Member, width: number) => (Shape | false)[]} */
function bar(moment, member, width) {
  const name = text(NAME / 2, 0, member.name, "strong");
  if (member.timer == null) return [name, text(width / 2, 0, `${member.status}: no timer`, "dim")];
  const left = timerLeft(moment, member);
  const length = width - NAME - TIME;
  const box = { x: NAME, y: -BAR / 2, height: BAR, rx: 4 };
  return [
    name,
    shape("rect", { ...box, width: length, class: "spent" }),
    shape("rect", { ...box, width: (length * left).toFixed(1), class: left < 0.2 ? "left low" : "left" }),
    text(width - 8, 0, timeLeft(moment, member), "remaining"),
    member.role === "candidate" && text(NAME, BAR, "ran out, and started again", "restarted"),
  ];
}

// The race between the election timers: a bar for each member, all on one scale. It stands where a projector
// has no logs to show, and in a running cluster, wherever the meters leave their place empty.

import { timeLeft, timerLeft } from "./members.js";
import { frameOf } from "./schedule.js";
import { group, shape, text } from "./shapes.js";

const ROW = 56;
const MIN_ROW = 17;
const BAR = 20;
const MIN_BAR = 30;
/** In less room, the heading and the notes would be cut off. */
const ROOMY = 240;
/** The room for a member's name on the left, and for its time on the right. */
const NAME = 40;
const TIME = 84;
/** Their share of a projector's height while an election is open. Its meters get the rest. */
const ABOVE_METERS = 0.52;

/** Whether the bars fit below the logs. @param {Layout} layout */
export const hasRoomForTimers = ({ height, meters, ids }) =>
  height - meters.top >= MIN_ROW * (ids.length + 1);

/** Whether the bars stay above the meters. Until someone wins, the timers decide what happens next.
 * @param {Moment} moment */
function sharesPanel(moment) {
  const { members, meters } = frameOf(moment);
  const isOpen = meters.length > 0 && !members.some(({ role }) => role === "leader");
  return isOpen && moment.layout.isProjected && !moment.layout.hasLogs;
}

/** The moment as the meters see it, with the room that the bars leave.
 * @type {(moment: Moment, bars: Shape[]) => Moment} */
export function belowTimers(moment, bars) {
  const { layout } = moment;
  if (!bars.length) return moment;
  const top = ABOVE_METERS * layout.height;
  return { ...moment, layout: { ...layout, meters: { ...layout.meters, top, height: layout.height - top } } };
}

/** @type {(moment: Moment, areaTop: number) => Shape[]} */
export function timerRace(moment, areaTop) {
  const { beat, layout } = moment;
  const isVoting = !beat.caption; // the bars would suggest an answer
  const isShared = sharesPanel(moment);
  if (isVoting || (frameOf(moment).meters.length && !isShared)) return [];
  const { members } = frameOf(moment);
  const { left, width } = layout.meters;
  const height = isShared ? ABOVE_METERS * layout.height : layout.height - areaTop;
  const row = Math.min(ROW, height / (members.length + 1));
  if (row < MIN_ROW || width < NAME + MIN_BAR + TIME) return [];
  const top = areaTop + (height - row * members.length) / (areaTop || isShared ? 4 : 2);
  const rows = members.map((member, index) =>
    group({ x: 0, y: row * (index + 1) }, "", bar(moment, member, width, row)),
  );
  const heading = text(
    width / 2,
    row / 7,
    width < ROOMY ? "Election timers" : "Time until election timeout",
    "dim",
  );
  return [group({ x: left, y: top }, "timer-race", [heading, ...rows])];
}

/** @type {(moment: Moment, member: Member, width: number, row: number) => (Shape | false)[]} */
function bar(moment, member, width, row) {
  const name = text(NAME / 2, 0, member.name, "strong");
  const note = member.timer_note ?? "";
  const [state] = note.split(":"); // as in "crashed: no timer"
  if (member.timer == null) return [name, text(NAME, 0, width < ROOMY ? state : note, "dim no-timer")];
  const left = timerLeft(moment, member);
  const length = width - NAME - TIME;
  const height = Math.min(BAR, 0.6 * row);
  // The note is about this beat. A change from term 0 is not recorded, so term 1 always has it.
  const isNew = Boolean(member.was_term) || frameOf(moment).members.every(({ term }) => term <= 1);
  const hasNote = note !== "" && isNew && row >= 2 * BAR && width >= ROOMY;
  const box = { x: NAME, y: -height / 2, height, rx: 4 };
  return [
    name,
    shape("rect", { ...box, width: length, class: "spent" }),
    shape("rect", { ...box, width: (length * left).toFixed(1), class: "left" }),
    text(width - 8, 0, timeLeft(moment, member), "remaining"),
    hasNote && text(NAME, BAR, note, "restarted"),
  ];
}

// The words for an animation, where no caption may stand: what is moving now, and never what comes of it.

import { CLIENT } from "./layout.js";
import { nameOf } from "./schedule.js";

const REPLY = ["A reply", "Replies"];
/** One message of a kind, and several. Of those that move together, the first here gets the words.
 * A vote and a rejection are both replies, or the words would tell the outcome. @type {Record<string, string[]>} */
const NOUNS = {
  request: ["A request", "Requests"],
  "pre-vote": ["A pre-vote request", "Pre-vote requests"],
  "vote-request": ["A vote request", "Vote requests"],
  ballot: REPLY,
  "crossed-ballot": REPLY,
  snapshot: ["A snapshot", "Snapshots"],
  entry: ["A copy of an entry", "Copies of entries"],
  ack: REPLY,
  reject: REPLY,
  response: ["A response", "Responses"],
  other: ["A message", "Messages"],
  heartbeat: ["A heartbeat", "Heartbeats"],
  "heartbeat-reply": ["A heartbeat reply", "Heartbeat replies"],
};

/** @param {Message} message */
const nounsOf = ({ kind, label }) =>
  NOUNS[kind === "vote-request" && label.includes("pre-") ? "pre-vote" : kind];

/** @type {(beat: Beat, schedule: Schedule, time: number) => string} */
export function activityAt(beat, { hops, flights }, time) {
  if (beat.board) return "Time passes…";
  const { times } = hops.findLast((hop) => hop.times.begins <= time) ?? hops[0];
  const moving = flights
    .filter(({ moves }) => moves.some(({ from }) => from === times.begins))
    .map(({ message }) => message);
  const nouns = Object.values(NOUNS).find((one) => moving.some((message) => nounsOf(message) === one));
  const isWaiting = times.drained > times.begins && times.drained >= times.receives;
  if (isWaiting) return "The election timers are running down…";
  if (!nouns) return "";
  const ids = moving.filter((message) => nounsOf(message) === nouns).map(({ sender }) => sender);
  const names = [...new Set(ids)].sort().map((id) => nameOf(beat.after, id));
  const from = ids.includes(CLIENT) ? "" : ` from ${new Intl.ListFormat("en").format(names)}`;
  return ids.length > 1 ? `${nouns[1]}${from} are on their way…` : `${nouns[0]}${from} is on its way…`;
}

// What a screen reader says about a cluster that keeps running, and so has no captions.

import { find, nameOf } from "./schedule.js";

/** A sentence for each crash, restart, change of leader and change of a link.
 * @type {(before: Frame, after: Frame) => string[]} */
export function announcements(before, after) {
  const sentences = after.members.map((member) => memberChange(find(before, member.id) ?? member, member));
  for (const { a, b, a_to_b } of after.links) {
    const old = before.links.find((link) => link.a === a && link.b === b);
    if (!old || old.a_to_b === a_to_b) continue;
    const state = a_to_b ? "works again" : "is cut";
    sentences.push(`The link between ${nameOf(after, a)} and ${nameOf(after, b)} ${state}.`);
  }
  return sentences.filter(Boolean);
}

/** @type {(before: Member, after: Member) => string} */
function memberChange(before, after) {
  if (before.up && !after.up) return `${after.name} crashed.`;
  if (!leads(before) && leads(after)) return `${after.name} is the leader of term ${after.term}.`;
  if (leads(before) && !leads(after)) return `${after.name} is no longer the leader.`;
  if (!before.up && after.up) return `${after.name} is running again.`;
  return "";
}

/** @param {Member} member */
const leads = ({ up, role }) => up && role === "leader";

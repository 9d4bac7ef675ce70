// The menus of a member, a link and a message. They are the same in both editions, and on the projector.

import { isShortcut } from "./keys.js";
import { nameOf } from "./schedule.js";
import { button, div, html } from "./shapes.js";

/** @typedef {{frame: Frame, isTiny: boolean, obstacles: Record<string, string>, typed: {key?: string}, send: (command: Command) => void}} MenuContext */

/** The items for `member 2`, `link 1 3` or `message 1-2-7-0`; none for a thing that can only be asked about.
 * @type {(target: string, context: MenuContext) => HTMLElement[]} */
export function menu(target, context) {
  const { members, links, messages } = context.frame;
  const member = members.find(({ id }) => target === `member ${id}`);
  if (member) return memberMenu(member, target, context);
  const link = links.find(({ a, b }) => target === `link ${a} ${b}`);
  if (link) return linkMenu(link, target, context);
  const message = messages.find(({ id }) => target === `message ${id}`);
  return message ? messageMenu(message, target, context) : [];
}

/** @param {Link} link */
export const isCut = (link) => !(link.a_to_b && link.b_to_a);

/** @type {(member: Member, target: string, context: MenuContext) => HTMLElement[]} */
function memberMenu(member, target, context) {
  const { name } = member;
  /** @type {(label: string, action: string) => HTMLElement} */
  const item = (label, action) => button(label, () => context.send({ do: action, target }));
  if (member.membership === "not started") return [html("code", {}, `${name} has never run.`)];
  const state = member.up ? `a ${member.role}` : "down";
  const why = item(context.isTiny ? `Look inside ${name}` : `Why is it ${state}?`, "why");
  const network = isolateOrHeal(member.id, context);
  if (!member.up) {
    const obstacle = context.obstacles[`restart ${target}`];
    return [obstacle ? html("code", {}, obstacle) : item(`Restart ${name}`, "restart"), ...network, why];
  }
  const timeOut = member.timer == null || member.paused ? [] : [item("Time out now", "time_out")];
  return [item(`Crash ${name}`, "crash"), ...network, ...timeOut, ...requests(target, context), why];
}

/** @type {(id: number, context: MenuContext) => HTMLElement[]} */
function isolateOrHeal(id, { frame, send }) {
  const links = frame.links.filter(({ a, b }) => a === id || b === id);
  if (!links.length) return [];
  if (links.every(isCut)) return [healAll(send)];
  return [button(`Isolate ${nameOf(frame, id)}`, () => send({ do: "isolate", target: `member ${id}` }))];
}

/** @param {MenuContext["send"]} send */
const healAll = (send) => button("Heal all links", () => send({ do: "heal" }));

/** @type {(target: string, context: MenuContext) => HTMLElement[]} */
function requests(target, { frame, send, typed }) {
  const value = nextWrite(frame, typed.key);
  const field = html("input", { value, ariaLabel: "Key and value", spellcheck: false });
  const key = () => field.value.split("=")[0].trim() || "x";
  const write = () => {
    if (field.value !== value && field.value.includes("=")) typed.key = key();
    send({ do: "put", target, words: field.value });
  };
  /** @type {(label: string, mode: string) => HTMLElement} */
  const read = (label, mode) => button(label, () => send({ do: "get", target, words: `${key()} ${mode}` }));
  field.onkeydown = (event) => {
    if (event.key === "Enter" && !isShortcut(event)) write();
  };
  return [
    div("write", button("Write", write), field),
    div("write", read("Read", "linearizable"), read("Read locally", "serializable")),
  ];
}

/** A value that the picture does not show yet, so that two writes differ without typing.
 * The key is the one that the user has typed here. Otherwise it is x or, if only others have been written, the latest.
 * @param {Frame} frame @param {string} [typedKey] */
function nextWrite({ members, clients }, typedKey) {
  const entries = members.flatMap(({ log }) => log.map(({ text }) => text));
  const texts = [...entries, ...clients.map(({ request }) => request)];
  const writes = texts
    .map((text) => /^(?:put )?([^\s=…"'\\]+)=/.exec(text))
    .filter((write) => write !== null);
  const keys = writes.map(([, written]) => written);
  const key = typedKey ?? (keys.includes("x") ? "x" : (keys.at(-1) ?? "x"));
  const values = texts.map((text) => Number(`put ${text}`.split(`put ${key}=`)[1]?.match(/^\d{1,9}$/) ?? 0));
  return `${key}=${Math.max(0, ...values) + 1}`;
}

/** @type {(link: Link, target: string, context: MenuContext) => HTMLElement[]} */
function linkMenu(link, target, context) {
  const { frame, send } = context;
  const verb = isCut(link) ? "Heal" : "Cut";
  const ends = `${nameOf(frame, link.a)}–${nameOf(frame, link.b)}`;
  const items = [button(`${verb} the link ${ends}`, () => send({ do: "toggle", target }))];
  if (frame.links.some((other) => other !== link && isCut(other))) items.push(healAll(send));
  return items;
}

/** @type {(message: Message, target: string, context: MenuContext) => HTMLElement[]} */
function messageMenu(message, target, { frame, isTiny, send }) {
  /** @type {(label: string, action: string) => HTMLElement} */
  const item = (label, action) => button(label, () => send({ do: action, target }));
  const items = [html("code", {}, message.detail), item("Drop it", "drop")];
  if (!isTiny) items.push(item(message.held ? "Release it" : "Delay it", "hold"));
  const isWaiting = frame.members.some(({ id, paused }) => id === message.receiver && paused);
  return isWaiting ? items : [...items, item("Deliver it now", "deliver")];
}

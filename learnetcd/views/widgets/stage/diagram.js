// The sequence diagram, from the rows of `learnetcd/stepping/stage/diagram/`. Time runs downward.

import { consume, isShortcut } from "./keys.js";
import { clickable, cross, div, fitted, group, line, patch, rectangle, shape, span, text } from "./shapes.js";
import { useForms, widthOf } from "./typesetting.js";

const ROW = 27;
const MIN_LANE = 64;
const MIN_NOTE = 166;
const HEAD = 8;
/** What a note needs besides its text. */
const PADDING = 10;
/** The font size of the pane's text at which one unit is one pixel. */
const BASE_FONT = 14;

/** How far to scroll into the undelivered messages. More rows would hide the current step. */
const PENDING_ROWS = 4;
/** How far an arrow that has not arrived is drawn. */
const PART_OF_THE_WAY = 0.72;
/** @type {Record<string, string>} */
const FATES = { lost: "lost", travels: "on its way", held: "held", doomed: "cannot arrive" };

/** @typedef {{x: (party: Party) => number, name: (party: Party) => string, lane: number, width: number}} Lanes */

export class Diagram {
  /** @type {{diagram: DiagramState, beat: Beat} | undefined} */
  shown;
  #names = div("lane-names");
  #canvas = div("");
  element = div("diagram", this.#names, this.#canvas);

  /** @param {(row?: Target) => void} select Without a row, it deselects. */
  constructor(select) {
    /** @param {Event} event */
    const toggle = ({ target }) => {
      const mark = /** @type {Element} */ (target).closest("[data-target]");
      const isNew = mark && mark.getAttribute("aria-pressed") !== "true";
      select(isNew ? JSON.parse(mark.getAttribute("data-target") ?? "") : undefined);
    };
    this.#canvas.onclick = toggle;
    this.#canvas.onkeydown = (event) => {
      if (![" ", "Enter"].includes(event.key) || isShortcut(event)) return;
      consume(event);
      toggle(event);
    };
  }

  /** @param {HTMLElement} area What the diagram should fill. */
  draw(area) {
    if (!this.shown || !area.clientWidth) return;
    const { diagram, beat } = this.shown;
    useForms(diagram.forms);
    const zoom = Number.parseFloat(getComputedStyle(area).fontSize) / BASE_FONT;
    const names = partiesOf(diagram, beat);
    const parties = [...names.keys()];
    const lane = Math.max(MIN_LANE, area.clientWidth / zoom / parties.length);
    /** @type {Lanes} */
    const lanes = {
      lane,
      width: lane * parties.length,
      x: (party) => (parties.indexOf(party) + 0.5) * lane,
      name: (party) => names.get(party) ?? "",
    };
    const rows = diagram.rows.flatMap((row) => splitIfCrowded(row, lane)).flatMap(withRemark);
    const height = ROW * Math.max(2, rows.length + 0.5);
    const attributes = {
      viewBox: `0 0 ${lanes.width} ${height}`,
      class: diagram.selected ? "has-selection" : "",
      role: "group",
      "aria-label": "Sequence diagram",
    };
    this.element.style.width = `${Math.floor(lanes.width * zoom)}px`;
    this.#names.replaceChildren(...[...names.values()].map((name) => span("", name)));
    const lines = parties.map((party) =>
      line({ x: lanes.x(party), y: 0 }, { x: lanes.x(party), y: height }, "lifeline"),
    );
    const layers = [
      lines,
      rows.map((row, number) => backdrop(row, number, lanes, beat)),
      marks({ ...diagram, rows }, lanes),
    ];
    patch(this.#canvas, [
      shape(
        "svg",
        attributes,
        layers.map((shapes) => shape("g", {}, shapes)),
      ),
    ]);
  }
}

/** The name of each lane: the clients, and then the members. @type {(diagram: DiagramState, beat: Beat) => Map<Party, string>} */
function partiesOf({ rows, order }, beat) {
  const mentioned = rows
    .flatMap((row) => row.marks)
    .flatMap((mark) => {
      if (mark.shape === "arrow") return [mark.sender, mark.receiver];
      return mark.shape === "note" ? [mark.party] : [];
    });
  /** @type {Map<Party, string>} */
  const names = new Map();
  for (const party of mentioned) if (typeof party === "string") names.set(party, party);
  const members = [
    ...rows.flatMap(({ lifelines }) => lifelines),
    ...beat.after.members.map(({ id, name }) => ({ member: id, name })),
  ];
  for (const member of order) names.set(member, `S${member}`);
  for (const { member, name } of members.sort((one, other) => one.member - other.member))
    names.set(member, name);
  return names;
}

/** Notes share a row only if each fits its lane. @type {(row: DiagramRow, lane: number) => DiagramRow[]} */
function splitIfCrowded(row, lane) {
  const isCrowded = row.marks.some((mark) => mark.shape === "note" && widthOf(mark.text) > lane - PADDING);
  return isCrowded ? row.marks.map((mark) => ({ ...row, marks: [mark] })) : [row];
}

/** A lane is too narrow for the reason of a delay, which gets a row below its arrows.
 * @type {(row: DiagramRow) => DiagramRow[]} */
function withRemark(row) {
  const arrows = row.marks.filter((mark) => mark.shape === "arrow");
  if (!arrows[0]?.delay) return [row];
  const parties = arrows.flatMap(({ sender, receiver }) => [sender, receiver]);
  return [row, { ...row, marks: [], remark: { text: `(${arrows[0].delay})`, parties } }];
}

/** @type {(remark: NonNullable<DiagramRow["remark"]>, lanes: Lanes) => Shape} */
function remarkText({ text: words, parties }, lanes) {
  const columns = parties.map(lanes.x);
  const middle = (Math.min(...columns) + Math.max(...columns)) / 2;
  const half = widthOf(words) / 2;
  return text(Math.max(half, Math.min(middle, lanes.width - half)), -6, words, "dim");
}

/** @param {number} number */
const rowCenter = (number) => ROW * (number + 0.6);

/** @type {(row: DiagramRow, lanes: Lanes) => number[]} */
const wallsOf = ({ walls }, lanes) => walls.map((member) => lanes.x(member) - lanes.lane / 2);

/** What is behind the marks: a tint for the current beat, each member's state, walls, and any wait.
 * @type {(row: DiagramRow, number: number, lanes: Lanes, beat: Beat) => Shape} */
function backdrop(row, number, lanes, beat) {
  const { lifelines, marks, waited_ms } = row;
  const middle = { x: lanes.width / 2, y: 0 };
  const states = lifelines.map(({ member, process, leads }) => {
    const x = lanes.x(member);
    const look = process === "running" ? leads && "is-leader" : `is-${process}`;
    return look && line({ x, y: -ROW / 2 }, { x, y: ROW / 2 }, look);
  });
  return group({ x: 0, y: rowCenter(number) }, "", [
    marks.some(({ step }) => step >= beat.first) &&
      group(middle, "current", [rectangle(lanes.width, ROW, 0)]),
    ...states.map((state) => state || undefined),
    ...wallsOf(row, lanes).map((x) => line({ x, y: -ROW / 2 }, { x, y: ROW / 2 }, "wall")),
    row.remark && remarkText(row.remark, lanes),
    waited_ms > 0 && text(middle.x, 0, `${(waited_ms / 1000).toFixed(1)} s later`, "dim"),
  ]);
}

/** @param {DiagramMark} mark */
const isUnderWay = (mark) => mark.shape === "arrow" && ["travels", "held", "doomed"].includes(mark.ending);

/** @type {(diagram: DiagramState, lanes: Lanes) => Shape[]} */
function marks({ rows, selected, chain }, lanes) {
  const latest = rows.findLastIndex((row) => !row.remark && !row.marks.some(isUnderWay));
  const present = Math.min(latest + PENDING_ROWS, rows.length - 1);
  return rows.flatMap((row, number) =>
    row.marks.map((mark) => {
      const y = rowCenter(number);
      const { label, look, shapes } =
        mark.shape === "arrow" ? arrow(mark, row, y + 7, lanes) : note(mark, row, y, lanes);
      const isAnchor = selected ? mark.id === selected : number === present;
      const attributes = {
        key: `${mark.id} ${mark.shape === "arrow" ? mark.origin : ""}`,
        class: `occurrence ${look}${chain.includes(mark.id) ? " cause" : ""}`,
        ...clickable(
          JSON.stringify(mark.target),
          chain.includes(mark.id) && mark.id !== selected ? `Cause: ${label}` : label,
        ),
        "aria-pressed": String(mark.id === selected),
        "data-anchor": isAnchor ? "bottom" : undefined,
      };
      return shape("g", attributes, [shape("title", {}, label), ...shapes]);
    }),
  );
}

/** @typedef {{label: string, look: string, shapes: (Shape | false)[]}} DrawnMark */

/** @type {(mark: Exclude<DiagramMark, DiagramArrow>, row: DiagramRow, y: number, lanes: Lanes) => DrawnMark} */
function note(mark, row, y, lanes) {
  const { text: words, tone } = mark;
  if (mark.shape === "divider") {
    const shapes = [
      line({ x: 0, y }, { x: lanes.width, y }, "dashed"),
      pill(words, lanes.width / 2, y, lanes.width),
    ];
    return { label: words, look: `is-${tone}`, shapes };
  }
  const x = lanes.x(mark.party);
  const room = row.marks.length > 1 ? lanes.lane : roomOfLoneNote(x, lanes);
  const half = Math.min(room, widthOf(fitted(words, room - PADDING, "")) + PADDING) / 2;
  const center = Math.max(half, Math.min(x, lanes.width - half));
  const coversNeighbor = half + Math.abs(center - x) > lanes.lane;
  const pin = shape("circle", { cx: x, cy: y - ROW / 2 + 3, r: 3 }); // on the lifeline of the note's member
  const shapes = [pill(words, center, y, room), coversNeighbor && pin];
  return { label: `${lanes.name(mark.party)} ${words}`, look: `is-${tone}`, shapes };
}

/** A note stays clear of the neighboring lifelines, unless that would leave nothing of its key.
 * @type {(x: number, lanes: Lanes) => number} */
function roomOfLoneNote(x, { lane, width }) {
  const reach = 0.95 * lane;
  const clear = Math.min(x, reach) + Math.min(width - x, reach);
  return Math.max(clear, MIN_NOTE);
}

/** @type {(words: string, x: number, y: number, room: number) => Shape} */
function pill(words, x, y, room) {
  const shown = fitted(words, room - PADDING, "");
  return group({ x, y }, "note-box", [rectangle(widthOf(shown) + 8, ROW - 6, 5), text(0, 0, shown)]);
}

/** @type {(mark: DiagramArrow, row: DiagramRow, y: number, lanes: Lanes) => DrawnMark} */
function arrow({ kind, sender, receiver, text: words, origin, ending, delay }, row, y, lanes) {
  const [from, to] = [lanes.x(sender), lanes.x(receiver)];
  const direction = Math.sign(to - from);
  let end = to - direction * lanes.lane * (1 - PART_OF_THE_WAY);
  if (ending === "arrives") end = to - direction * 2;
  const crossed = wallsOf(row, lanes).filter((x) => (x - from) * (to - x) > 0);
  const isBetweenMembers = typeof sender === "number" && typeof receiver === "number";
  const isBlocked = isBetweenMembers && crossed.length > 0 && ["lost", "doomed"].includes(ending);
  if (isBlocked) end = direction > 0 ? Math.min(...crossed) : Math.max(...crossed);
  // The arrows of a broadcast lie on each other, so each label takes only the last stretch of its own.
  const stretches = row.marks
    .map((other) => (other.shape === "arrow" ? direction * (to - lanes.x(other.receiver)) : 0))
    .filter((length) => length > 0);
  const room = Math.min(Math.abs(to - from), ...stretches);
  const center = { x: to - (direction * room) / 2, y: y - 7 };
  if (isBlocked) center.x = (from + end) / 2;
  const isAlone = row.marks.length === 1;
  const shown = fitted(words, isAlone ? Math.max(room, 1.5 * lanes.lane) : room - 4, "");
  const isRepeated = isBlocked && room < Math.abs(to - end); // a nearer one has the round's label
  const hasCross = ending === "lost" || isBlocked;
  return {
    label: [`${lanes.name(sender)} to ${lanes.name(receiver)}: ${words}`, FATES[ending], delay]
      .filter(Boolean)
      .join(", "),
    look: `is-${kind} ends-${ending}`,
    shapes: [
      group(center, "hit-area", [rectangle(room, ROW - 2, 5)]),
      shape("path", { class: "shaft", d: `M${from},${y}H${end}` }),
      shape("circle", { class: origin === "dot" ? "" : "hollow", cx: from, cy: y, r: 3.5 }),
      !hasCross && shape("path", { class: "head", d: `M${end},${y}l${-direction * HEAD},-4v8z` }),
      isBlocked &&
        isAlone &&
        Math.abs(to - end) > lanes.lane &&
        text(end + (direction * lanes.lane) / 2, y, `to ${lanes.name(receiver)}`),
      hasCross && cross({ x: end, y }, 4),
      !isRepeated && text(center.x, y - 10, shown),
    ],
  };
}

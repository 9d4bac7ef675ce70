// The badge: the cluster in miniature, on the button that lists the pictures.

import { button, cross, html, line, patch, shape } from "./shapes.js";

export class Badge {
  #icon = html("span", { className: "miniature", ariaHidden: "true" });
  #label = html("span");

  /** @param {() => void} onPress */
  constructor(onPress) {
    this.element = button("", () => this.#label.textContent && onPress(), "plain switch");
    this.element.append(this.#icon, this.#label);
    this.element.ariaHasPopup = "dialog";
    this.element.hidden = true;
  }

  /** Without another picture, the badge only shows the cluster. @type {(beat: Beat, script: Script) => void} */
  show({ board, after }, script) {
    const label = picturesOf(script).length > 1 ? "Pictures ▾" : "";
    this.#label.textContent = label;
    const hidesRing = Boolean(board || after.log_grid);
    this.#icon.hidden = !hidesRing || after.members.length === 1; // one dot would not read as a cluster
    // On a projector, this is the only place where some pictures show a member to click.
    const hasTargets = !label && Boolean(this.element.closest(".clickable"));
    Object.assign(this.element, { hidden: !hidesRing && !label, inert: !label && !hasTargets });
    this.element.ariaLabel = hasTargets ? "The members" : null;
    if (label) this.element.removeAttribute("tabindex");
    else this.element.tabIndex = -1;
    if (hidesRing) patch(this.#icon, [miniature(after, hasTargets)]);
  }
}

/** A button for each picture. @type {(script: Script, choose: (picture: string) => void) => HTMLElement[]} */
export const pictureMenu = (script, choose) =>
  picturesOf(script).map(([picture, title]) => {
    const item = button(title, () => choose(picture));
    item.ariaCurrent = String(picture === script.picture);
    return item;
  });

/** The names and the titles. A page without Python carries at most two pictures. @param {Script} script */
const picturesOf = ({ pictures = {}, picture, other, interactive }) =>
  Object.entries(pictures).filter(([name]) => interactive || name === picture || name === other?.picture);

/** @type {(frame: Frame, hasTargets: boolean) => Shape} */
function miniature({ members, links }, hasTargets) {
  const points = new Map(
    members.map(({ id }, index) => {
      const angle = (2 * Math.PI * index) / members.length;
      return [id, { x: 13 * Math.sin(angle), y: (members.length === 3 ? 3 : 0) - 11.5 * Math.cos(angle) }];
    }),
  );
  /** @param {number} id */
  const at = (id) => points.get(id) ?? { x: 0, y: 0 };
  const wires = links.filter((link) => link.a_to_b && link.b_to_a).map(({ a, b }) => line(at(a), at(b)));
  const r = members.length > 5 ? 4 : 5.5;
  const discs = members.map(({ id, up, role }) =>
    up ? shape("circle", { cx: at(id).x, cy: at(id).y, r, class: `is-${role}` }) : cross(at(id), r - 1.5),
  );
  const style = "cursor: pointer; opacity: 0; pointer-events: all";
  const targets = (hasTargets ? members : []).map(({ id, name }) =>
    shape(
      "circle",
      { cx: at(id).x, cy: at(id).y, r: 2 * r, style, "aria-label": name, "data-target": `member ${id}` },
      [shape("title", {}, name)],
    ),
  );
  return shape("svg", { viewBox: "-20 -17 40 34" }, [...wires, ...discs, ...targets]);
}

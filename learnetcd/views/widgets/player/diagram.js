// The run so far, as the book draws a scene. Python sends the image (`../controls/diagram.py`). This module only lays
// buttons over it: one for each step, which goes there, and one for each arrow and note, which shows its causes.

import { consume, isShortcut } from "./keys.js";
import { clickable, div, html, patch, shape, span } from "./shapes.js";

/** The height of the lanes' names above the image, in its units. They hide whatever scrolls to the top. */
const NAMES_HEIGHT = 16;

export class Diagram {
  #hasSelection = false;
  #names = div("lane-names");
  #image = html("img", { alt: "" });
  #overlay = div("");
  #sheet = div("sheet", this.#image, this.#overlay);
  #page = div("diagram-page");
  element = div("diagram", this.#names, this.#sheet, this.#page);

  /** @param {(row?: Target) => void} select Without a row, it deselects. @param {(number: number) => void} seek */
  constructor(select, seek) {
    /** @param {Event} event */
    const press = ({ target }) => {
      const button = /** @type {Element} */ (target).closest("[data-target]");
      if (!button || button.matches("[aria-pressed=true], [aria-current]")) return select();
      const value = JSON.parse(button.getAttribute("data-target") ?? "");
      if (typeof value === "number") seek(value);
      else select(value);
    };
    this.#overlay.onclick = press;
    this.#overlay.onkeydown = (event) => {
      if (![" ", "Enter"].includes(event.key) || isShortcut(event)) return;
      consume(event);
      press(event);
    };
  }

  /** @param {DiagramState} diagram */
  draw(diagram) {
    const { svg, width, height, least_pixels, names_bottom, page_top, lanes, selected } = diagram;
    const source = `data:image/svg+xml,${encodeURIComponent(svg)}`;
    if (this.#image.src !== source) this.#image.src = source;
    this.element.style.setProperty("--least-width", `${least_pixels}px`);
    this.#sheet.style.marginTop = `${(-100 * names_bottom) / width}%`; // the names that stay in view replace its own
    this.#names.replaceChildren(...lanes.map(([name, x]) => laneName(name, x / width)));
    this.#page.hidden = !page_top;
    this.#page.style.marginTop = `${(100 * (page_top - names_bottom)) / width}%`;
    this.#hasSelection = Boolean(selected);
    if (page_top) this.#names.append(html("small", {}, "↑ scroll for earlier steps"));
    const attributes = { viewBox: `0 0 ${width} ${height}`, role: "group", "aria-label": "Sequence diagram" };
    const layers = [present(diagram), stepButtons(diagram), markButtons(diagram)];
    patch(this.#overlay, [
      shape(
        "svg",
        attributes,
        layers.map((shapes) => shape("g", {}, shapes)),
      ),
    ]);
  }

  /** Scroll the steps before the page out of sight, unless one may be selected. @param {HTMLElement} body */
  turnPage(body) {
    if (!this.#page.offsetParent || this.#hasSelection) return;
    this.#page.style.height = `${body.clientHeight}px`; // a short page could not reach the top
    body.scrollTop += Math.max(0, this.#page.getBoundingClientRect().top - body.getBoundingClientRect().top);
  }
}

/** @type {(name: string, fraction: number) => HTMLElement} */
function laneName(name, fraction) {
  const element = span("", name);
  element.style.left = `${100 * fraction}%`;
  return element;
}

/** A veil over the steps that lie ahead, and the limit for scrolling to the end of a tall current step.
 * @type {(diagram: DiagramState) => Shape[]} */
function present({ steps, width, height, selected }) {
  const current = steps.find((step) => step.is_current) ?? steps[0];
  const shapes = [];
  if (!selected)
    shapes.push(
      shape("rect", {
        y: current.top - NAMES_HEIGHT,
        width,
        height: 1,
        fill: "none",
        "data-anchor": "start",
      }),
    );
  if (current !== steps.at(-1))
    shapes.push(shape("rect", { class: "ahead", y: current.bottom, width, height: height - current.bottom }));
  return shapes;
}

/** @type {(diagram: DiagramState) => Shape[]} */
function stepButtons({ steps, width, selected }) {
  return steps.map(({ number, label, is_current, top, bottom }) =>
    shape("rect", {
      key: label,
      class: "diagram-step",
      y: top,
      width,
      height: bottom - top,
      ...clickable(String(number), label),
      "aria-current": is_current ? "step" : undefined,
      "data-anchor": is_current && !selected ? "bottom" : undefined,
    }),
  );
}

/** @type {(diagram: DiagramState) => Shape[]} */
function markButtons({ marks, selected, chain }) {
  return marks.map(({ id, label, points, target }) => {
    const isCause = chain.includes(id) && id !== selected;
    return shape("polygon", {
      key: id,
      class: isCause ? "occurrence cause" : "occurrence",
      points,
      ...clickable(JSON.stringify(target), isCause ? `Cause: ${label}` : label),
      "aria-pressed": String(id === selected),
      "data-anchor": id === selected ? "bottom" : undefined,
    });
  });
}

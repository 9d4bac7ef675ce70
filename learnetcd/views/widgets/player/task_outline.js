// The outline of a step's tasks, above the tiny edition's code (`Outline` in `learnetcd/views/pages/page.py`).

import { button, div, html, span } from "./shapes.js";

/** @type {(outline: Outline, select: (target: Target) => void) => HTMLElement[]} */
export function renderOutline({ title, rows, selected, waiting }, select) {
  /** @param {[string, Target]} call */
  const callButton = ([label, target]) => {
    const element = button(label, () => select(target), "plain");
    element.value = `call ${target.index}`;
    element.ariaCurrent = String(target.index === selected.index);
    return element;
  };
  const cells = rows.flatMap(({ task, calls }) => [
    span("task-name", task),
    div("task-calls", ...calls.map(callButton)),
  ]);
  const waits = waiting.flatMap(([task, label]) => [
    span("task-name waiting", task),
    span("task-wait", label),
  ]);
  return [html("strong", {}, title), ...cells, ...waits];
}

// A plain code editor, for notebooks and for a site without Ace.

import { isComposing } from "./keys.js";
import { html } from "./shapes.js";

/** @type {(label: string, onEdit: () => void) => Editor} */
export function makeTextArea(label, onEdit) {
  const area = html("textarea", { spellcheck: false, wrap: "off", rows: 20, ariaLabel: label });
  area.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || isComposing(event)) return;
    const start = area.value.lastIndexOf("\n", area.selectionStart - 1) + 1;
    const line = area.value.slice(start, area.selectionStart);
    const blanks = " ".repeat(line.search(/[^ ]|$/) + (line.trimEnd().endsWith(":") ? 4 : 0));
    event.preventDefault();
    area.setRangeText(`\n${blanks}`, area.selectionStart, area.selectionEnd, "end");
    onEdit();
  });
  area.addEventListener("input", onEdit);
  return {
    element: area,
    get: () => area.value,
    set: (text) => void Object.assign(area, { value: text }),
    focus: () => area.focus({ preventScroll: true }),
    showLine(number) {
      const lines = area.value.split("\n");
      const end = lines.slice(0, number).join("\n").length;
      area.setSelectionRange(end - (lines[number - 1]?.length ?? 0), end);
      area.scrollTop = (area.scrollHeight * number) / lines.length - area.clientHeight / 2;
    },
  };
}

// The blocks of a page (`learnetcd/views/pages/page.py`) as HTML.

import { codeListing } from "./code.js";
import { html, span, withCode } from "./shapes.js";

/** A longer label, such as a line of HTTP, wraps like the text beside it. */
const SHORT_LABEL = 12;

/** @param {string} style */
const look = (style) => (style ? `style-${style}` : "");

/** @type {(page: Page, select: (target: Target) => void) => HTMLElement[]} */
export function renderBlocks({ blocks, cursor }, select) {
  const source = blocks.find(({ kind }) => kind === "code");
  /** @type {(block: PageBlock) => HTMLElement} */
  const render = (block) => {
    switch (block.kind) {
      case "heading":
        return html(
          "p",
          { className: "part-title", ...(block.text && { role: "heading", ariaLevel: "2" }) },
          block.text,
        );
      case "paragraph":
        return html("p", { className: look(block.style) }, ...(source ? withCode(block.text) : [block.text]));
      case "clause":
        return html("p", { className: `clause ${block.holds ? "holds" : "fails"}` }, block.text);
      case "divider":
        return html("p", { className: "boundary" }, block.text);
      case "table":
        return table(block.rows, cursor, select);
      case "code":
        return codeListing(block.code, block === source);
      case "command":
        return html("p", { className: "shell-command" }, block.text);
      case "listing":
        return listing(block.lines, block.shows_end);
      case "bytes":
        return html("table", { className: "bytes" }, html("tbody", {}, ...block.fields.map(fieldRow)));
    }
  };
  return blocks.map(render);
}

/** @type {(rows: PageRow[], cursor: Page["cursor"], select: (target: Target) => void) => HTMLElement} */
function table(rows, cursor, select) {
  const labelLength = Math.max(...rows.map(({ label }) => label.trim().length));
  const hasNotes = rows.some(({ note }) => note);
  const lines = rows.map((row, index) => {
    const { target, label } = row;
    const key = JSON.stringify(target);
    const isSelected = Boolean(target) && key === JSON.stringify(cursor);
    const text = span(`cell-text ${look(row.style)}`, row.text);
    text.style.setProperty("--depth", String(row.depth));
    text.style.setProperty("--lines", String(row.max_lines ?? "none"));
    const isButton = target && key !== JSON.stringify(rows[index - 1]?.target);
    const content = isButton
      ? html("button", { type: "button", value: key, ariaCurrent: String(isSelected) }, text)
      : text;
    const line = html("tr", { className: isSelected ? "selected" : "" });
    if (labelLength && label.trim())
      line.append(html("th", { scope: "row", className: look(row.label_style) }, label));
    else if (labelLength) line.append(html("td"));
    line.append(html("td", { className: "main", colSpan: hasNotes && !row.note ? 2 : 1 }, content));
    if (row.note) line.append(html("td", { className: `side-note ${look(row.note_style)}` }, row.note));
    if (row.anchor) line.dataset.anchor = row.anchor;
    if (target) line.onclick = () => select(target);
    return line;
  });
  return html(
    "table",
    { className: labelLength > SHORT_LABEL ? "long-labels" : "" },
    html("tbody", {}, ...lines),
  );
}

/** @type {(lines: string[], showsEnd: boolean) => HTMLElement} */
function listing(lines, showsEnd) {
  const rows = lines.map((line) => html("p", {}, line));
  if (showsEnd) rows.at(-1)?.setAttribute("data-anchor", "bottom");
  return html("div", { className: "lines" }, ...rows);
}

/** @param {PageField} field */
function fieldRow({ hex, size, name, text, depth, is_default }) {
  const bytes = hex.split(" ").length < size ? `${hex} …` : hex;
  const meaning = span("cell-text", html("b", {}, name), text && `: ${text}`);
  meaning.style.setProperty("--depth", String(depth));
  return html(
    "tr",
    { className: is_default ? look("dim") : "" },
    html("td", {}, bytes),
    html("td", {}, meaning),
  );
}

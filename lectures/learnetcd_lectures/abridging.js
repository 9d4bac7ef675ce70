// A listing for the back row: if it does not fit, it loses lines before its type gets smaller.

/** @typedef {(line: CodeLine) => boolean} Keeps */

/** The lines that each attempt keeps, from all of them to the decisive ones. @type {Keeps[]} */
const ATTEMPTS = [
  () => true,
  (line) => line.ran || line.is_decisive,
  (line) => line.is_decisive || Boolean(line.value) || line.clauses.length > 0,
  (line) => line.is_decisive,
];

/** Ever shorter forms of a page, beginning with the whole. @type {(page: Page) => Page[]} */
export const abridgments = (page) =>
  ATTEMPTS.map((keeps) => ({
    ...page,
    blocks: page.blocks.map((block) =>
      block.kind === "code"
        ? { ...block, code: { ...block.code, lines: abridge(block.code.lines, keeps) } }
        : block,
    ),
  }));

/** @param {CodeLine} line */
const indentOf = ({ text }) => text.length - text.trimStart().length;

/** Keep some lines with the statements that enclose them, and mark each gap.
 * @type {(lines: CodeLine[], keeps: Keeps) => CodeLine[]} */
function abridge(lines, keeps) {
  if (!lines.some(keeps)) return lines;
  const kept = new Set([lines[0]]);
  let depth = 0;
  for (const line of lines.toReversed()) {
    if (!keeps(line) && indentOf(line) >= depth) continue;
    kept.add(line);
    depth = indentOf(line);
  }
  return lines.flatMap((line, index) => {
    if (kept.has(line)) return [line];
    const gap = { ...line, number: 0, text: `${" ".repeat(indentOf(line))}…`, value: "", clauses: [] };
    return kept.has(lines[index - 1]) ? [gap] : [];
  });
}

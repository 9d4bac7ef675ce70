// Typesetting: measures text, wraps it, and stacks it into blocks.
// Python shortens labels (`learnetcd/view_model/labels/fitting.py`), and this takes the longest form that fits.

export const LINE = 16;

const context = /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d"));
const families = { prose: "sans-serif", code: "monospace" };
/** @type {Map<string, number>} */
const widths = new Map();

/** Measure in the fonts of an element from now on. @param {CSSStyleDeclaration} style */
export function useFonts(style) {
  Object.assign(families, { prose: style.fontFamily, code: style.getPropertyValue("--mono") });
  widths.clear();
}

/** @type {LabelForms} */
let forms = {};

/** Shorten labels with these forms from now on. @param {LabelForms} [table] */
export function useForms(table = {}) {
  forms = table;
}

/** A text and its shorter forms. @type {(text: string) => string[]} */
const formsOf = (text) => (Object.hasOwn(forms, text) ? [text, ...forms[text]] : [text]);

const segmenter = new Intl.Segmenter();

/** Letters with their accents. @type {(text: string) => string[]} */
const graphemes = (text) => Array.from(segmenter.segment(text), ({ segment }) => segment);

/** @type {(text: string, look?: string) => number} */
export function widthOf(text, look = "") {
  const key = `${look}:${text}`;
  if (!widths.has(key)) {
    if (widths.size > 5000) widths.clear();
    const weight = /bold|title/.test(look) ? 700 : 400;
    const family = look.includes("code") ? families.code : families.prose;
    // Small text has rounded advances unless it is scaled, so it is measured large.
    context.font = `${weight} ${look.includes("title") ? 150 : 130}px ${family}`;
    widths.set(key, Math.ceil(context.measureText(text).width / 10));
  }
  return widths.get(key) ?? 0;
}

/** The lines of the longest form of a text that fits into a box. If none does, the text loses its end.
 * @type {(text: string, look: string, width: number, maxLines: number) => string[]} */
export function fitLines(text, look, width, maxLines) {
  /** @param {string} form */
  const fits = (form) => breakLines(form, look, width, true).length <= maxLines;
  let form = formsOf(text).find(fits);
  if (form === undefined) {
    const letters = graphemes(text.slice(0, width * maxLines));
    let count = 1;
    while (count < letters.length && fits(`${letters.slice(0, count + 1).join("")}…`)) count++;
    form = `${letters.slice(0, count).join("")}…`;
    if (!fits(form)) return [form];
  }
  return breakLines(form, look, width, true);
}

/**
 * Wrap text. Only a long label is shortened, if it would take more than `maxLines`.
 * @param {string} text
 * @param {string} look
 * @param {number} width
 * @param {boolean} splitsWords Whether a word that is too wide is split. Otherwise, its line is too wide.
 * @returns {Span[]}
 */
export function wrap(text, look, width, splitsWords = true, maxLines = 2) {
  const all = formsOf(text);
  const form =
    all.find((one) => breakLines(one, look, width, true).length <= maxLines) ?? all[all.length - 1];
  const whole = form === text ? undefined : text;
  return breakLines(form, look, width, splitsWords).map((line) => ({ text: line, look, whole }));
}

/** Break text at spaces if possible, and otherwise after punctuation.
 * @type {(text: string, look: string, width: number, splitsWords: boolean) => string[]} */
function breakLines(text, look, width, splitsWords) {
  /** @param {string} part */
  const fits = (part) => widthOf(part.trimEnd(), look) <= width;
  if (fits(text)) return text ? [text.trimEnd()] : [];
  const pieces = text
    .split(/(?<= )/)
    .flatMap((word) => (fits(word) ? [word] : word.split(/(?<==)/)))
    .flatMap((word) => (fits(word) ? [word] : word.split(/(?<=.[-,/+:_])/)))
    .flatMap((piece) => (fits(piece) || !splitsWords ? [piece] : graphemes(piece)));
  const lines = [""];
  for (const piece of pieces) {
    const last = lines.length - 1;
    if (!lines[last] || fits(lines[last] + piece)) lines[last] += piece;
    else lines.push(piece.trimStart());
  }
  return lines.map((line) => line.trimEnd());
}

/** @type {(lines: BoardText[], width: number, maxLines?: number) => Span[]} */
export const wrapAll = (lines, width, maxLines) =>
  lines.flatMap(({ text, tone, style }) => {
    const weight = tone === "bad" || style === "refusal" ? "bold" : "";
    return wrap(
      text,
      `${tone} ${style === "struck" ? "code struck" : style} ${weight}`,
      width,
      true,
      maxLines,
    );
  });

/** @type {(spans: Span[]) => number} */
export const widest = (spans) => Math.max(0, ...spans.map(({ text, look }) => widthOf(text, look)));

/** A block that is as large as its text, and has no position yet.
 * @type {(id: string, look: string, spans: Span[], padding?: Point) => Block} */
export const block = (id, look, spans, padding = { x: 3, y: 0 }) => ({
  id,
  look,
  spans,
  x: 0,
  y: 0,
  width: widest(spans) + 2 * padding.x,
  height: spans.length * LINE + 2 * padding.y,
});

/** Move blocks sideways until they are apart and within limits. Those that do not fit start another line.
 * @type {(blocks: Block[], left: number, right: number) => Block[][]} */
export function spread(blocks, left, right) {
  /** @type {Block[][]} */
  const lines = [];
  let room = 0;
  for (const item of blocks.toSorted((a, b) => a.x - b.x)) {
    if (item.width > room) {
      lines.push([]);
      room = right - left;
    }
    lines[lines.length - 1].push(item);
    room -= item.width + 6;
  }
  for (const line of lines) {
    let edge = left;
    for (const item of line) {
      item.x = Math.max(item.x, edge + item.width / 2);
      edge = item.x + item.width / 2 + 6;
    }
    edge = right;
    for (const item of line.toReversed()) {
      item.x = Math.min(item.x, edge - item.width / 2);
      edge = item.x - item.width / 2 - 6;
    }
  }
  return lines;
}

/** The center for a block between two limits, as near to `wanted` as is possible without covering a line.
 * @type {(width: number, left: number, right: number, wanted: number, lines: number[]) => number | undefined} */
export function freeSpot(width, left, right, wanted, lines) {
  const half = width / 2;
  return [wanted, left + half, right - half, ...lines.flatMap((x) => [x - half - 7, x + half + 7])]
    .filter((x) => x - half >= left - 0.01 && x + half <= right + 0.01)
    .filter((x) => lines.every((line) => Math.abs(line - x) > half + 4))
    .sort((a, b) => Math.abs(a - wanted) - Math.abs(b - wanted))[0];
}

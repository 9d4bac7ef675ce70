// A listing: the function that mattered in a beat, the lines that ran, and the values that decided it.

import { div, html, span } from "./shapes.js";

/** A comment, a string (in which nothing is a keyword) or a keyword. */
const TOKEN =
  /(#.*|"[^"]*"|'[^']*'|\b(?:and|async|await|break|case|continue|def|elif|else|except|finally|for|if|in|is|match|not|or|raise|return|try|while|with)\b)/;

/** The page for code that a script carries. @type {(view?: CodeView | Page) => Page} */
export function codePage(view) {
  if (view && "blocks" in view) return view;
  /** @type {PageBlock[]} */
  const blocks = [{ kind: "paragraph", text: view?.summary ?? "This step has no code to show.", style: "" }];
  if (view?.function) blocks.push({ kind: "code", code: view });
  return { blocks, starts_over: true };
}

/** What stays above a page's code: the function with its file, and any note. @param {Page} page */
export function codeHeading({ blocks, method, note }) {
  const code = blocks.find((block) => block.kind === "code")?.code;
  if (!code) return [];
  const title = method ? tinyTitle(code) : codeTitle(note ? { ...code, callers: [] } : code);
  return note ? [title, html("p", { className: "code-note" }, note)] : [title];
}

/** @param {CodeView} view */
function tinyTitle({ member, path, function: name }) {
  const place = ` in ${path.replace("learnetcd/", "")}, repeated in the tiny edition`;
  const words = html("span", {}, html("strong", { title: path }, name), place);
  return html("p", { className: "code-title" }, html("b", {}, member), words);
}

/** @param {CodeView} view */
export function codeListing(view, isAnchored = true) {
  const lines = div("code-lines", ...view.lines.map(row));
  if (!isAnchored) return lines;
  const anchor = [...lines.querySelectorAll(".ran"), ...lines.querySelectorAll(".decisive")].at(-1);
  lines.querySelector(".decisive")?.setAttribute("data-anchor", "start");
  anchor?.setAttribute("data-anchor", "bottom");
  return lines;
}

/** `S1  raft.py: step › handle_vote_request` @param {CodeView} view */
function codeTitle({ member, path, callers, function: name }) {
  const sites = [...callers, [path.split("/").at(-1) ?? "", name]];
  const steps = sites.map(([file, called], index) =>
    file === sites[index - 1]?.[0] ? called : `${file}: ${called}`,
  );
  const last = html("strong", { title: path }, steps.pop() ?? "");
  const calls = html("span", {}, ...steps.map((step) => `${step} › `), last);
  return html("p", { className: "code-title" }, html("b", {}, member), calls);
}

/** A long line wraps at a parenthesis or a dot, rather than within a name or an arrow. @param {string} text */
const withBreaks = (text) =>
  text
    .split(/(?<=\()(?!\))|(?=\.[a-z_]{8})/)
    .flatMap((part, index) => [...(index ? [html("wbr")] : []), ...part.split(/(->)/)])
    .map((part) => (part === "->" ? span("code-arrow", part) : part));

/** @param {CodeLine} line */
function row({ number, text, ran, value, is_decisive, clauses, edit }) {
  const tokens = text.trimStart().split(TOKEN);
  const words = tokens.flatMap((token, index) =>
    index % 2 && !/^["']/.test(token) ? html(token[0] === "#" ? "i" : "b", {}, token) : withBreaks(token),
  );
  const state = is_decisive ? "Decisive line " : ran ? "Ran line " : "Line ";
  const code = html(
    "div",
    {},
    span("code-text", ...(edit === "-" ? [html("del", {}, ...words)] : words)),
    ...(value ? [" ", span("code-value", value)] : []),
    ...clauses.map(([holds, reason]) => html("p", { className: holds ? "holds" : "fails" }, reason)),
  );
  code.style.setProperty("--indent", String(text.length - text.trimStart().length));
  const label = span("code-number", span("spoken", state), `${number || ""}`);
  return div(`code-line${ran ? " ran" : ""}${is_decisive ? " decisive" : ""}`, label, code);
}

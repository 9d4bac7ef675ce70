// The code pane: the function that mattered in a beat, the lines that ran, and the values that decided it.

import { button, div, html, span, withCode } from "./shapes.js";

/** A comment, a string (in which nothing is a keyword) or a keyword. */
const TOKEN =
  /(#.*|"[^"]*"|'[^']*'|\b(?:and|async|await|break|case|continue|def|elif|else|except|finally|for|if|in|is|match|not|or|raise|return|try|while|with)\b)/;

export class CodePane {
  #title = html("p", { className: "code-title" });
  #lines = html("div", { className: "code-lines", tabIndex: 0, role: "group", ariaLabel: "Lines of code" });
  #closer;
  #shown = "";
  element = html("section", { className: "le-code", hidden: true, ariaLabel: "The code that ran" });

  /** @param {() => void} close */
  constructor(close) {
    this.#closer = Object.assign(button("✕", close, "plain"), { ariaLabel: "Close the code" });
    this.element.append(div("code-top", this.#title, this.#closer), this.#lines);
    new ResizeObserver(() => this.#scrollToDecision()).observe(this.#lines);
  }

  /** A film's code is always open. Other code is open while Python sends it. @param {Script} script @param {Beat} beat */
  show(script, beat) {
    const { code: sent } = script;
    if (sent && this.element.hidden)
      requestAnimationFrame(() => this.element.scrollIntoView({ block: "nearest" }));
    this.element.hidden = !sent && !script.beats.some(({ code }) => code);
    this.#closer.hidden = !sent;
    this.element.ariaBusy = String(Boolean(sent && sent.step !== beat.last));
    this.draw(beat.code ?? sent?.view);
    this.element.dispatchEvent(new Event("beat"));
  }

  /** @param {CodeView} [view] */
  draw(view) {
    const shown = JSON.stringify([view, this.element.hidden]);
    if (shown === this.#shown) return;
    this.#shown = shown;
    this.#title.replaceChildren(...(view?.function ? title(view) : []));
    const summary = view ? view.summary : "This step has no code to show.";
    this.#lines.replaceChildren(
      html("p", { className: "code-summary" }, ...withCode(summary)),
      ...(view?.lines ?? []).map(row),
    );
    this.#scrollToDecision();
  }

  #scrollToDecision() {
    const lines = this.#lines;
    const line = [...lines.querySelectorAll(".ran"), ...lines.querySelectorAll(".decisive")].at(-1);
    const bottom = line instanceof HTMLElement ? line.offsetTop + line.offsetHeight : 0;
    lines.scrollTop = bottom > lines.clientHeight * 0.85 ? bottom - lines.clientHeight * 0.7 : 0;
  }
}

/** Inspect's pane, which asks Python for the code only while it is open.
 * @param {HTMLDetailsElement} fold @param {Model} model */
export function followInspect(fold, model) {
  const pane = new CodePane(() => {});
  const box = div("le-stage code-only", pane.element);
  fold.ontoggle = () => model.send({ code: fold.open });
  const show = () => {
    const { code } = model.get("shown");
    pane.element.hidden = !code;
    if (!code) return box.remove();
    if (!box.isConnected) fold.append(box);
    pane.draw(code);
  };
  model.on("change:shown", show);
}

/** `S1  raft.py: step › handle_vote_request` @param {CodeView} view */
function title({ member, path, callers, function: name }) {
  const files = ["", ...[...callers, path].map((place) => place.split(":")[0].split("/").at(-1))];
  const steps = [...callers.map((caller) => caller.split(": ")[1]), name].map((called, index) =>
    files[index + 1] === files[index] ? called : `${files[index + 1]}: ${called}`,
  );
  const last = html("strong", { title: path }, steps.pop() ?? "");
  return [html("b", {}, member), html("span", {}, ...steps.map((step) => `${step} › `), last)];
}

/** @param {CodeLine} line */
function row({ number, text, ran, value, is_decisive, clauses }) {
  const tokens = text.trimStart().split(TOKEN);
  const words = tokens.map((token, index) =>
    index % 2 && !/^["']/.test(token) ? html(token[0] === "#" ? "i" : "b", {}, token) : token,
  );
  const state = is_decisive ? "Decisive line " : ran ? "Ran line " : "Line ";
  const code = html(
    "div",
    {},
    span("code-text", ...words),
    ...(value ? [" ", span("code-value", value)] : []),
    ...clauses.map(([holds, reason]) => html("p", { className: holds ? "holds" : "fails" }, reason)),
  );
  code.style.setProperty("--indent", String(text.length - text.trimStart().length));
  const label = span("code-number", span("spoken", state), `${number || ""}`);
  return div(`code-line${ran ? " ran" : ""}${is_decisive ? " decisive" : ""}`, label, code);
}

// The etcdctl prompt under the picture: what has been printed, and the line that is being typed.
//
//     Enter        run the line; on an empty line, the next command of a transcript, with its input
//     Tab, Right   accept the gray completion
//     Up, Down     the history
//     Ctrl+C       abandon the line, or else stop the latest command; Ctrl+Z freezes it, and Ctrl+D ends its input
//     exit         close the prompt, where the page can do without it; so do ✕, and Ctrl+D outside a command
//     Escape       clear the line, or else return to the stage
//
// A line is shown as soon as it is sent, so nothing is lost while Python is starting or busy.

import { FileEditor } from "./file_editor.js";
import { clamp } from "./geometry.js";
import { allowOnlySave, consume, isComposing, isShortcut } from "./keys.js";
import { button, div, html, span } from "./shapes.js";

/** Completions are requested once the user has stopped typing for this long. */
const TYPING_PAUSE_MS = 60;
const MAX_OPTIONS = 12;
const INVITATION = "Type a command, such as etcdctl put x 1";
const EXERCISE_INVITATION = "help, hint, undo, start over";
/** In an exercise, these print a text that is read from its top. */
const REQUESTS_FOR_TEXT = ["$ help", "$ hint"];
/** A transaction with the headings that `txn -i` prints, as in `util/shell/pasted.py`. */
const TXN_TRANSCRIPT =
  /(\btxn\b[^\n]*\n)\s*compares: *\n(.*?)^ *success requests \([^\n]*\n(.*?)^ *failure requests \([^\n]*\n?/gms;
const EXIT = /^\s*(exit|quit|logout)\s*$/;
const EMPTY_LINE = "(an empty line)";
/** The start of a line that is typed in a named terminal, such as `Ann$ `. */
const TERMINAL = /^[A-Za-z][\w-]*\$ /;
const BEFORE_STEP = /^(?=(?:[A-Za-z][\w-]*)?\$ |>(?: |$))/m;

/** @type {PromptState} */
const EMPTY = { lines: [], ps1: "$ ", history: [], received: 0, commands: [], position: 0, completions: [] };

/** A line of a table, which is not wrapped. */
const COLUMNS = /^[+|]|\S {2}/;

/** A line of the log, with the name of its terminal highlighted.
 * @param {PromptState["lines"][number]} line */
function drawLine({ text, label = "" }) {
  const name = label ? [span("terminal", label)] : [];
  const row = html("div", {}, ...name, text.slice(label.length));
  row.toggleAttribute("data-columns", COLUMNS.test(text));
  return row;
}

export class Prompt {
  /** A chapter's transcript, with its output. What has not been run yet is shown below the prompt. */
  printed = "";
  #state = EMPTY;
  /** The lines that Python has not run yet. @type {string[]} */
  #pending = [];
  /** The index of the first line that waits for the picture, so that a failure is seen before it is read. */
  #heldFrom = Infinity;
  /** How far the user has gone back in the history, and what they had typed before. */
  #recall = { depth: 0, draft: "" };
  #listsOptions = false;
  #timer = 0;
  #send;
  #leave;
  #dismiss;

  #log = html("div", { role: "log", ariaLabel: "Output of etcdctl" });
  #ps1 = html("span", { className: "ps1", ariaHidden: "true" });
  #typed = span("typed");
  #ghost = span("ghost");
  #input = html("textarea", {
    ariaLabel: "etcdctl command",
    autocapitalize: "off",
    autocomplete: "off",
    enterKeyHint: "send",
    rows: 1,
    spellcheck: false,
  });
  #run = button("Run", () => this.#submit(), "run");
  #options = html("div", { className: "completions", role: "group", ariaLabel: "Completions" });
  #output = html("div", { className: "printed", tabIndex: 0 }, this.#log);
  #overlay = html("div", { ariaHidden: "true" }, this.#typed, this.#ghost, "\u200b");
  #line = div("command-line", this.#ps1, div("field", this.#overlay, this.#input), this.#run);
  #editor = new FileEditor({ send: (command) => this.#send(command), leave: () => this.focus() });
  #upcoming = html("div", { className: "upcoming", tabIndex: 0 });
  element = html("div", { className: "prompt", hidden: true }, this.#output, this.#options, this.#line);

  /** @param {{send: (command: Command) => void, leave: () => void, dismiss?: () => void}} stage */
  constructor({ send, leave, dismiss }) {
    this.#send = send;
    this.#leave = leave;
    this.#dismiss = dismiss;
    if (dismiss) {
      const closer = { className: "dismiss", ariaLabel: "Close the prompt", onclick: dismiss };
      this.#line.append(html("button", closer, "✕"));
    }
    this.element.append(this.#upcoming, this.#editor.element);
    this.#input.setAttribute("autocorrect", "off");
    allowOnlySave(this.element);
    this.#input.oninput = () => this.#setText(this.#input.value);
    this.#input.onkeydown = (event) => this.#onKey(event);
    this.element.onkeydown = (event) => isShortcut(event) || event.stopPropagation();
    this.element.onclick = ({ target }) => {
      if (target !== this.#run && document.getSelection()?.isCollapsed) this.focus();
    };
  }

  /** @param {Partial<PromptState>} changes What Python sent; a recording has only some of it.
   * @param {boolean} isPlaying Whether the picture is still playing what the last command did. */
  show(changes, isPlaying) {
    const [old, state] = [this.#state, { ...EMPTY, ...changes }];
    this.#state = state;
    if (state.received > old.received) {
      this.#pending.splice(0, state.received - old.received);
      const failure = state.lines.findIndex(
        ({ kind }, index) => index >= old.lines.length && kind === "error",
      );
      this.#heldFrom = isPlaying && failure >= 0 ? failure : Infinity;
    }
    this.#drawLines();
    this.#drawField();
    this.#editor.show(state.open_file);
  }

  /** Show the lines that were waiting for the picture. */
  release() {
    if (this.#heldFrom === Infinity) return;
    this.#heldFrom = Infinity;
    this.#drawLines();
  }

  get hasFocus() {
    return this.element.matches(":focus-within");
  }

  focus() {
    this.#input.focus({ preventScroll: true });
  }

  close() {
    clearTimeout(this.#timer);
  }

  /** The index of the transcript's next command, counting those that are on their way to Python. */
  get #position() {
    const { commands, position } = this.#state;
    return this.#pending.reduce((index, line) => index + Number(line === commands[index]), position);
  }

  /** @returns {string | undefined} */
  get #nextCommand() {
    const { commands, position, is_next_ready = true } = this.#state;
    // An empty line belongs to the reader's own transaction, even if Python has yet to begin it.
    if (this.#pending.some((line) => /\btxn\b/.test(line) && !commands.includes(line))) return undefined;
    return is_next_ready || this.#position > position ? commands[this.#position] : undefined;
  }

  /** The whole lines that continue the typed text. */
  get #completions() {
    const text = this.#input.value;
    return text ? this.#state.completions.filter((line) => line.startsWith(text) && line !== text) : [];
  }

  /** The line that the gray text proposes. */
  get #suggestion() {
    const text = this.#input.value;
    if (this.#nextCommand?.startsWith(text)) return this.#nextCommand;
    const isWithinWord = !text.endsWith(" ") || this.#completions.length === 1;
    return (isWithinWord && this.#completions[0]) || text;
  }

  #drawLines() {
    const { lines, ps1 } = this.#state;
    const wanted = [
      ...lines.slice(0, this.#heldFrom),
      ...this.#pending.map((line) => {
        const text = TERMINAL.test(line) ? line : ps1 + line;
        return { kind: "command pending", text, label: text.match(/^[A-Za-z][\w-]*\$? /)?.[0] };
      }),
    ];
    const isWaiting = this.#pending.length > 0 || this.#heldFrom < lines.length;
    this.#output.classList.toggle("waiting", isWaiting);
    // Only what differs is replaced, so that a screen reader announces only the new lines.
    const rows = [...this.#log.children];
    const firstChange = rows.findIndex((row, index) => row.textContent !== wanted[index]?.text);
    const kept = firstChange < 0 ? rows.length : firstChange;
    for (const row of rows.slice(kept)) row.remove();
    this.#log.append(...wanted.slice(kept).map(drawLine));
    for (const [index, { kind }] of wanted.entries()) this.#log.children[index].className = `is-${kind}`;
    if (kept < wanted.length) this.#scrollToEnd();
    if (this.#state.is_exercise && kept < Math.max(wanted.length, rows.length)) this.#fitText();
  }

  /** If the log ends with the task's commands, its text or a hint, ask for room, and scroll to its top. */
  #fitText() {
    const command = [...this.#log.querySelectorAll(".is-command")].at(-1);
    const isText = !command || REQUESTS_FOR_TEXT.includes(command.textContent ?? "");
    const top = () => (command ?? this.#log).getBoundingClientRect().top;
    const height = isText ? this.#log.getBoundingClientRect().bottom - top() : 0;
    this.element.style.setProperty("--text-height", `${height}px`);
    if (isText) this.#output.scrollBy(0, top() - this.#output.getBoundingClientRect().top);
    else this.#scrollToEnd();
  }

  #drawField() {
    const { commands, ps1, lines, inputs = [] } = this.#state;
    const runs = commands.flatMap((_, index) => (inputs.includes(index) ? [] : [index]));
    const [text, next] = [this.#input.value, this.#nextCommand];
    const ordinary = commands.length ? "Now type your own" : lines.length ? "" : INVITATION;
    const invitation = this.#state.is_exercise ? EXERCISE_INVITATION : ordinary;
    const isInvited = !text && next === undefined && ps1 === EMPTY.ps1;
    this.#ps1.textContent = TERMINAL.test(text || next || "") ? "" : ps1;
    this.#typed.textContent = text;
    this.#ghost.textContent = isInvited ? invitation : this.#suggestion.slice(text.length);
    if (!text && next === "") this.#ghost.textContent = EMPTY_LINE;
    this.#input.placeholder = next === undefined ? invitation : `Enter runs: ${next || EMPTY_LINE}`;
    this.#run.textContent =
      text || next === undefined || runs.length === 1
        ? "Run"
        : `Run ${runs.filter((index) => index <= this.#position).length} of ${runs.length}`;
    this.#run.classList.toggle("ready", Boolean(text) || next !== undefined);
    const steps = this.printed.replace(/ +\\\n */g, " ").split(BEFORE_STEP);
    const rest = steps.slice(this.#position).join("").trimEnd();
    this.#upcoming.textContent = text || next === undefined ? rest : rest.replace(/.*\n?/, "");
    this.#drawOptions();
  }

  /** The choices for the current word: after Tab, or always on a touch screen, which has no Tab key. */
  #drawOptions() {
    const isListed = this.#listsOptions || matchMedia("(pointer: coarse)").matches;
    const start = this.#input.value.lastIndexOf(" ") + 1;
    const lines = isListed ? this.#completions.slice(0, MAX_OPTIONS) : [];
    const hadOptions = this.#options.hasChildNodes();
    const choices = lines.map((line) => button(line.slice(start), () => this.#accept(line)));
    this.#options.replaceChildren(...choices);
    if (lines.length && !hadOptions) this.#scrollToEnd();
  }

  #scrollToEnd() {
    this.#output.scrollTo(0, this.#output.scrollHeight);
  }

  /** @param {string} text */
  #setText(text) {
    if (this.#input.value !== text) this.#input.value = text;
    this.#listsOptions = false;
    this.#drawField();
    clearTimeout(this.#timer);
    if (text) this.#timer = setTimeout(() => this.#send({ do: "complete", words: text }), TYPING_PAUSE_MS);
  }

  /** @param {string} line */
  #accept(line) {
    this.#setText(line === this.#nextCommand || /[ =/]$/.test(line) ? line : `${line} `);
    this.focus();
  }

  /** Complete as far as all choices agree, and list them if there are several. */
  #completeWord() {
    const lines = this.#completions;
    if (lines.length < 2 || this.#suggestion === this.#nextCommand) return this.#accept(this.#suggestion);
    let common = lines[0];
    while (!lines.every((line) => line.startsWith(common))) common = common.slice(0, -1);
    this.#setText(common);
    this.#listsOptions = true;
    this.#drawOptions();
  }

  #submit() {
    const { commands, inputs } = this.#state;
    const isScripted = !this.#input.value && this.#nextCommand !== undefined;
    const text = this.#input.value || this.#nextCommand || "";
    if (!text && this.#state.ps1 === EMPTY.ps1 && !this.#pending.length) return;
    this.#recall = { depth: 0, draft: "" };
    this.#heldFrom = Infinity;
    this.#setText("");
    if (EXIT.test(text) && !isScripted && this.#canDismiss) return this.#dismiss?.();
    const typed = text.replace(TXN_TRANSCRIPT, "$1$2$3");
    for (const line of typed.replace(/\n$/, "").split("\n")) this.#sendLine(line);
    for (let at = this.#position; isScripted && inputs?.includes(at); at++) this.#sendLine(commands[at]);
  }

  /** While a command reads its input, `exit` and Ctrl+D are for that command. */
  get #canDismiss() {
    return Boolean(this.#dismiss) && this.#state.ps1 === EMPTY.ps1 && !this.#pending.length;
  }

  /** @param {string} line */
  #sendLine(line) {
    this.#pending.push(line);
    this.#drawLines();
    this.#drawField();
    this.#send({ do: "run", words: line });
  }

  /** @param {number} steps How far to go back; negative to go forward. */
  #browseHistory(steps) {
    const lines = [...this.#state.history, ...this.#pending].filter(Boolean);
    const depth = clamp(this.#recall.depth + steps, 0, lines.length);
    const draft = this.#recall.depth ? this.#recall.draft : this.#input.value;
    this.#recall = { depth, draft };
    this.#setText(depth ? lines[lines.length - depth] : draft);
  }

  /** Handle Ctrl+C, Z and D as a terminal does, and return whether it was one of them. @param {string} key */
  #onControlKey(key) {
    const { value, selectionStart, selectionEnd } = this.#input;
    const isCopying = selectionStart !== selectionEnd;
    if (key === "c" && value && !isCopying) this.#setText("");
    else if (key === "d" && !value && this.#canDismiss) this.#dismiss?.();
    else if (!value && ["c", "z", "d"].includes(key)) this.#sendLine(`^${key.toUpperCase()}`);
    else return false;
    return true;
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    const { key } = event;
    const { value, selectionStart } = this.#input;
    if (isComposing(event)) return;
    if (event.ctrlKey && !event.shiftKey && this.#onControlKey(key)) return consume(event);
    if (isShortcut(event)) return;
    const hasGhost = selectionStart === value.length && this.#suggestion !== value;
    const canComplete = value && !this.#listsOptions && (hasGhost || this.#completions.length > 0);
    if (key === "Enter") this.#submit();
    else if (key === "Tab" && canComplete)
      this.#completeWord(); // any other Tab moves the focus
    else if (key === "ArrowRight" && hasGhost) this.#accept(this.#suggestion);
    else if (key === "ArrowUp" || key === "ArrowDown") this.#browseHistory(key === "ArrowUp" ? 1 : -1);
    else if (key === "Escape" && value) this.#setText("");
    else if (key === "Escape") this.#leave();
    else return;
    consume(event);
  }
}

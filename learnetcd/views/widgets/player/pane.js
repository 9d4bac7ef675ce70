// The pane of tabs beside the picture. Python sends the open page (`../controls/pane.py`). Without Python, the pane has
// the tabs that the script carries: each beat's reason, and its code.

import { renderBlocks } from "./blocks.js";
import { codeHeading, codePage } from "./code.js";
import { Diagram } from "./diagram.js";
import { activeElementNear, containsFocus, FocusGroup } from "./focus.js";
import { consume, isShortcut } from "./keys.js";
import { button, div, html } from "./shapes.js";
import { renderOutline } from "./task_outline.js";

/** Shown until Python has said which tabs the run has. */
const USUAL_TABS = {
  why: "Why",
  code: "Code",
  diagram: "Diagram",
  store: "Store",
  disk: "Disk",
  more: "More",
};

export class Pane {
  /** The open tab or section; empty if the pane is closed. */
  name = "";
  #host;
  #drawn = "";
  #prefersFull = false;
  /** The folded methods that the student has opened. @type {Set<string | undefined>} */
  #unfolded = new Set();
  #redraw = () => {};
  /** The page, the step and the diagram's selection for which the body was last scrolled. */
  #scrolled = { name: "", step: -1, selected: "" };
  #tabs = html("div", { role: "tablist", ariaLabel: "Details" });
  #outline = div("task-outline");
  #header = div("pane-header");
  #body = html("div", { className: "pane-body", role: "tabpanel", tabIndex: 0 });
  #footer = div("pane-footer");
  #rows = new FocusGroup(this.#body, "button, [data-target]");
  #diagram = new Diagram(
    (row) => this.#host.send({ do: "select", row }),
    (number) => this.#host.seek(number),
  );
  #closer = button("✕", () => this.#host.open(""), "plain");
  element = div(
    "le-pane",
    div("pane-tabs", this.#tabs, this.#closer),
    this.#outline,
    this.#header,
    this.#body,
    this.#footer,
  );
  #observer = new ResizeObserver(() => {
    this.#rows.update();
    this.#scrollToAnchor();
  });

  /** @param {{open: (name: string) => void, send: (command: Command) => void, leave: () => void,
   *   seek: (number: number) => void, shareLink?: HTMLElement}} host */
  constructor(host) {
    this.#host = host;
    this.element.hidden = true;
    this.#closer.ariaLabel = "Close the pane";
    this.#tabs.onkeydown = (event) => this.#onTabKey(event);
    // After a click, the arrow keys still step through the run.
    this.#tabs.onclick = ({ detail }) => detail && host.leave();
    this.#observer.observe(this.#body);
  }

  /** @param {Script} script @param {Beat} beat @param {CodeView | Page} [code] */
  show(script, beat, code) {
    this.#redraw = () => this.show(script, beat, code);
    const hadFocus = containsFocus(this.element);
    this.element.hidden = !this.name;
    if (!this.name) return hadFocus && this.#host.leave();
    const state = script.pane?.name === this.name ? script.pane : localState(this.name, script, beat, code);
    // Python may be ahead of the picture, and its page would then give away what follows.
    const isEarly = state.step > beat.last && this.#scrolled.name === state.name;
    this.element.ariaBusy = String(state.step !== beat.last || !(state.page || state.diagram));
    const drawn = JSON.stringify([state, script.selected, this.#prefersFull, this.#foldNote(state)]);
    if (drawn !== this.#drawn && !isEarly) {
      this.#drawn = drawn;
      const focused = activeElementNear(this.element)?.getAttribute("value");
      this.#draw(state, script, beat);
      if (hadFocus && !containsFocus(this.element)) this.#restoreFocus(focused);
    }
    this.element.dispatchEvent(new Event("beat"));
  }

  /** Show the other edition's code. If Code is closed, open the full edition's. */
  switchEdition() {
    this.#prefersFull = this.name !== "code" || !this.#prefersFull;
    if (this.name === "code") this.#redraw();
    else this.#host.open("code");
  }

  focus() {
    this.#tabButtons.find(({ tabIndex }) => tabIndex === 0)?.focus({ preventScroll: true });
  }

  close() {
    this.#observer.disconnect();
  }

  get #tabButtons() {
    return [...this.#tabs.querySelectorAll("button")];
  }

  /** @param {PaneState} state @param {Script} script @param {Beat} beat */
  #draw(state, script, beat) {
    const { name, step, diagram } = state;
    const page = this.#chosenPage(state);
    const { send, shareLink } = this.#host;
    this.#drawTabs(state);
    this.#header.replaceChildren(
      ...this.#heading({ ...state, page }),
      ...this.#editionButton(state),
      ...this.#memberButtons(state, script, beat),
    );
    this.#footer.replaceChildren(
      ...state.offers.map(({ label, command }) =>
        html("button", { type: "button", value: label, onclick: () => send(command) }, label),
      ),
    );
    this.#drawOutline(page?.outline);
    if (shareLink && name === "more") this.#footer.append(shareLink);
    if (diagram && !state.offers.length)
      this.#footer.append("Select a step to go there, or an arrow or a note to see its causes.");
    this.#body.ariaLabel = state.title;
    if (diagram) {
      if (!this.#diagram.element.isConnected) this.#body.replaceChildren(this.#diagram.element);
      this.#diagram.draw(diagram);
    } else if (page) this.#body.replaceChildren(...renderBlocks(page, (row) => send({ do: "select", row })));
    else this.#body.replaceChildren(html("p", { className: "awaited" }, "Waiting for Python…"));
    if (this.#foldNote(state)) this.#body.append(this.#unfoldButton(page?.counterpart));
    this.#rows.update();

    const isNew = name !== this.#scrolled.name;
    if (isNew || page?.starts_over) this.#body.scrollTop = 0;
    // If the figure does not fit, its lanes matter most: the current caption is also below the picture.
    if (isNew) this.#body.scrollLeft = diagram ? this.#body.scrollWidth : 0;
    const selected = diagram?.selected ?? "";
    const hasMoved = step !== this.#scrolled.step || selected !== this.#scrolled.selected;
    if (isNew || page?.starts_over || hasMoved) this.#scrollToAnchor();
    this.#scrolled = { name: page || diagram ? name : "", step, selected };
  }

  /** @param {PaneState} state @returns {Page | undefined} */
  #chosenPage(state) {
    const { page } = state;
    if (page?.full && this.#prefersFull) return page.full;
    const note = this.#foldNote(state);
    if (!page?.folded || !note) return page;
    return { ...page, blocks: [...page.folded, { kind: "paragraph", text: note, style: "comment" }] };
  }

  /** In a notebook, Python says what is folded. On the site, the chapter's page does.
   * @type {(state: PaneState) => string} */
  #foldNote({ page, fold }) {
    if (!page?.counterpart || this.#prefersFull || this.#unfolded.has(page.counterpart)) return "";
    return fold || (JSON.parse(document.body.dataset.folds ?? "{}")[page.counterpart] ?? "");
  }

  /** @param {string} [method] */
  #unfoldButton(method) {
    const unfold = () => {
      this.#unfolded.add(method);
      this.#redraw();
    };
    return button("Unfold", unfold, "unfold");
  }

  /** @param {PaneState} state */
  #editionButton({ page }) {
    if (!page?.full) return [];
    const label = this.#prefersFull ? "Tiny edition" : "Full edition";
    const made = button(label, () => this.switchEdition(), "plain edition");
    return [Object.assign(made, { value: "edition" })];
  }

  /** @param {Page["outline"]} outline */
  #drawOutline(outline) {
    this.#outline.replaceChildren();
    if (!outline) return;
    this.#outline.append(...renderOutline(outline, (row) => this.#host.send({ do: "select", row })));
    this.#footer.append(html("p", { className: "call-sentence" }, outline.sentence));
    const selected = this.#outline.querySelector("[aria-current=true]");
    if (selected instanceof HTMLElement)
      this.#outline.scrollTop = selected.offsetTop - this.#outline.clientHeight / 2;
  }

  /** The buttons stay in place, so that a response does not interrupt a click. @param {PaneState} state */
  #drawTabs({ tabs, tab: open }) {
    if (this.#tabs.textContent !== Object.values(tabs).join("")) {
      const buttons = Object.entries(tabs).map(([value, title]) =>
        html("button", { type: "button", role: "tab", value, onclick: () => this.#host.open(value) }, title),
      );
      this.#tabs.replaceChildren(...buttons);
    }
    for (const tab of this.#tabButtons) {
      tab.ariaSelected = String(tab.value === open);
      tab.tabIndex = tab.value === open ? 0 : -1;
    }
  }

  /** @param {PaneState} state */
  #heading({ name, title, tab, tabs, page }) {
    if (page?.blocks.some(({ kind }) => kind === "code")) return codeHeading(page);
    if (name === tab) return page?.heading ? [html("strong", {}, page.heading)] : [];
    return [
      button(tabs[tab], () => this.#host.open(tab), "plain up"),
      html("strong", {}, page?.heading || title),
    ];
  }

  /** A second click on the selected member lets the page follow the caption again.
   * @param {PaneState} state @param {Script} script @param {Beat} beat */
  #memberButtons({ member: shown }, { selected }, beat) {
    const members = shown ? beat.after.members.filter(({ membership }) => membership !== "not started") : [];
    return members.map(({ id, name }) => {
      const isSelected = selected?.kind === "member" && selected.member === id;
      const select = () => this.#host.send({ do: "select", target: isSelected ? undefined : `member ${id}` });
      const chip = button(name, select, id === shown ? "chip shown" : "chip");
      return Object.assign(chip, { value: name, ariaPressed: String(isSelected) });
    });
  }

  /** @param {string | null} [value] */
  #restoreFocus(value) {
    const same = [...this.element.querySelectorAll("button")].find((one) => one.value === value);
    (same ?? this.#body).focus({ preventScroll: true });
  }

  /** `scrollIntoView` would also scroll the notebook. */
  #scrollToAnchor() {
    const body = this.#body;
    const anchor = [...body.querySelectorAll("[data-anchor]")].at(-1);
    if (!anchor) return;
    const [area, box] = [body, anchor].map((element) => element.getBoundingClientRect());
    if (anchor.matches("[data-anchor=top]")) body.scrollTop += box.top - area.top;
    else if (box.top < area.top || box.bottom > area.top + 0.9 * area.height) {
      // Leave room below the anchor, unless that would hide the start of what leads to it.
      const start = body.querySelector("[data-anchor=start]")?.getBoundingClientRect().top ?? Infinity;
      body.scrollTop += Math.min(box.bottom - 0.8 * area.height, start) - area.top;
    }
    this.#diagram.turnPage(body);
  }

  /** @param {KeyboardEvent} event */
  #onTabKey(event) {
    const tabs = this.#tabButtons;
    const current = tabs.findIndex(containsFocus);
    const index = { ArrowLeft: current - 1, ArrowRight: (current + 1) % tabs.length, Home: 0, End: -1 }[
      event.key
    ];
    if (index === undefined || isShortcut(event)) return;
    consume(event);
    tabs.at(index)?.click();
    this.focus();
  }
}

/** What the script alone says about a tab. @type {(name: string, script: Script, beat: Beat, code?: CodeView | Page) => PaneState} */
function localState(name, script, beat, code) {
  /** @type {Record<string, string>} */
  let tabs = { why: "Why" };
  if (script.interactive) tabs = script.pane?.tabs ?? USUAL_TABS;
  else if (carriesCode(script)) tabs.code = "Code";
  const state = { name, title: tabs[name], tab: name, tabs, step: beat.last, member: 0, offers: [] };
  if (name === "why") return { ...state, page: reasonPage(beat) };
  // Python's page is worth the wait, because it folds the answers to exercises.
  const hasCode = carriesCode(script) && !script.interactive;
  return name === "code" && hasCode ? { ...state, page: codePage(code) } : state;
}

/** @param {Script} script */
export const carriesCode = (script) => Boolean(script.code) || script.beats.some(({ code }) => code);

/** @type {(beat: Beat) => Page} */
function reasonPage({ why, caption, citation }) {
  /** @type {PageBlock[]} */
  const blocks = (why || caption).split("\n").map((text) => ({ kind: "paragraph", text, style: "" }));
  if (citation) blocks.push({ kind: "paragraph", text: citation, style: "comment" });
  return { blocks, starts_over: true };
}

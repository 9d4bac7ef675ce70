// The stage: one picture, one sentence, one obvious button.
//
//     const stage = new Stage({ send });     without `send`, it plays a recording
//     parent.append(stage.element);
//     stage.show(script);
//
// The stage moves through the beats that it has without waiting for Python, and tells Python where it is.

import { Badge, pictureMenu } from "./badge.js";
import { Caption } from "./caption.js";
import { containsFocus } from "./focus.js";
import { clamp } from "./geometry.js";
import { Goals } from "./goals.js";
import { consume, isShortcut, suppressShortcuts } from "./keys.js";
import { NARROW } from "./layout.js";
import { menu } from "./menus.js";
import { carriesCode, Pane } from "./pane.js";
import { Picker } from "./picker.js";
import { Picture, prefersStillness } from "./picture.js";
import { pauseMs, SpeedControl, timeOf, withoutAdvice } from "./playback.js";
import { Popup, prediction } from "./popups.js";
import { Prompt } from "./prompt.js";
import { Scrubber } from "./scrubber.js";
import { button, div, html, span } from "./shapes.js";
import { WhatIf } from "./what_if.js";

/** The keys that change the cluster, or offer to. Play goes on after them. */
const ACTION_KEYS = [..."/PGTKUCHV"];
/** The beats of a typed command follow each other faster. */
const COMMAND_READING_MS = 350;
/** After a longer jump, only the last beat is played. */
const MOST_BEHIND = 6;
/** Below this width, the buttons make room for the scrubber and the caption. */
const COMPACT = 860;
/** Below this width, a pane beside the picture would make the picture's text smaller than 12 px. */
const SIDE_BY_SIDE = 876;
const SLOWEST = 0.25;
const FASTEST = 8;

export class Stage {
  /** @type {Script | undefined} */
  script;
  /** The current beat, as an index into the script's stops. */
  number = 0;
  /** @type {Beat | undefined} */
  beat;
  isPlaying = false;
  /** The furthest beat that has been shown. */
  #seen = 0;
  /** How many beats remain to be played until the stage has caught up with Python. */
  #behind = 0;
  /** Play stops at the end of the recorded run. If it was started there, the cluster keeps running. */
  #stopsAtEnd = true;
  /** Play has reached the end, and has not yet offered what to do next. */
  #hasEnded = false;
  /** The step at which the user switched pictures without Python, until they move on. @type {number | undefined} */
  #switchedAt;
  /** Shown until the first action, while Python is still at the start of the run. @type {Poster | undefined} */
  #poster;
  /** Play waits for the effect of an action. */
  #awaitsEffect = false;
  /** A width at which a board did not fit beside the pane. */
  #crampedWidth = 0;
  /** Undo may return to a longer run, which must not be played as if it were new. */
  #isUndoing = false;
  #timer = 0;
  #onMenu;
  #send;
  #onRest;
  #following;
  #hostStartsOver;

  #picture = new Picture((height) => {
    // The parent gets it too, for a page that gives the stage its height.
    for (const box of [this.element, this.element.parentElement])
      box?.style.setProperty("--board-height", `${height}px`);
  });
  #badge = new Badge(() => this.#press(() => this.#listPictures()));
  #pane;
  #picker = new Picker({
    send: (command) => (command.do === "choose" ? this.#act(command) : this.#send?.(command)),
    leave: () => this.#focus(),
    onClose: () => this.#followMenu(),
    whatIf: () => this.whatIfControls(),
  });
  #whatIf = new WhatIf({ send: (command) => this.#choose(command), onChange: () => this.#pointAt(null) });
  #speed = new SpeedControl((factor) => this.#changeSpeed(factor));
  #goals = new Goals();
  #popup = new Popup(() => this.#followMenu());
  #prompt = new Prompt({
    send: (command) => {
      if (command.do === "run") this.#press(() => this.#catchUp());
      this.#send?.(command);
    },
    leave: () => this.#focus(),
  });
  #promptOffer = button("Type etcdctl", () => this.#openPrompt(), "plain");
  #scrubber = new Scrubber((number) => this.#press(() => this.seek(number)));
  #title = html("strong", { className: "heading" });
  #rules = span("rules");
  #hint = span("hint");
  #caption = new Caption();
  #reason = html("p", { className: "reason", ariaLive: "polite" });
  #notice = html("p", { className: "banner", role: "alert" });
  #marks = html("p", { className: "marks" });
  #why = this.#tabButton("Why?", "why");
  #codeOffer = this.#tabButton("Code", "code");
  #details = this.#tabButton("Details", "diagram");
  #actions = button("Actions", () => this.#request({ do: "key", words: "/" }), "plain");
  #single = button("", () => this.#request({ do: "key", words: "." }), "single");
  #back = button("Back", () => this.#press(() => this.back()), "back");
  #next = button("Next", () => this.#step(), "next");
  #play = button("Play", () => this.toggle(), "play");
  #undo = button(
    "Undo",
    () => {
      this.#focus();
      this.#isUndoing = true;
      this.#press(() => this.#send?.({ do: "undo" }));
    },
    "plain",
  );
  #startOver = button(
    "Start over",
    () => {
      if (this.#prompt.element.hidden) this.#focus();
      else this.#prompt.focus();
      this.#press(() => this.seek(0));
    },
    "plain",
  );
  #header = div(
    "top",
    this.#title,
    this.#rules,
    this.#hint,
    this.#speed.element,
    this.#promptOffer,
    this.#undo,
    this.#startOver,
    this.#actions,
  );
  #scene = div(
    "scene",
    this.#goals.element,
    this.#notice,
    this.#picture.element,
    this.#marks,
    this.#popup.element,
    this.#picker.element,
  );
  element = html(
    "div",
    { className: "le-stage", tabIndex: 0, role: "group" },
    this.#header,
    this.#scene,
    div(
      "sentence",
      this.#caption.element,
      this.#reason,
      div("offers", this.#why, this.#codeOffer, this.#details),
    ),
    div("controls", this.#back, this.#next, this.#single, this.#play, this.#scrubber.element),
    this.#prompt.element,
  );
  #observer = new ResizeObserver(([{ contentRect }]) =>
    // In the next frame, because this changes the size that is being observed.
    requestAnimationFrame(() => contentRect.width && this.#arrange(contentRect.width)),
  );

  /** @param {{send?: (command: Command) => void, shareLink?: HTMLElement, onRest?: () => void, following?: string,
   *   hostStartsOver?: boolean, printed?: string, onMenu?: () => void}} host
   * `following` is the address of the next scene's page. With `hostStartsOver`, the page has its own "Start over". */
  constructor({ send, shareLink, onRest, onMenu, following, hostStartsOver, printed = "" } = {}) {
    this.#prompt.printed = printed;
    this.#hostStartsOver = hostStartsOver;
    this.#following = following;
    this.#onRest = onRest;
    this.#onMenu = onMenu;
    this.#send = send;
    this.#undo.hidden = this.#startOver.hidden = this.#promptOffer.hidden = true;
    this.#actions.hidden = this.#single.hidden = true;
    this.#pane = new Pane({
      open: (name) => this.#openTab(name),
      send: (command) => this.#request(command),
      leave: () => this.#focus(),
      shareLink,
    });
    this.#scene.append(this.#pane.element);
    if (document.fullscreenEnabled) {
      const toggle = () =>
        document.fullscreenElement ? document.exitFullscreen() : this.element.requestFullscreen();
      this.#header.append(button("Full screen", toggle, "plain enlarge"));
    }
    this.element.addEventListener("keydown", (event) => this.#onKey(event));
    suppressShortcuts(this.element, (event) => !isShortcut(event) && Boolean(this.#actionOf(event.key)));
    this.#picture.element.onkeyup = (event) => this.#selectFocused(event);
    this.element.onpointerover = ({ target }) => this.#pointAt(target);
    this.element.onmouseleave = () => this.#pointAt(null);
    this.element.addEventListener("focusin", () => {
      const focused = this.element.querySelector(":focus-visible");
      if (focused) this.#pointAt(focused);
    });
    this.#picture.element.onclick = ({ target }) => this.#select(/** @type {Element} */ (target));
    this.#picture.onCramped = () => {
      this.#crampedWidth = this.element.clientWidth;
      this.#placePane();
      const tabs = this.#pane.element.querySelector(".pane-tabs");
      if (containsFocus(this.element)) tabs?.scrollIntoView({ block: "nearest" });
    };
    this.#picture.element.append(this.#badge.element);
    this.#observer.observe(this.element);
  }

  /** Take a new script, and go to its current beat. @param {Script} script */
  show(script) {
    const [old, shown] = [this.script, this.beat];
    if (script.number > 0) this.#poster = undefined;
    else if (this.#poster) script = { ...script, number: this.#poster.number };
    const beat = this.#poster?.beat ?? script.beats[script.number - script.first];
    const isSame = JSON.stringify(beat) === JSON.stringify(this.#beatAt(this.number + this.#behind));
    const isSameRun = old !== undefined && old.title === script.title;
    this.script = script;
    this.#awaitsEffect = false;
    if (script.play_speed !== undefined) this.#picture.speed = script.play_speed || 1;
    if (!isSame && !this.#isRunning) this.closeMenu(); // it is about the last picture
    this.#title.textContent = this.#title.title = this.element.ariaLabel = script.title;
    this.#title.classList.toggle("long", script.title.length > 45);
    this.#rules.textContent = script.rules ? `Rules: ${script.rules}` : "";
    const hint = beat.after.log_grid ? "Click a member or an entry" : "Click a member, a link or a message";
    this.#hint.textContent = script.interactive && !beat.board ? hint : "";
    const hasStages = script.pane !== undefined && Boolean(beat.board?.request); // a projector has no pane
    this.element.classList.toggle("has-stages", hasStages);
    if (hasStages) this.#hint.textContent = "Click a box for its details and code";
    const selected = beat.after.members.find(({ id }) => id === script.selected?.member);
    if (selected && script.selected?.kind === "member")
      this.#hint.textContent = `${selected.name} is selected`;
    const isFilm = !script.interactive && script.beats.some(({ code }) => code);
    this.element.classList.toggle("has-code", isFilm);
    if (!isSameRun || old.picture !== script.picture) {
      this.#crampedWidth = 0;
      this.#placePane();
    }
    if (script.pane !== undefined) this.#setTab(script.pane?.name ?? "");
    else if (isFilm && !isSameRun) this.#setTab("code");
    else if (script.choices) this.#setTab("");
    if (script.picker !== undefined) this.#picker.show(script.picker);
    if (!isSameRun) this.#goals.show(script.goals ?? []);
    if (script.prompt?.is_open) this.#prompt.element.hidden = false;
    this.element.style.setProperty("--members", String(beat.after.members.length));
    this.element.classList.toggle("asks", script.question?.verdict === "" || Boolean(script.choices));
    this.element.classList.toggle("answers", Boolean(script.question));
    if (!isSameRun) Object.assign(this.#picture, { longestTimeout: 1, logsWidth: 0 });
    this.element.classList.toggle("guided", Boolean(script.is_guided));
    this.element.classList.toggle("has-board", Boolean(beat.board));
    this.element.classList.toggle("has-logs", Boolean(beat.after.log_grid));
    this.#picture.title = script.title;
    this.#picture.boards = [...script.beats, beat].flatMap(({ board }) => board ?? []);
    this.#picture.layers = script.layers;
    this.#picture.isInteractive = Boolean(script.interactive);
    this.#picture.selectedTile = script.selected?.kind === "stage" ? (script.selected.name ?? "") : "";
    this.#picture.choices = script.choices ?? [];
    if (isSame && isSameRun) {
      this.number = script.number - this.#behind;
      this.#picture.draw();
      this.#update();
      if (!this.#picture.isMoving && !this.#behind) this.#settle();
    } else {
      // If Python has gone a few beats ahead, they are played in order.
      const isSameView = isSameRun && old.picture === script.picture && !this.#isUndoing;
      const isAhead = shown !== undefined && beat.last > shown.last && isSameView;
      // Of several typed lines, only the last one is played.
      const typedAt = (script.prompt?.received !== old?.prompt?.received && script.prompt?.typed_at) || 0;
      const played = Math.max(shown?.last ?? 0, Math.min(typedAt, beat.last - 1));
      const catchesUp = isAhead && !script.is_single_step;
      const from = catchesUp ? script.stops.findIndex(({ step }) => step > played) : script.number;
      const canFollow = script.number - from <= MOST_BEHIND && this.#beatAt(from) && !prefersStillness();
      this.#seen = canFollow ? from : script.number;
      if (old?.question) this.#popup.close();
      // To play a beat of which single steps have shown a part would turn time back.
      const hasBegun = old?.is_single_step && (this.#beatAt(this.#seen)?.first ?? 0) <= (shown?.last ?? 0);
      this.#enter(this.#seen, isAhead && !hasBegun, script.number - this.#seen);
    }
    this.#isUndoing = false;
    const isBusy = this.#behind > 0 || this.#picture.isMoving;
    if (!isBusy) this.#goals.show(script.goals ?? []); // otherwise, once the picture has got there
    this.#prompt.show(script.prompt ?? {}, isBusy);
    if (script.notice && script.interactive && !script.keeps_playing) this.pause();
    const hasJustLeft = script.has_left_scene && script.can_undo && !old?.has_left_scene;
    this.notify(
      hasJustLeft ? "This run has left the scene's story. Undo returns to it." : (script.notice ?? ""),
    );
    if (old?.question && !script.question) this.#popup.close();
  }

  /** Show the beat that makes the scene's point, and offer to start from the beginning. @param {Poster} poster */
  showPoster(poster) {
    const { script } = this;
    if (!script || this.number > 0 || !poster.number) return;
    [this.#poster, this.script, this.beat] = [poster, undefined, undefined];
    this.show(script);
  }

  /** Show a sentence above the picture. A violation and the marks are always shown. @param {string} notice */
  notify(notice) {
    const violation = this.beat?.after.violation ?? "";
    const words = [violation, notice].filter(Boolean).join(" ");
    if (this.#notice.textContent !== words) this.#notice.textContent = words;
    this.#notice.classList.toggle("violation", Boolean(violation));
    this.#marks.replaceChildren(
      ...(this.beat?.after.marks ?? []).map((mark) => html("span", {}, mark)),
      ...(this.script?.status ?? []).map((mark) => span("run-status", mark)),
    );
  }

  /** At a table of logs, add the answers to the picture, or remove them. @param {boolean} areShown */
  showVerdicts(areShown) {
    this.#picture.showsVerdicts = areShown;
    if (this.beat?.verdicts) this.#picture.draw();
  }

  /** The controls of `what_if.js` for the current beat. While they are shown, a click on a member goes to them. */
  whatIfControls() {
    const beat = this.#beatAt(this.number + this.#behind);
    if (beat && this.script) this.#whatIf.reset(beat.after, this.script);
    return this.#whatIf.element;
  }

  get hasMenu() {
    return this.#popup.isMenu || this.#picker.isOpen;
  }

  closeMenu() {
    if (this.#popup.isMenu) this.#popup.close();
    this.#pointAt(null);
  }

  /** Whether every beat that the stage has received has been played. */
  get isAtRest() {
    return !this.#picture.isMoving && !this.#behind;
  }

  /** How long Play stays on the current beat, after its animation. */
  get pauseMs() {
    if (!this.beat) return 0;
    const isRecorded = this.#stopsAtEnd && !this.script?.play_speed;
    return pauseMs(this.beat, this.#reason.textContent ?? "", isRecorded) / this.#picture.speed;
  }

  next() {
    const { script, beat, number } = this;
    if (!script || !beat) return;
    const isComplete = beat.last === script.stops[number].step; // a single step can stop within a beat
    if (this.#beatAt(number + 1) && (isComplete || !script.interactive)) {
      this.#enter(number + 1, true);
      this.#report(number + 1);
    } else if (script.interactive) this.#send?.({ do: "next" });
    else if (number > 0) this.#offerMore();
  }

  back() {
    const left = this.beat;
    if (!left || !this.#canGoBack) return;
    const { is_single_step, interactive, number } = this.script ?? {};
    if (is_single_step && interactive && number === this.number)
      return this.#send?.({ do: "key", words: "," });
    this.seek(this.number - 1);
    const { beat } = this;
    if (beat && beat !== left)
      this.#picture.play(left, { backward: true, onEnd: () => this.#picture.show(beat) });
  }

  /** @param {number} number */
  seek(number) {
    this.#poster = undefined;
    if (this.#beatAt(number)) this.#enter(number, false);
    else this.#update();
    this.#report(number);
  }

  toggle() {
    if (this.isPlaying) return this.pause();
    if (this.script?.choices) return;
    this.#popup.close();
    this.#picker.close();
    this.isPlaying = true;
    const restarts = Boolean(this.#poster) || (this.#isAtEnd && !this.script?.interactive);
    this.#stopsAtEnd = restarts || !this.#isAtEnd || Boolean(this.script?.has_script);
    if (restarts) this.seek(0);
    else this.next();
    this.#update();
  }

  /** Start playing after the first caption, unless the user prefers reduced motion. */
  autoplay() {
    if (prefersStillness()) return;
    this.isPlaying = this.#stopsAtEnd = true;
    this.#update();
    this.#settle();
  }

  pause() {
    if (!this.#behind) clearTimeout(this.#timer);
    this.isPlaying = false;
    this.#update();
  }

  close() {
    clearTimeout(this.#timer);
    for (const part of [this.#picture, this.#scrubber, this.#prompt, this.#pane]) part.close();
    this.#observer.disconnect();
  }

  /** Whether Play is on, here or in the lecture. */
  get #isRunning() {
    return this.isPlaying || Boolean(this.script?.play_speed);
  }

  get #isAtEnd() {
    return this.number + 1 >= (this.script?.stops.length ?? 0);
  }

  get #canGoBack() {
    return this.number > 0 && !this.script?.is_live;
  }

  /** @param {number} number */
  #beatAt(number) {
    if (number === this.#poster?.number) return this.#poster.beat;
    return this.script?.beats[number - this.script.first];
  }

  #step() {
    const starts = Boolean(this.#poster);
    if (starts) this.seek(0);
    this.#press(() => starts || this.next());
  }

  /** @param {number} number */
  #report(number) {
    this.#switchedAt = undefined;
    this.#send?.({ do: "seek", step: this.script?.stops[number].step });
  }

  #listPictures() {
    if (!this.script) return;
    const items = pictureMenu(this.script, (picture) => this.#switchPicture(picture));
    this.#popup.open("Pictures", items, this.#badge.element);
  }

  /** Show the same run and step in another picture. @param {string} picture */
  #switchPicture(picture) {
    const { script } = this;
    this.#popup.close();
    if (!script || picture === script.picture) return;
    if (this.#send) return this.#send({ do: "show", picture });
    const { other } = script;
    if (!other) return;
    const step = this.#switchedAt ?? script.stops[this.number].step;
    const number = other.stops.findIndex((stop) => stop.step >= step);
    this.#switchedAt = step;
    this.show({ ...other, number: number < 0 ? other.stops.length - 1 : number, other: script });
  }

  /** @type {(number: number, isAnimated: boolean, behind?: number) => void} */
  #enter(number, isAnimated, behind = 0) {
    const beat = this.#beatAt(number);
    if (!beat) return;
    clearTimeout(this.#timer);
    [this.number, this.beat, this.#behind] = [number, beat, behind];
    this.#seen = Math.max(this.#seen, number);
    this.#hasEnded = false;
    this.#reason.textContent = this.script?.is_guided ? beat.why : "";
    this.#caption.show(this.#isRunning ? withoutAdvice(beat) : beat);
    this.#pointAt(null);
    this.#caption.element.className = "past";
    const onEffect = () => {
      this.#caption.element.className = "";
      this.#update();
      this.notify(this.script?.notice ?? "");
    };
    this.#update();
    if (isAnimated) return this.#picture.play(beat, { onEffect, onEnd: () => this.#settle() });
    this.#picture.show(beat);
    onEffect();
    this.#settle();
  }

  /** @param {EventTarget | null} target */
  #pointAt(target) {
    const pointed = this.#caption.pointAt(target instanceof Element ? target : undefined);
    const chosen = this.#whatIf.isShown ? this.#whatIf.chosen : [];
    this.#picture.highlight([...pointed, ...chosen.map(({ id }) => `member-${id}`)]);
  }

  /** Skip what remains to be played of the last command. */
  #catchUp() {
    if (this.#behind || this.#picture.isMoving) this.#enter(this.number + this.#behind, false);
  }

  /** The picture has come to rest: decide what follows. */
  #settle() {
    clearTimeout(this.#timer);
    const reading = this.pauseMs;
    if (this.#behind) {
      const delay = this.#prompt.hasFocus ? COMMAND_READING_MS : reading;
      this.#timer = setTimeout(() => this.#enter(this.number + 1, true, this.#behind - 1), delay);
      return;
    }
    this.#prompt.release();
    this.#goals.show(this.script?.goals ?? []);
    const question = this.script?.question;
    const playsOn = this.isPlaying && !this.hasMenu && !this.#awaitsEffect;
    this.#hasEnded ||= playsOn && this.#isAtEnd && this.#stopsAtEnd;
    if (question || this.#hasEnded) this.pause();
    if (this.#hasEnded && !question) this.#timer = setTimeout(() => this.#offerMore(), reading);
    if (question && this.#picker.element.hidden)
      this.#popup.open("Question", prediction(question, this.#predict.bind(this)));
    if (playsOn && this.isPlaying) this.#timer = setTimeout(() => this.next(), reading);
    this.#onRest?.();
  }

  /** The run has ended: offer to repeat it, to break it, or to go on. A recording has "Again" already. */
  #offerMore() {
    const { script } = this;
    this.#hasEnded = false;
    const [address, name] = [this.#following, script?.following];
    const again = () => {
      this.#press(() => this.seek(0));
      this.autoplay();
    };
    const breakIt = () => {
      const victim = [".leader", ":not(.crashed)", ""]
        .map((look) => this.element.querySelector(`.member${look}`))
        .find(Boolean);
      if (victim) this.#select(victim);
    };
    const proceed = () =>
      address ? location.assign(address) : this.#press(() => this.#send?.({ do: "play", words: name }));
    const offers = [button("Again", again)];
    if (script?.interactive && !this.beat?.board) offers.push(button("Break it", breakIt));
    if (address || name) offers.push(button("Next scene", proceed, "next"));
    if (script?.interactive || address || name) this.#popup.open("The end of the scene", offers);
  }

  #update() {
    if (!this.script) return;
    const isOver = this.#isAtEnd && !this.script.interactive;
    // Not `disabled`: a disabled button would lose the keyboard focus.
    this.#back.ariaDisabled = String(!this.#canGoBack);
    this.#next.ariaDisabled = String(isOver && !this.#poster);
    this.#next.textContent = this.#poster ? "Step through" : "Next";
    this.element.classList.toggle("poster", Boolean(this.#poster));
    if (this.beat) this.#badge.show(this.beat, this.script);
    this.element.classList.toggle("has-pane", Boolean(this.#pane.name));
    if (this.beat) this.#pane.show(this.script, this.beat, this.beat.code ?? this.script.code?.[this.number]);
    const tools = this.script.picture === "kubernetes" ? "kubectl or etcdctl" : "etcdctl";
    this.#promptOffer.textContent = `Type ${tools}`;
    const offersPrompt = this.script.prompt && (this.#isAtEnd || this.#poster);
    this.#promptOffer.hidden = !offersPrompt || !this.#prompt.element.hidden;
    this.element.classList.toggle("has-prompt", !this.#prompt.element.hidden);
    // In an exercise, "Start over" takes the place of Undo.
    const offersStartOver = Boolean(this.script.prompt?.is_exercise) && !this.#hostStartsOver;
    this.#startOver.hidden = !offersStartOver || !this.#canGoBack;
    this.#undo.hidden = offersStartOver || !this.script.can_undo;
    const { interactive, is_guided, step_label = "One message" } = this.script;
    this.#why.hidden = !(this.beat?.why || interactive) || Boolean(is_guided);
    this.#codeOffer.hidden = !(interactive || carriesCode(this.script)) || Boolean(is_guided);
    this.#details.hidden = this.#actions.hidden = !interactive;
    this.#single.hidden = !interactive || Boolean(this.#poster);
    this.#single.textContent = step_label;
    const play = this.#poster ? "Play from the start" : isOver ? "Again" : "Play";
    this.#play.textContent = this.#play.dataset.icon = this.isPlaying ? "Pause" : play;
    this.#speed.show(this.#picture.speed, this.isPlaying && Boolean(interactive));
    this.#scrubber.showTime(interactive && this.beat && !this.script.is_live ? timeOf(this.beat.after) : "");
    const isPending = this.#caption.element.className === "past" && this.#seen === this.number;
    this.#scrubber.show(this.script, this.number, this.#seen - Number(isPending));
  }

  /** Any control stops the playing and closes what is open. @param {() => void} action */
  #press(action) {
    this.#hasEnded = false;
    this.pause();
    this.#popup.close();
    this.#picker.close();
    if (this.#poster) this.seek(this.number); // the action applies to what the reader sees
    action();
  }

  /** Like `#press`, but Play only waits: for a menu to close, or for an action's effect. @param {() => void} action */
  #interrupt(action) {
    const wasPlaying = this.isPlaying;
    this.#press(() => this.#behind && this.#catchUp());
    this.isPlaying = wasPlaying;
    action();
    this.#update();
  }

  /** Change the cluster. A playing run then goes on beyond its end, to show the effect. @param {Command} command */
  #act(command) {
    if (!this.#behind) clearTimeout(this.#timer);
    this.#awaitsEffect = true;
    if (this.isPlaying) this.#stopsAtEnd = false;
    this.#send?.(command);
  }

  /** Perform an item of a menu. @param {Command} command */
  #choose(command) {
    if (command.do === "why") this.#request(command);
    else this.#interrupt(() => this.#act(command));
  }

  /** A menu has opened or closed. */
  #followMenu() {
    this.#pointAt(null);
    if (this.isPlaying && this.isAtRest) this.#settle();
    this.#onMenu?.();
  }

  #openPrompt() {
    if (this.#poster && this.script) this.seek(this.script.stops.length - 1);
    this.#press(() => {
      this.#prompt.element.hidden = false;
      this.#update();
      this.#prompt.focus();
    });
  }

  #focus() {
    this.element.focus({ preventScroll: true });
  }

  /** @param {number} width */
  #arrange(width) {
    const isNarrow = width < NARROW;
    this.element.classList.toggle("compact", width < COMPACT);
    this.element.classList.toggle("narrow", isNarrow);
    this.#caption.fit();
    this.#placePane();
  }

  /** The pane goes below the controls if there is no room beside the picture. A film's picture is narrow. */
  #placePane() {
    const width = this.element.clientWidth;
    if (!width) return;
    const least = this.element.matches(".has-code") ? NARROW : SIDE_BY_SIDE;
    const isBelow = this.element.classList.toggle("pane-below", width < least || width <= this.#crampedWidth);
    const parent = isBelow ? this.element : this.#scene;
    if (this.#pane.element.parentElement === parent) return;
    const hadFocus = containsFocus(this.#pane.element);
    parent.append(this.#pane.element);
    if (hadFocus) this.#pane.focus();
  }

  /** A button that opens a tab. Pressed with the keyboard, it also moves the focus there.
   * @param {string} label @param {string} name */
  #tabButton(label, name) {
    /** @param {MouseEvent} event */
    const onclick = ({ detail }) => {
      this.#openTab(name);
      if (detail) this.#focus();
      else this.#pane.focus();
      if (this.element.matches(".pane-below")) this.#pane.element.scrollIntoView({ block: "nearest" });
    };
    return html("button", { type: "button", className: `plain to-${name}`, onclick }, label);
  }

  /** Without a name, close the pane. @param {string} name */
  #openTab(name) {
    this.#press(() => {
      if (this.#behind) this.#catchUp();
      this.#setTab(name);
      this.#update();
      if (this.script?.interactive) this.#send?.({ do: "tab", words: name });
    });
  }

  /** @param {string} name */
  #setTab(name) {
    if (name === this.#pane.name) return;
    this.#pane.name = name;
    this.showVerdicts(name === "why");
  }

  /** Send a command about what the reader sees. A key that needs text opens its field first. @param {Command} command */
  #request(command) {
    const key = command.do === "key" ? (command.words ?? "") : "";
    if (!ACTION_KEYS.includes(key)) this.pause();
    this.#interrupt(() => {
      if (key === "/" || this.script?.picker_keys?.includes(key)) this.#picker.open(key);
      else this.#act(command);
    });
  }

  /** @param {number} factor */
  #changeSpeed(factor) {
    this.#picture.speed = clamp(this.#picture.speed * factor, SLOWEST, FASTEST);
    this.#update();
    if (!this.#speed.element.offsetParent) this.notify(`Speed: ${this.#picture.speed}x.`);
  }

  /** As in the TUI, ↑ and ↓ choose what the next key acts on. @param {KeyboardEvent} event */
  #selectFocused({ key, target: focused }) {
    if (!["ArrowUp", "ArrowDown"].includes(key) || !this.script?.keys) return;
    const target = /** @type {Element} */ (focused).getAttribute("data-target") ?? "";
    this.#request({
      do: "select",
      target: /^(member|entry|client|message) /.test(target) ? target : undefined,
    });
  }

  /** @param {number} option */
  #predict(option) {
    this.#press(() => this.#send?.({ do: "predict", words: String.fromCharCode(65 + option) }));
  }

  /** A click on the picture. @param {Element} clicked */
  #select(clicked) {
    if (this.#badge.element.contains(clicked)) return; // it has just opened its own menu
    const name = clicked.closest(".has-stages .value")?.getAttribute("data-element");
    if (name) return this.#request({ do: "select", row: { kind: "stage", member: 0, index: 0, name } });
    const thing = clicked.closest("[data-target]");
    const target = thing?.getAttribute("data-target");
    if (!thing || !target || !this.beat) return this.#popup.close();
    if (this.script?.choices) return this.#send?.({ do: "predict", target });
    if (this.#whatIf.takeClick(target)) return;
    this.#interrupt(() => this.#openMenu(thing, target));
  }

  /** A thing that has no menu is explained. @type {(thing: Element, target: string) => void} */
  #openMenu(thing, target) {
    if (!this.beat) return;
    const { question } = this.script ?? {};
    const name = this.beat.after.members.find(({ id }) => target === `member ${id}`)?.name ?? "";
    if (question && !question.verdict && question.options.includes(name)) {
      return this.#predict(question.options.indexOf(name));
    }
    const items = menu(target, {
      frame: this.beat.after,
      isTiny: Boolean(this.script?.is_tiny),
      send: (command) => this.#choose(command),
    });
    if (items.length) this.#popup.open(thing.ariaLabel ?? "", items, thing);
    else if (target.startsWith("message")) this.pause();
    else this.#request({ do: "why", target });
    if (this.#pane.name && target.startsWith("member")) this.#send?.({ do: "select", target });
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    const target = /** @type {Element} */ (event.target);
    const { key } = event;
    if (isShortcut(event)) return;
    if (target.matches(".write input") && key !== "Escape") return event.stopPropagation();
    const isPress = key === " " || key === "Enter";
    if (isPress && target.matches("button, a")) return event.stopPropagation(); // the browser clicks it
    const action = this.#actionOf(key);
    if (isPress && target.matches("[data-target]")) this.#select(target);
    else if (action) action();
    else return;
    consume(event);
  }

  /** What a key does now, if anything. @type {(key: string) => (() => void) | undefined} */
  #actionOf(key) {
    const { script } = this;
    if (!script) return;
    const option = [..."ABCDEFGH"].indexOf(key.toUpperCase());
    if (script.question?.options[option] && !script.question.verdict) return () => this.#predict(option);
    if (script.keys?.includes(key) || script.picker_keys?.includes(key))
      return () => this.#request({ do: "key", words: key });
    if (["ArrowRight", "PageDown", ".", "n"].includes(key)) return () => this.#step();
    if (["ArrowLeft", "PageUp", ","].includes(key)) return () => this.#press(() => this.back());
    if (key === " ") return () => this.toggle();
    if (key === "Home") return () => this.#press(() => this.seek(0));
    if (key === "End") return () => this.#press(() => this.seek(script.stops.length - 1));
    if (["+", "=", "-"].includes(key)) return () => this.#changeSpeed(key === "-" ? 0.5 : 2);
    if (key === "$" && script.prompt) return () => this.#openPrompt();
    if (key === "Escape" && this.#popup.isOpen) return () => this.#popup.close();
    if (script.is_guided || script.choices || this.element.matches(".bare")) return; // its pane stays as it is
    if (key === "Escape" && script.selected) return () => this.#request({ do: "select" });
    if (key === "Escape" && this.#pane.name) return () => this.#openTab("");
    const following = { why: this.#codeOffer.hidden ? "" : "code", code: "" }[this.#pane.name] ?? "why";
    if (key === "?") return () => this.#openTab(following);
  }
}

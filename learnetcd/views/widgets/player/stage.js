// The stage: one picture, one sentence, one obvious button.
//
//     const stage = new Stage({ send });     without `send`, it plays a recording
//     parent.append(stage.element);
//     stage.show(script);
//
// The stage moves through the beats that it has without waiting for Python, and tells Python where it is.

import { Arrangement, isFilm } from "./arrangement.js";
import { Badge } from "./badge.js";
import { Caption } from "./caption.js";
import { Controls } from "./controls.js";
import { clamp } from "./geometry.js";
import { Goals } from "./goals.js";
import { Header } from "./header.js";
import { bindKeys } from "./key_map.js";
import { Notices, noticeOf } from "./notices.js";
import { Pane } from "./pane.js";
import { Picker } from "./picker.js";
import { Picture, prefersStillness } from "./picture.js";
import { PictureSwitch } from "./picture_switch.js";
import { firstToPlay, pauseMs, SpeedControl, timeOf, unfoldedBefore } from "./playback.js";
import { Popup, prediction } from "./popups.js";
import { Prompt } from "./prompt.js";
import { Race } from "./race.js";
import { Scrubber } from "./scrubber.js";
import { Selector } from "./selector.js";
import { button, div, html, withCode } from "./shapes.js";
import { TabButtons } from "./tab_buttons.js";
import { WhatIf } from "./what_if.js";

/** The keys that change the cluster, or offer to. Play goes on after them. */
const ACTION_KEYS = [..."/PGTKUCHV"];
/** The keys that step forward in Python. Like Next, they first finish a race. */
const STEP_KEYS = [".", "n", "e", "m", "Enter"];
/** The beats of a typed command follow each other faster. */
const COMMAND_READING_MS = 350;
const SLOWEST = 0.25;
const FASTEST = 8;

export class Stage {
  /** @type {Script | undefined} */
  script;
  /** The current beat, as an index into the script's stops. */
  number = 0;
  /** During a race, only the part that has been shown. @type {Beat | undefined} */
  beat;
  /** @type {Race | undefined} */
  race;
  isPlaying = false;
  /** The furthest beat that has been shown. */
  #seen = 0;
  /** How many beats remain to be played until the stage has caught up with Python. */
  #behind = 0;
  /** Play stops at the end of the recorded run. If it was started there, the cluster keeps running. */
  #stopsAtEnd = true;
  /** The step from which the cluster was left running. After a rewind, Play treats those beats as new. */
  #freeFrom = Infinity;
  /** Play has reached the end, and has not yet offered what to do next. */
  #hasEnded = false;
  /** Shown until the first action, while Python is still at the start of the run. @type {Poster | undefined} */
  #poster;
  /** Play waits for the effect of an action. */
  #awaitsEffect = false;
  /** Undo may return to a longer run, which must not be played as if it were new. */
  #isUndoing = false;
  /** While a beat is in flight, the words around the picture are still those of this one. @type {Beat | undefined} */
  #earlier;
  /** The notice that waits for the picture. */
  #heldNotice = "";
  #timer = 0;
  #onMenu;
  #send;
  #onRest;
  #onRace;
  #onPace;
  #following;

  #picture = new Picture((height) => {
    // The parent gets it too, for a page that gives the stage its height.
    for (const box of [this.element, this.element.parentElement])
      box?.style.setProperty("--board-height", `${height}px`);
  });
  /** @type {Badge} */
  #badge = new Badge(() =>
    this.#press(() =>
      this.#pictureSwitch.openMenu(this.#badge.element, () => this.#goToTab("diagram", true)),
    ),
  );
  #pictureSwitch;
  #pane;
  #arrangement;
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
      if (command.do === "run") this.#press(() => this.race || this.catchUp());
      this.#send?.(command);
    },
    leave: () => this.#focus(),
    dismiss: () => this.#closePrompt(),
  });
  #header = new Header(this.#speed.element, {
    openPrompt: () => this.#openPrompt(),
    undo: () => this.#takeBack("undo"),
    startOver: () => this.#takeBack("start_over"),
    listActions: () => this.#request({ do: "key", words: "/" }),
    toggleFullScreen: () => this.#arrangement.toggleFullScreen(),
  });
  #notices = new Notices();
  #caption = new Caption();
  #reason = html("p", { className: "reason", ariaLive: "polite" });
  #tabButtons = new TabButtons((name, isClick) => this.#goToTab(name, isClick));
  #sentence = div("sentence", this.#caption.element, this.#reason, this.#tabButtons.element);
  #scrubber = new Scrubber((number) => this.#press(() => this.seek(number)));
  #controls = new Controls(this.#scrubber.element, {
    back: () => this.#press(() => this.back()),
    step: () => this.#step(),
    singleStep: () => this.#request({ do: "key", words: "." }),
    toggle: () => this.toggle(),
  });
  #selector = new Selector(this, this.#popup, this.#whatIf, {
    send: (command) => this.#send?.(command),
    request: (command) => this.#request(command),
    choose: (command) => this.#choose(command),
    predict: (option) => this.#predict(option),
    interrupt: (action) => this.#interrupt(action),
    hasPane: () => Boolean(this.#pane.name),
  });
  #scene = div(
    "scene",
    this.#goals.element,
    this.#notices.banner,
    this.#picture.element,
    this.#notices.marks,
    this.#popup.element,
    this.#picker.element,
  );
  element = html(
    "div",
    { className: "le-stage", tabIndex: 0, role: "group" },
    this.#header.element,
    this.#scene,
    this.#sentence,
    this.#controls.element,
    this.#prompt.element,
  );

  /** @param {{send?: (command: Command) => void, shareLink?: HTMLElement, onRest?: () => void, following?: string,
   *   hostStartsOver?: boolean, printed?: string, onMenu?: () => void, onRace?: () => void, onPace?: () => void}} host
   * `following` is the address of the next scene's page. With `hostStartsOver`, the page has its own "Start over". */
  constructor({
    send,
    shareLink,
    onRest,
    onMenu,
    onRace,
    onPace,
    following,
    hostStartsOver,
    printed = "",
  } = {}) {
    this.#prompt.printed = printed;
    this.#header.hostStartsOver = Boolean(hostStartsOver);
    this.#following = following;
    this.#onRest = onRest;
    this.#onMenu = onMenu;
    this.#onRace = onRace;
    this.#onPace = onPace;
    if (send)
      this.#send = (/** @type {Command} */ command) => send({ ...command, shown_ms: this.race?.nowMs });
    this.#pictureSwitch = new PictureSwitch(this, this.#popup, send);
    this.#pane = new Pane({
      open: (name) => this.#openTab(name),
      send: (command) => this.#request(command),
      leave: () => this.#focus(),
      seek: (number) => this.script?.is_live || this.#press(() => this.seek(number)),
      shareLink,
    });
    this.#arrangement = new Arrangement(this.element, this.#scene, this.#pane, () => this.#caption.fit());
    this.#picture.onCramped = () => this.#arrangement.makeRoom();
    this.#picture.onActivity = (words) => this.#sentence.setAttribute("data-activity", words);
    this.#picture.element.append(this.#badge.element);
    this.#listen();
  }

  /** Take a new script, and go to its current beat. @param {Script} script */
  show(script) {
    const old = this.script;
    // An action may have cut the race's beat short. Either way, that beat has been played.
    const raced = this.race?.beat;
    const shown = script.beats.find(({ first }) => first === raced?.first) ?? raced ?? this.beat;
    if (script.number > 0) this.#poster = undefined;
    else if (this.#poster) script = { ...script, number: this.#poster.number };
    const beat = this.#poster?.beat ?? script.beats[script.number - script.first];
    const isSame = JSON.stringify(beat) === JSON.stringify(this.#beatAt(this.number + this.#behind));
    const isSameRun = old !== undefined && old.title === script.title;
    this.script = script;
    this.#awaitsEffect = false;
    if (!isSameRun) this.#freeFrom = Infinity;
    if (script.play_speed !== undefined) this.#picture.speed = script.play_speed || 1;
    if (!isSame && !this.#isRunning) this.closeMenu(); // it is about the last picture
    this.element.ariaLabel = script.title;
    this.#header.showHeading(script, beat);
    this.#arrangement.markPane(script, beat);
    if (!isSameRun || old.picture !== script.picture) this.#arrangement.reset();
    if (script.pane !== undefined) this.#setTab(script.pane?.name ?? "");
    else if (isFilm(script) && !isSameRun) this.#setTab(script.poster ? "" : "code");
    else if (script.choices) this.#setTab("");
    if (script.picker !== undefined) this.#picker.show(script.picker);
    if (!isSameRun) this.#goals.show(script.goals ?? []);
    // A prompt that the user has closed stays closed until another line is run.
    const isPromptNew = !old?.prompt?.is_open || old.prompt.received !== script.prompt?.received;
    if (script.prompt?.is_open && isPromptNew) this.#prompt.element.hidden = false;
    this.#arrangement.markContent(script, beat);
    this.#picture.configure(script, beat, isSameRun);
    if (isSame && isSameRun) {
      this.number = script.number - this.#behind;
      if (script.race_speed === null || (script.question && !old.question)) this.#finishRace();
      this.#picture.draw();
      this.#update();
      if (this.isAtRest) this.#settle();
    } else {
      const isSameView = isSameRun && old.picture === script.picture && !this.#isUndoing;
      const isAhead = shown !== undefined && beat.last > shown.last && isSameView;
      const from = isAhead ? firstToPlay(script, beat, old, shown) : script.number;
      this.#seen = this.#beatAt(from) ? from : script.number;
      if (old?.question) this.#popup.close();
      // To play a beat of which single steps have shown a part would turn time back.
      const hasBegun = old?.is_single_step && (this.#beatAt(this.#seen)?.first ?? 0) <= (shown?.last ?? 0);
      const isNextBox = isSameView && beat.last === shown?.last && script.walks_boxes;
      this.#enter(this.#seen, (isAhead && !hasBegun) || Boolean(isNextBox), script.number - this.#seen);
    }
    this.#isUndoing = false;
    const isBusy = !this.isAtRest;
    // The goals are shown once the picture has got there.
    if (isBusy) this.#goals.expect(script.goals ?? []);
    else this.#goals.show(script.goals ?? []);
    this.#prompt.show(script.prompt ?? {}, isBusy && !this.race);
    if (script.notice && script.interactive && !script.keeps_playing) this.pause();
    // A notice may name the winner.
    const isEarly = this.isInFlight || this.#behind > 0 || (this.race && script.keeps_playing);
    this.#heldNotice = isEarly ? noticeOf(script, old) : "";
    this.notify(isEarly ? "" : noticeOf(script, old));
    if (old?.question && !script.question) this.#popup.close();
    if (this.#arrangement.offersCode(script)) this.#send?.({ do: "tab", words: "code" });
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
    this.#notices.show(notice, this.script, this.#earlier ?? this.beat);
  }

  /** At a table of logs, add the answers to the picture, or remove them. @param {boolean} areShown */
  showVerdicts(areShown) {
    this.#picture.showsVerdicts = areShown;
    if (this.beat?.verdicts) this.#picture.draw();
  }

  /** The controls of `what_if.js` for the current beat. While they are shown, a click on a member goes to them. */
  whatIfControls() {
    const beat = this.race?.shown ?? this.#beatAt(this.number + this.#behind);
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
    return !this.#picture.isMoving && !this.#behind && !this.race;
  }

  /** Whether the picture has yet to show what the beat's caption reports. */
  get isInFlight() {
    return this.#earlier !== undefined;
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
    if (this.race) return this.#finishRace();
    const isComplete = beat.last === script.stops[number].step; // a single step can stop within a beat
    if (this.#beatAt(number + 1) && (isComplete || !script.interactive) && !script.walks_boxes) {
      this.#enter(number + 1, true);
      this.#report(number + 1);
    } else if (this.#hasSceneEnded && !this.isPlaying) {
      if (!this.#readsOn) this.#offerMore();
    } else if (script.interactive) this.#send?.({ do: "next", is_played: this.isPlaying });
    else if (number > 0) this.#offerMore();
  }

  back() {
    const left = this.beat;
    if (!left || !this.#canGoBack) return;
    if (this.script?.walks_boxes) {
      this.#isUndoing = true; // so that the previous box is not played as if it were new
      return this.#send?.({ do: "back" });
    }
    const { is_single_step, goes_back_by_call, interactive, number } = this.script ?? {};
    if ((is_single_step || goes_back_by_call) && interactive && number === this.number)
      return this.#send?.({ do: "key", words: "," });
    const previous = unfoldedBefore(this.script?.stops ?? [], this.number);
    const isAnimated = previous === this.number - 1 && !this.race;
    this.seek(previous);
    const { beat } = this;
    if (beat && beat !== left && isAnimated)
      this.#picture.play(left, { backward: true, onEnd: () => this.#picture.show(beat) });
  }

  /** Skip what remains to be played of the last command. */
  catchUp() {
    if (this.#behind || this.#picture.isMoving) this.#enter(this.number + this.#behind, false);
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
    const canGoOn = this.script?.interactive && !(this.script.is_recorded && this.#hasSceneEnded);
    const restarts = Boolean(this.#poster) || (this.#isAtEnd && !canGoOn);
    const isRecorded = !this.#isAtLastBeat && (this.beat?.last ?? 0) < this.#freeFrom;
    this.#stopsAtEnd = restarts || isRecorded;
    if (restarts) this.seek(0);
    else if (!this.race) this.next();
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
    this.race?.run(0);
    for (const part of [this.#picture, this.#scrubber, this.#prompt, this.#pane]) part.close();
    this.#arrangement.close();
  }

  /** Whether Play is on, here or in the lecture. */
  get #isRunning() {
    return this.isPlaying || Boolean(this.script?.play_speed);
  }

  get #isAtLastBeat() {
    return this.number + 1 >= (this.script?.stops.length ?? 0);
  }

  get #isAtEnd() {
    return this.#isAtLastBeat && !this.script?.has_boxes_ahead;
  }

  /** Whether the scene's story has been told. Only Play, a single step or an action goes beyond it. */
  get #hasSceneEnded() {
    const { script, beat } = this;
    if (!script?.is_scene || !this.#isAtEnd || this.#poster || this.number === 0) return false;
    return !script.interactive || beat?.last === script.scene_end;
  }

  /** Whether the text around the stage follows the scene, and not another scene. */
  get #readsOn() {
    return !this.#following && !this.element.matches(".fills");
  }

  get #canGoBack() {
    return (this.number > 0 || Boolean(this.script?.goes_back_by_call)) && !this.script?.is_live;
  }

  /** @param {number} number */
  #beatAt(number) {
    if (number === this.#poster?.number) return this.#poster.beat;
    return this.script?.beats[number - this.script.first];
  }

  #step() {
    const starts = Boolean(this.#poster);
    if (starts && this.script && isFilm(this.script)) this.#setTab("code");
    if (starts) this.seek(0);
    this.#press(() => starts || this.next());
  }

  /** @param {number} number */
  #report(number) {
    this.#pictureSwitch.forgetStep();
    this.#send?.({ do: "seek", step: this.script?.stops[number].step });
  }

  /** @type {(number: number, isAnimated: boolean, behind?: number) => void} */
  #enter(number, isAnimated, behind = 0) {
    const beat = this.#beatAt(number);
    if (!beat) return;
    clearTimeout(this.#timer);
    const earlier = this.beat;
    // "Nothing more will happen" must not stand below a request that is on its way.
    const isOutdated = Boolean(earlier?.is_idle && !beat.is_idle && (this.isPlaying || !this.isInFlight));
    if (earlier && this.isInFlight && isAnimated) this.#showWords(earlier); // so that no caption is skipped
    this.#caption.element.classList.toggle("outdated", isOutdated);
    [this.number, this.beat, this.#behind] = [number, beat, behind];
    this.#seen = Math.max(this.#seen, number);
    this.#hasEnded = false;
    this.race?.run(0);
    this.race = undefined;
    const isFree = this.isPlaying && !this.#stopsAtEnd && !this.script?.is_live;
    if (isFree) this.#freeFrom = Math.min(this.#freeFrom, beat.first - 1);
    this.#picture.showsTimers = isFree || Boolean(this.script?.play_speed);
    this.#picture.isPlayed = this.#isRunning;
    const keepsPace = this.script?.is_scene || this.script?.is_guided || this.script?.is_live;
    const racesInPlay = isFree || (this.isPlaying && !keepsPace);
    const mayRace = (racesInPlay && isAnimated) || typeof this.script?.race_speed === "number";
    if (beat.race && mayRace && !behind && !prefersStillness()) this.#startRace(beat, beat.race);
    else this.#present(beat, isAnimated ? (earlier ?? beat) : undefined);
  }

  /** @param {Beat} beat @param {RacePlan} plan */
  #startRace(beat, plan) {
    const onFrame = () => {
      this.beat = race.shown;
      this.#picture.showInstant(race.instant);
      this.#showTime();
      this.#onRace?.();
    };
    const race = new Race(beat, plan, { onFrame, onEnd: () => this.#finishRace() });
    this.race = race;
    this.#picture.showsTimers = true;
    this.#showWords(race.shown);
    onFrame();
    this.#update();
  }

  /** A race is frozen unless Play is on and waits for nothing. A lecture decides that for all of its pages. */
  #paceRace() {
    const isHeld = this.hasMenu || this.#awaitsEffect || this.#prompt.hasFocus;
    const speed = this.script?.race_speed ?? (this.isPlaying ? this.#picture.speed : 0);
    this.race?.run(isHeld ? 0 : speed);
    this.#onPace?.();
  }

  /** Play the rest of the race's beat, from the timeout on. */
  #finishRace() {
    const { race } = this;
    if (!race) return;
    race.run(0);
    this.race = undefined;
    this.beat = race.beat;
    this.#present(race.beat, race.shown, race.endTime);
    const pane = this.script?.pane;
    if (pane && pane.step < race.beat.last) this.#send?.({ do: "tab", words: pane.name });
    this.#onRace?.();
  }

  /** Show a beat. After an `earlier` one it is animated, and its words wait until the picture gets there.
   * @type {(beat: Beat, earlier?: Beat, from?: number) => void} */
  #present(beat, earlier, from = 0) {
    const onEffect = () => {
      this.#showWords(beat);
      this.#update();
      if (this.#behind) return this.notify("");
      this.notify(this.#heldNotice || (this.script?.notice ?? ""));
      this.#heldNotice = "";
    };
    if (!earlier) {
      this.#showWords(beat);
      this.#update(); // it may change the picture's size
      this.#picture.show(beat);
      onEffect();
      return this.#settle();
    }
    // With no pause between two rounds of heartbeats, the caption would stay dim.
    if (this.#isRunning && earlier.is_idle && this.pauseMs === 0) this.#showWords(beat);
    else this.#holdWords(earlier, beat.lead_in);
    this.#update();
    this.#picture.play(beat, { from, earlier: this.#earlier, onEffect, onEnd: () => this.#settle() });
  }

  /** @param {Beat} beat */
  #showWords(beat) {
    this.#earlier = undefined;
    const reason = this.script?.is_guided ? beat.why : (beat.aside ?? "");
    if (this.#reason.textContent !== reason.replaceAll("`", ""))
      this.#reason.replaceChildren(...withCode(reason));
    this.#caption.show({ ...beat, sentence: (this.#isRunning && beat.playing_sentence) || beat.sentence });
    for (const words of [this.#caption.element, this.#reason]) words.classList.remove("past", "outdated");
    this.#pointAt(null);
  }

  /** @param {Beat} earlier @param {string} [standIn] It takes the place of that beat's caption. */
  #holdWords(earlier, standIn) {
    this.#earlier = earlier;
    if (standIn) {
      this.#caption.show({ ...earlier, sentence: [standIn] });
      this.#caption.element.classList.remove("outdated");
      this.#reason.textContent = "";
    }
    for (const words of [this.#caption.element, this.#reason]) words.classList.add("past");
    this.#pointAt(null);
  }

  /** @param {EventTarget | null} target */
  #pointAt(target) {
    const pointed = this.#caption.pointAt(target instanceof Element ? target : undefined);
    const chosen = this.#whatIf.isShown ? this.#whatIf.chosen : [];
    this.#picture.highlight([...pointed, ...chosen.map(({ id }) => `member-${id}`)]);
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
    const address = this.#following;
    const again = () => {
      this.#press(() => this.seek(0));
      this.autoplay();
    };
    const offers = [button("Again", again)];
    if (script?.interactive && !this.beat?.board)
      offers.push(button("Break it", () => this.#selector.selectVictim()));
    if (address) offers.push(button("Next scene", () => location.assign(address), "next"));
    if (script?.interactive || address) this.#popup.open("The end of the scene", offers);
  }

  #update() {
    if (!this.script) return;
    const position = {
      isAtEnd: this.#isAtLastBeat,
      canGoBack: this.#canGoBack,
      isPoster: Boolean(this.#poster),
      readsOn: this.#hasSceneEnded && this.#readsOn && !this.isInFlight,
    };
    this.#controls.show(this.script, position, this.isPlaying);
    this.element.classList.toggle("poster", Boolean(this.#poster));
    const captioned = this.#earlier ?? this.beat;
    const isPending = this.isInFlight || Boolean(this.race);
    if (captioned) this.#badge.show(captioned, this.script);
    this.element.classList.toggle("has-pane", Boolean(this.#pane.name));
    const code = captioned?.code ?? this.script.code?.[this.number - Number(isPending)];
    if (captioned) this.#pane.show(this.script, captioned, code);
    const hasPrompt = !this.#prompt.element.hidden;
    this.element.classList.toggle("has-prompt", hasPrompt);
    this.#header.showButtons(this.script, position, hasPrompt);
    this.#tabButtons.show(this.script, this.beat);
    this.#speed.show(this.#picture.speed, this.isPlaying && Boolean(this.script.interactive));
    this.#showTime();
    const isUnseen = this.race || (this.isInFlight && this.#seen === this.number);
    const seen = isUnseen ? this.number - 1 : this.#seen;
    this.#scrubber.show(this.script, this.number, seen);
    this.element.classList.toggle("running", this.#isRunning);
    this.element.classList.toggle("unfinished", isPending || this.#behind > 0);
    this.element.classList.toggle("racing", Boolean(this.race));
    this.#paceRace();
  }

  #showTime() {
    const { script, beat } = this;
    this.#scrubber.showTime(script?.interactive && beat && !script.is_live ? timeOf(beat.after) : "");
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
    this.#press(() => this.#behind && this.catchUp());
    this.isPlaying = wasPlaying;
    action();
    this.#update();
  }

  /** Change the cluster. A playing run then goes on beyond its end, to show the effect. @param {Command} command */
  #act(command) {
    if (!this.#behind) clearTimeout(this.#timer);
    this.#awaitsEffect = true;
    this.#paceRace();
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
    this.#paceRace();
    this.#onMenu?.();
  }

  /** @param {"undo" | "start_over"} action */
  #takeBack(action) {
    if (this.script?.prompt?.is_exercise && !this.#prompt.element.hidden) this.#prompt.focus();
    else this.#focus();
    this.#isUndoing = true;
    this.#press(() => this.#send?.({ do: action }));
  }

  #openPrompt() {
    if (this.#poster && this.script) this.seek(this.script.stops.length - 1);
    this.#press(() => {
      this.#prompt.element.hidden = false;
      this.#update();
      this.#prompt.focus();
    });
  }

  #closePrompt() {
    this.#focus();
    this.#prompt.element.hidden = true;
    this.#update();
  }

  #focus() {
    this.element.focus({ preventScroll: true });
  }

  /** With the keyboard, the focus moves to the tab too. @param {string} name @param {boolean} isClick */
  #goToTab(name, isClick) {
    this.#openTab(name);
    if (isClick) this.#focus();
    else this.#pane.focus();
    this.#arrangement.revealPane();
  }

  /** Without a name, close the pane. @param {string} name */
  #openTab(name) {
    this.#press(() => {
      if (this.#behind || this.isInFlight) this.catchUp();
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
    if (this.race && STEP_KEYS.includes(key)) return this.#step();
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

  /** @param {number} option */
  #predict(option) {
    this.#press(() => this.#send?.({ do: "predict", words: String.fromCharCode(65 + option) }));
  }

  /** Follow the keyboard and the pointer. */
  #listen() {
    bindKeys(this, this.#popup, this.#pane, {
      step: () => this.#step(),
      press: (action) => this.#press(action),
      request: (command) => this.#request(command),
      predict: (option) => this.#predict(option),
      select: (thing) => this.#selector.select(thing),
      changeSpeed: (factor) => this.#changeSpeed(factor),
      openPrompt: () => this.#openPrompt(),
      closePane: () => this.#openTab(""),
      openNextTab: () => this.#openTab(this.#tabButtons.after(this.#pane.name)),
    });
    this.#picture.element.onkeyup = (event) => this.#selector.selectFocused(event);
    this.#picture.element.onclick = ({ target }) => {
      const clicked = /** @type {Element} */ (target);
      const isBadge = this.#badge.element.contains(clicked) && !clicked.matches("[data-target]");
      if (!isBadge) this.#selector.select(clicked); // the badge has its own menu
    };
    for (const type of ["focusin", "focusout"])
      this.#prompt.element.addEventListener(type, () => this.#paceRace());
    this.element.onpointerover = ({ target }) => this.#pointAt(target);
    this.element.onmouseleave = () => this.#pointAt(null);
    this.element.addEventListener("focusin", () => {
      const focused = this.element.querySelector(":focus-visible");
      if (focused) this.#pointAt(focused);
    });
  }
}

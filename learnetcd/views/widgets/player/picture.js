// The picture: draws one instant of a beat, and animates a beat forward or backward.

import { activityAt } from "./activity.js";
import { boardSchedule, boardShapes } from "./board.js";
import { layOutBoard } from "./board_layout.js";
import { projectMap } from "./board_map.js";
import { project } from "./board_projection.js";
import { FocusGroup } from "./focus.js";
import { CLIENT, isStacked, layOut, NARROW } from "./layout.js";
import { columnsOf, wholeWidth } from "./log_columns.js";
import { gridSchedule, logGrid, projectedSize } from "./log_grid.js";
import { logs, logsPanel } from "./logs.js";
import { client, links, members, requestArrow, sentRequest, sides } from "./members.js";
import { messages } from "./messages.js";
import { meters } from "./meters.js";
import { notes } from "./notes.js";
import { frameOf, schedule } from "./schedule.js";
import { clickable, div, html, patch, shape } from "./shapes.js";
import { stores, storesWidthOf } from "./stores.js";
import { belowTimers, hasRoomForTimers, timerRace } from "./timer_race.js";
import { useFonts, useForms } from "./typesetting.js";
import { values } from "./values.js";

/** The font size at which one unit of the picture is one pixel. A larger font enlarges the picture. */
const BASE_FONT = 16;
const BACKWARD_SPEED = 3;
/** Small boards are enlarged. */
const BOARD_ZOOMS = [1.3, 1.15];
/** Beside the pane, a board may shrink until its text has 12 px. If it needs more, the pane moves. */
const PANE_ZOOMS = [1, 0.93, 0.86, 0.8, 0.72, 0.65, 0.58];
const SMALLEST_SCALE = 12 / 13;
/** Logs that want more room than this get it in full screen. */
const LONG_LOGS = 500;
/** On a phone, it shrinks only a little, and only if that keeps its words whole. */
const PHONE_ZOOMS = [1, 0.93, 0.86, 0.8];
const MIN_ZOOMED_WIDTH = 540;
/** What a narrow picture of three members needs. */
const NARROW_HEIGHT = 410;
const HEIGHT_PER_MEMBER = 70;
/** The same for a wide picture. */
const WIDE_HEIGHT = 230;
const WIDE_HEIGHT_PER_MEMBER = 15;
/** What the cluster needs with the logs or the meters beside it. */
const WIDTH_WITH_PANEL = 460;
/** Beside the pane, it is scaled down until its messages have room for their labels. */
const WIDTH_BESIDE_PANE = 575;
/** What a ring needs beside the Diagram tab, and the height from which three logs fit below it. */
const COLUMN_WIDTH = 332;
const COLUMN_WIDTH_PER_MEMBER = 15;
const COLUMN_WITH_LOGS = 380;
/** On a projector, the cluster's share of the window. It leaves room for the logs and for a question. */
const STEADY_SHARE = 0.42;

/** Only traffic recedes, which would crowd the picture: what holds a state keeps its color.
 * On a projector, a pale response or message cannot be read from the back row. */
const RECEDES = ".link, .client, .message, .route, .pill, .step";
const STEADY = ".flying, .lost, :has(> .is-lost), .log-grid *, .steady :is(.client, .message)";

export const prefersStillness = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

/** @typedef {Schedule & {gridAt?: (time: number) => LogGrid}} Plan */
/** @typedef {{beat: Beat, time: number, schedule: Plan, isRace?: boolean, earlier?: Beat}} Instant */

/** @type {(beat: Beat) => Plan} */
function plan(beat) {
  const planned = schedule(beat);
  if (beat.board) return { ...planned, ...boardSchedule(beat) };
  return beat.after.log_grid ? { ...planned, ...gridSchedule(planned.hops, beat.speed) } : planned;
}

/** Whether a line ends in the middle of an ordinary word. @type {(layout: BoardLayout, board: Board) => boolean} */
function breaksWord({ blocks }, board) {
  const words = new Set(JSON.stringify(board).match(/\b[a-z]{2,14}\b/gi));
  return blocks.some(({ spans }) =>
    spans.some(({ text }, index) => {
      const [start] = text.match(/[a-z]+$/i) ?? [];
      const [end] = spans[index + 1]?.text.match(/^[a-z]+/i) ?? [];
      return start && end && words.has(start + end);
    }),
  );
}

/** A moment that shows how a beat has ended. @type {(moment: Moment, beat: Beat) => Moment} */
const atEndOf = (moment, beat) => ({ ...moment, beat: { ...beat, before: beat.after, ready: beat.after } });

export class Picture {
  element = div("picture");
  /** The tile of the selected stage, which takes the place of the beat's subjects. */
  selectedTile = "";
  #canvas = this.element.appendChild(html("div"));
  #targets = new FocusGroup(this.#canvas, "[data-target]");
  /** @type {string[]} */
  layers = [];
  speed = 1;
  isInteractive = false;
  showsVerdicts = false;
  /** Whether the timers also get bars, as in a cluster that is left running. */
  showsTimers = false;
  /** Whether the beat is a part of Play, which leaves no time to work out why a vote was not counted. */
  isPlayed = false;
  /** The things that can be clicked although the picture is not interactive. @type {string[]} */
  choices = [];
  /** The most room that the logs have wanted in this run. */
  logsWidth = 0;
  /** The known boards of this run. @type {Board[]} */
  boards = [];
  title = "";
  /** Called when a board does not fit beside the pane. */
  onCramped = () => {};
  /** Receives the words for what is moving. @type {(words: string) => void} */
  onActivity = () => {};
  /** @type {{key: string, height: number, boards: Board[], zoom: number, needed: number} | undefined} */
  #fitted;
  /** @type {WeakMap<Board, {key: string, layout: BoardLayout}>} */
  #boardLayouts = new WeakMap();
  /** @type {SceneBoard[]} */
  #sceneBoards = [];
  /** @type {{key: string, projection: ReturnType<typeof project>} | undefined} */
  #projected;
  /** @type {Instant | undefined} */
  #shown;
  /** @type {{key: string, layout: Layout} | undefined} */
  #laidOut;
  #size = { width: 0, height: 0 };
  /** @type {number | undefined} */
  #steadyWidth;
  #request = 0;
  #storesWidth = 0;
  #selectedMember = 0;
  /** @type {string[]} */
  #pointed = [];
  #observer = new ResizeObserver(() => {
    const style = getComputedStyle(this.element);
    const zoom = Number.parseFloat(style.fontSize) / BASE_FONT;
    useFonts(style);
    this.#size = { width: this.element.clientWidth / zoom, height: this.element.clientHeight / zoom };
    // The presenter page shows the projector's window in a box.
    const projector = this.element.closest(".screen")?.clientWidth ?? innerWidth;
    // A phone has no room beside the ring, so it gets the layout of a student's page.
    const isSteady = this.element.closest(".steady") && !isStacked(projector / zoom, this.#size.height);
    this.#steadyWidth = isSteady ? (STEADY_SHARE * projector) / zoom : undefined;
    this.draw();
  });

  /** @param {(height: number) => void} onHeight Receives the height that the boards need. */
  constructor(onHeight) {
    this.onHeight = onHeight;
    this.#observer.observe(this.element);
  }

  /** Take the settings of a new script, without drawing.
   * @param {Script} script @param {Beat} beat @param {boolean} isSameRun */
  configure(script, beat, isSameRun) {
    if (!isSameRun) this.logsWidth = 0;
    if (!isSameRun) this.#storesWidth = 0;
    this.title = script.title;
    this.boards = [...script.beats, beat].flatMap(({ board }) => board ?? []);
    this.#sceneBoards = script.scene_boards ?? [];
    this.layers = script.layers;
    this.isInteractive = Boolean(script.interactive);
    this.selectedTile = script.selected?.kind === "stage" ? (script.selected.name ?? "") : "";
    this.#selectedMember = script.selected?.kind === "member" ? (script.selected.member ?? 0) : 0;
    this.choices = script.choices ?? [];
  }

  /** Show the end of a beat. @param {Beat} beat */
  show(beat) {
    const planned = plan(beat);
    this.showInstant({ beat, schedule: planned, time: planned.end });
  }

  /** @param {Instant} instant */
  showInstant(instant) {
    cancelAnimationFrame(this.#request);
    this.#shown = instant;
    this.element.ariaBusy = "false";
    this.draw();
  }

  /**
   * Animate a beat. Another call of `show` or `play` ends the animation, and its callbacks are dropped.
   * @param {Beat} beat
   * @param {{backward?: boolean, from?: number, earlier?: Beat, onEffect?: () => void, onEnd?: () => void}} options
   * The caption of the `earlier` beat is shown until the effect.
   */
  play(beat, { backward = false, from = 0, earlier, onEffect, onEnd }) {
    cancelAnimationFrame(this.#request);
    const planned = plan(beat);
    const began = performance.now();
    const advance = () => {
      const passed = prefersStillness()
        ? planned.end
        : (performance.now() - began) * this.speed * (beat.speed ?? 1) * (backward ? BACKWARD_SPEED : 1);
      const elapsed = Math.min(from + passed, planned.end);
      this.#shown = { beat, schedule: planned, time: backward ? planned.end - elapsed : elapsed, earlier };
      this.element.ariaBusy = String(elapsed < planned.end);
      this.draw();
      this.onActivity(activityAt(beat, planned, elapsed));
      if (elapsed >= planned.effect) {
        onEffect?.();
        onEffect = undefined;
      }
      if (elapsed < planned.end) this.#request = requestAnimationFrame(advance);
      else onEnd?.();
    };
    advance();
  }

  get isMoving() {
    return this.element.ariaBusy === "true";
  }

  /** The previous beat, which the ring shares with its caption until this beat's messages arrive. */
  get #earlier() {
    if (!this.#shown) return undefined;
    const { beat, time, schedule: planned, earlier } = this.#shown;
    return time < planned.arrival && !beat.board && !planned.gridAt ? earlier : undefined;
  }

  get #isBesidePane() {
    return Boolean(this.element.closest(".has-pane:not(.pane-below, .has-code)"));
  }

  /** The Diagram tab can leave only a column. It has the counts and the logs itself, so the ring comes first. */
  get #isColumn() {
    const { width, height } = this.#size;
    return (
      this.#isBesidePane &&
      isStacked(width, height) &&
      Boolean(this.element.closest(".le-stage:has(.diagram)"))
    );
  }

  draw() {
    if (!this.#shown || !this.#size.width || !this.#size.height) return;
    const { beat, time, schedule: planned } = this.#shown;
    const { after, board } = beat;
    if (board) return this.#drawBoard(board, beat, time);
    useForms(beat.forms);
    if (planned.gridAt) return this.#drawLogs((this.showsVerdicts && beat.verdicts) || planned.gridAt(time));
    const hop = planned.hops.findLast(({ times }) => times.begins <= time) ?? planned.hops[0];
    const everyState = planned.hops.flatMap(({ frames }) => [
      ...frames.ready.members,
      ...frames.after.members,
    ]);
    const ids = [...new Set([...after.members, ...everyState].map((member) => member.id))];
    const { width, height } = this.#clusterSize(ids.length);
    this.logsWidth = Math.max(this.logsWidth, wholeWidth(after));
    this.element.classList.toggle("long-logs", this.logsWidth > LONG_LOGS);
    // Once the ring has made room for the stores, it does not move again on the way back.
    this.#storesWidth = Math.max(this.#storesWidth, storesWidthOf(after));
    let { layers } = this;
    // Below the logs, a meter of copies needs the same room as one of votes, which a lecture may withhold.
    if (after.meters.length && layers.includes("logs")) layers = [...layers, "votes"];
    const isColumn = this.#isColumn;
    if (isColumn) {
      const omitted = ids.length > 3 || height < COLUMN_WITH_LOGS ? ["votes", "logs"] : ["votes"];
      layers = layers.filter((layer) => !omitted.includes(layer));
    }
    const key = JSON.stringify([width, height, ids, layers, this.logsWidth, this.#storesWidth]);
    if (this.#laidOut?.key !== key) {
      this.#laidOut = {
        key,
        layout: layOut(width, height, ids, layers, this.logsWidth, this.#steadyWidth, this.#storesWidth),
      };
    }
    const { layout } = this.#laidOut;
    this.element.style.setProperty("--cluster-width", `${(100 * layout.cluster.width) / width}%`);
    // The replies that a meter waits for are in none of the hops' frames.
    const { pending } = after;
    const sent = { ready: { ...hop.frames.ready, pending }, after: { ...hop.frames.after, pending } };
    /** @type {Moment} */
    const moment = {
      beat: { ...beat, ...hop.frames, ...(time >= planned.settled && sent) },
      schedule: hop.times,
      time,
      layout,
      button: this.#button,
    };
    // What the earlier caption reports stays with it: a majority, or a response to the client.
    // Beside "has 2 of 3 votes", the no-op's "needs 1 more" would seem to count votes.
    const earlier = this.#earlier;
    // In the user's own run, the next beat is often about another request.
    const keepsTally =
      earlier?.after.follows_requests || earlier?.after.meters.some(({ reached }) => reached);
    const tallied = earlier && keepsTally ? atEndOf(moment, earlier) : moment;
    const keptClient = earlier && layout.showsClient(earlier.after) ? client(atEndOf(moment, earlier)) : [];
    // The meter that elects a leader has the panel to itself from the start, so that it does not jump.
    const elects = after.meters.length > 0 && after.members.some(({ role }) => role === "leader");
    const isPanelFree = this.#steadyWidth && !layout.hasLogs && !(elects && hop.frames.after.meters.length);
    const coversLogs = this.#shown.isRace && !hasRoomForTimers(layout);
    const timersTop = coversLogs ? layout.logs.top : layout.meters.top;
    // Beside a request, the bars would seem to show what it waits for.
    const isAboutRequest =
      after.follows_requests && layout.showsClient(tallied.beat.after) && !this.#shown.isRace;
    // Without a leader, the timers decide what happens next, so a projector gives them any free room.
    const isLeaderless = after.members.every(({ up, role }) => !up || role !== "leader");
    const awaitsTimeout = isLeaderless && after.members.some(({ timer }) => timer != null);
    const wantsTimers = this.showsTimers || (this.#steadyWidth && awaitsTimeout);
    const timers =
      (wantsTimers && !isAboutRequest && layout.hasPanel && (!isColumn || coversLogs)) || isPanelFree
        ? timerRace(tallied, timersTop)
        : [];
    const counts = layout.hasPanel && !isColumn ? meters(belowTimers(tallied, timers), this.isPlayed) : [];
    const hasClientTraffic = planned.flights.some(
      ({ message, moves }) =>
        [message.sender, message.receiver].includes(CLIENT) && moves.some(({ until }) => time < until),
    );
    const showsClient = layout.showsClient(after) || (hasClientTraffic && this.layers.includes("client"));
    const keepsClient = earlier?.after.follows_requests && !hasClientTraffic && !sentRequest(beat);
    const { indexes, lagging_member } = earlier ?? beat;
    const indexed = this.#selectedMember || lagging_member || 0;
    const tokens = messages({ ...moment, beat }, planned);
    /** An arrived message lies on top of its receiver. @param {Shape} token */
    const hasArrived = ({ attributes }) => after.arrived?.some(({ id }) => id === attributes.key);
    const parts = [
      sides(moment),
      layout.hasLogs && !coversLogs ? logsPanel(moment, indexed, indexes?.[indexed]) : [],
      links(moment),
      showsClient && !keepsClient ? client(moment) : keptClient,
      notes(moment),
      tokens.filter((token) => !hasArrived(token)),
      members(moment),
      tokens.filter(hasArrived),
      layout.showsClient(after) ? requestArrow(moment) : [],
      layout.hasLogs && !coversLogs ? logs(moment, columnsOf(beat, layout.logs)) : [],
      coversLogs ? [] : stores(moment),
      this.layers.includes("values") ? values(moment) : [],
      timers.length && !frameOf(tallied).meters.length ? [] : counts,
      timers,
    ];
    // A projector keeps room beside the ring. While nothing is there, the ring takes the middle.
    const isAlone = isPanelFree && !beat.caption && !counts.length;
    const attributes = {
      viewBox: `0 0 ${width} ${height}`,
      role: "group",
      "aria-label": "The cluster",
      style: `translate: ${isAlone ? 50 - (50 * layout.cluster.width) / width : 0}%`,
    };
    const groups = parts.map((shapes) => shape("g", {}, shapes));
    patch(this.#canvas, [shape("svg", attributes, groups)]);
    this.#targets.update();
    this.highlight();
  }

  /** @type {Moment["button"]} */
  #button = (target, label) =>
    this.isInteractive || this.choices.includes(target)
      ? clickable(target, label)
      : { role: "img", "aria-label": label };

  /** @param {LogGrid} grid */
  #drawLogs(grid) {
    this.element.style.removeProperty("--cluster-width");
    const size = this.#steadyWidth ? projectedSize(grid, this.#size) : this.#size;
    patch(this.#canvas, [logGrid(grid, size, this.#button)]);
    this.#targets.update();
    this.highlight();
  }

  /** A low window, or a prompt on a phone, can leave too little height, and the cluster is then scaled down.
   * @param {number} members */
  #clusterSize(members) {
    const { width, height } = this.#size;
    const extraMembers = Math.max(0, members - 3);
    let scale = Math.max(1, (WIDE_HEIGHT + extraMembers * WIDE_HEIGHT_PER_MEMBER) / height);
    const hasPanel = this.layers.includes("logs") || this.layers.includes("votes");
    if (this.#isColumn) {
      scale = Math.max(scale, (COLUMN_WIDTH + extraMembers * COLUMN_WIDTH_PER_MEMBER) / width);
      return { width: width * scale, height: height * scale };
    }
    if (this.#isBesidePane) {
      const wide = Math.max(scale, WIDTH_BESIDE_PANE / width);
      return { width: width * wide, height: Math.min(height, 0.79 * width) * wide }; // too low to be stacked
    }
    if (hasPanel && !isStacked(width, height)) scale = Math.max(scale, WIDTH_WITH_PANEL / width);
    if (this.element.closest(".has-prompt")) {
      const needed = NARROW_HEIGHT + extraMembers * HEIGHT_PER_MEMBER;
      scale = Math.max(scale, Math.min(needed / height, NARROW / width));
    }
    return { width: width * scale, height: height * scale };
  }

  /** Mark the caption's subjects, the elements that recede, and those that the reader points at.
   * If a beat names no subjects, its own messages stand out among the messages. */
  highlight(pointed = this.#pointed) {
    this.#pointed = pointed;
    const current = this.#shown?.beat;
    const isUncaptioned = this.#earlier && this.#steadyWidth && !this.isPlayed; // a projector has hidden it
    // A new request stands out at once, because the user has just sent it.
    const beat = current && sentRequest(current) ? current : (this.#earlier ?? current);
    const named = this.selectedTile ? [this.selectedTile] : isUncaptioned ? [] : (beat?.subjects ?? []);
    const subjects = named.length || isUncaptioned ? named : (beat?.own_elements ?? []);
    for (const element of this.#canvas.querySelectorAll("[data-element]")) {
      const id = element.getAttribute("data-element") ?? "";
      const isPointed = element.toggleAttribute("data-pointed", pointed.includes(id));
      const isSubject = element.toggleAttribute("data-subject", subjects.includes(id));
      const isLoud = isSubject || isPointed || !element.matches(RECEDES) || element.matches(STEADY);
      const rivals = element.matches(".message") ? subjects : named;
      element.toggleAttribute("data-receded", rivals.length > 0 && !isLoud);
    }
  }

  /** @type {(board: Board, beat: Beat, time: number) => void} */
  #drawBoard(board, beat, time) {
    const projection = this.#steadyWidth && board.maps ? projectMap(board.maps, this.#size) : this.#project();
    const zoom = projection ? 1 : this.#fit();
    const [before, after] = [beat.board_before ?? board, board].map(
      (shown) => projection?.layOut(shown) ?? this.#layOut(shown, zoom),
    );
    const times = boardSchedule(beat);
    // A board that cannot fit is shrunk, because nothing may be cut off.
    const shown = time < times.stored ? [before, after] : [after];
    const width = Math.max(this.#size.width / zoom, ...shown.map((layout) => layout.width));
    const height = Math.max(this.#size.height / zoom, ...shown.map((layout) => layout.height));
    const described = time < times.effect ? (beat.board_before ?? board) : board;
    // Elsewhere, a click selects a box, and the Pictures menu leads to the ring.
    const hasButtons = this.isInteractive && Boolean(this.element.closest(".clickable"));
    /** @param {number} id */
    const button = (id) => {
      const member = beat.after.members.find((one) => one.id === id);
      return hasButtons && member ? clickable(`member ${id}`, member.name) : {};
    };
    const attributes = {
      key: "board",
      class: "board",
      viewBox: `0 0 ${width} ${height}`,
      preserveAspectRatio: "xMidYMin",
      role: hasButtons ? "group" : "img",
      "aria-label": described.description || `A chart by ${described.axis}`,
      ...projection?.frame(shown, this.#size),
    };
    patch(this.#canvas, [shape("svg", attributes, boardShapes(before, after, times, time, button))]);
    this.#targets.update();
    this.highlight();
  }

  /** On a projector, the scale and the position that the boards of the scene share. */
  #project() {
    if (!this.#steadyWidth || this.#sceneBoards.every(({ board }) => board.maps)) return undefined;
    const screen = { width: this.#steadyWidth / STEADY_SHARE, height: this.#size.height };
    const key = JSON.stringify([this.title, screen]);
    if (this.#projected?.key !== key)
      this.#projected = { key, projection: project(this.#sceneBoards, screen) };
    return this.#projected.projection;
  }

  /** Choose the zoom for the boards, and report the height that they need. Within a run, the zoom never
   * grows and the height never shrinks, so the picture stays steady. */
  #fit() {
    const { boards } = this;
    const { width, height } = this.#size;
    const key = `${width} ${this.title}`;
    const old = this.#fitted?.key === key ? this.#fitted : undefined;
    if (old?.boards === boards && old.height === height) return old.zoom;
    if (this.#isBesidePane) {
      // A notice soon returns the height that it takes, but a pane that has moved would stay below.
      const notice = this.element.closest(".le-stage")?.querySelector(".banner:not(.violation)");
      const usualHeight = height + ((notice?.clientHeight ?? 0) * width) / this.element.clientWidth;
      /** @type {(board: Board, zoom: number) => boolean} */
      const fits = (board, zoom) => {
        const layout = this.#layOut(board, zoom);
        return (
          layout.leastHeight <= usualHeight / zoom &&
          layout.width <= width / zoom + 1 &&
          !breaksWord(layout, board)
        );
      };
      const least = (SMALLEST_SCALE * width) / this.element.clientWidth;
      const smaller = PANE_ZOOMS.filter((zoom) => zoom >= least && zoom <= (old?.zoom ?? zoom));
      const fitting = smaller.find((tried) => boards.every((board) => fits(board, tried)));
      if (!fitting) requestAnimationFrame(this.onCramped);
      const zoom = fitting ?? 1;
      this.#fitted = { key, height, boards, zoom, needed: 0 };
      return zoom;
    }
    // On a projector, an enlarged board would have to shrink for each question.
    const zooms = BOARD_ZOOMS.filter(
      (zoom) => !this.#steadyWidth && width / zoom >= MIN_ZOOMED_WIDTH && zoom <= (old?.zoom ?? zoom),
    );
    const roomy = zooms.find((tried) => boards.every((board) => this.#layOut(board, tried).isRoomy));
    const zoom = roomy ?? this.#zoomForWholeWords(Math.min(1, old?.zoom ?? 1));
    const heights = boards.map((board) => this.#layOut(board, zoom).leastHeight * Math.min(1, zoom));
    const needed = Math.max(old?.needed ?? 0, ...heights);
    // In the next frame, because this changes the size that is being observed.
    requestAnimationFrame(() => this.onHeight(Math.ceil(needed)));
    this.#fitted = { key, height, boards, zoom, needed };
    return zoom;
  }

  /** @param {number} largest */
  #zoomForWholeWords(largest) {
    if (this.#size.width >= NARROW) return largest;
    /** @param {number} zoom */
    const keepsWords = (zoom) => !this.boards.some((board) => breaksWord(this.#layOut(board, zoom), board));
    return PHONE_ZOOMS.find((zoom) => zoom <= largest && keepsWords(zoom)) ?? largest;
  }

  /** @type {(board: Board, zoom: number) => BoardLayout} */
  #layOut(board, zoom) {
    const [width, height] = [this.#size.width / zoom, this.#size.height / zoom];
    const [key, known] = [`${width} ${height}`, this.#boardLayouts.get(board)];
    const layout = known?.key === key ? known.layout : layOutBoard(board, width, height);
    this.#boardLayouts.set(board, { key, layout });
    return layout;
  }

  close() {
    cancelAnimationFrame(this.#request);
    this.#observer.disconnect();
  }
}

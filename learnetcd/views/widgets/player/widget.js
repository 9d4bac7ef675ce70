// The widget: a stage that is connected to Python.
// It is an anywidget module. The book runs it too, with a model of its own.

import { connect } from "./kernel.js";
import { keepCharacters } from "./keys.js";
import { OnCall } from "./on_call.js";
import { contrast } from "./popups.js";
import { html } from "./shapes.js";
import { Stage } from "./stage.js";
import { followTheme } from "./theme.js";

const PATIENCE_MS = 3000;
/** To act after going back, the tiny edition replays its run. */
const TINY_PATIENCE_MS = 8000;
/** The intervals at which Python is asked to load more of a recording, and to poll real members. */
const LOADING_MS = 200;
const POLLING_MS = 1000;
const SILENT = "Python is not responding. It may be busy; if the kernel was restarted, run this cell again.";

/** Called once for each cluster, however many views of it there are. @param {{model: Model}} context */
function initialize({ model }) {
  void connect(model);
  /** @type {(flag: string, intervalMs: number) => number} */
  const pulseWhile = (flag, intervalMs) =>
    setInterval(
      () => model.get("shown")[flag] && !document.hidden && model.send({ pulse: true }),
      intervalMs,
    );
  const timers = [pulseWhile("is_loading", LOADING_MS), pulseWhile("live", POLLING_MS)];
  return () => timers.forEach(clearInterval);
}

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  const patienceMs = model.get("shown").stage?.is_tiny ? TINY_PATIENCE_MS : PATIENCE_MS;
  /** The id of the last command, until Python has responded to it. Earlier responses are out of date. */
  let awaited = "";
  let alarm = 0;
  const reportSilence = () => (onCall ?? stage).notify(model.busyNotice ?? SILENT);
  /** It replaces the stage if the run is an incident. @type {OnCall | undefined} */
  let onCall;
  /** The time of a paused race, as far as Python knows. It forgets that with each command. @type {number | null} */
  let pausedMs = null;
  /** Let a cell act at the time shown. */
  const reportPause = () => {
    const shownMs = stage.race && !stage.isPlaying ? stage.race.nowMs : null;
    if (shownMs === pausedMs || awaited || !model.get("shown").has_cells) return;
    pausedMs = shownMs;
    model.send({ paused_ms: shownMs });
  };
  /** @param {object} message */
  const send = (message) => {
    pausedMs = null;
    if (!model.get("shown").stage?.interactive) return model.send({ ...message, id: "" });
    if (!awaited) alarm = setTimeout(reportSilence, patienceMs);
    awaited = Math.random().toString(36).slice(2);
    model.send({ ...message, id: awaited });
  };

  const { following, printed } = el.dataset;
  const stage = new Stage({
    send: (command) => send({ stage: command }),
    onPace: () => queueMicrotask(reportPause), // a click pauses Play only for an instant
    shareLink: model.shareLink,
    following,
    printed,
    hostStartsOver: "startsOver" in el.dataset,
  });
  const difference = model.get("shown").stage?.contrast ?? JSON.parse(el.dataset.contrast ?? "null");
  if (difference) stage.element.append(contrast(difference));
  keepCharacters(el, (key) => (onCall ?? stage).notify(`The key ${key} is not available here.`));
  /** A reader who goes to a cell may run it, and Python knows the time only of a paused race. @param {Event} event */
  const pauseForCell = (event) => {
    if (stage.isPlaying && model.get("shown").has_cells && !event.composedPath().includes(el)) stage.pause();
  };
  document.addEventListener("focusin", pauseForCell);
  const stopFollowingTheme = followTheme(el);
  /** What the hooks have printed during the last click. */
  const output = html("pre", { className: "le-printed" });
  el.append(stage.element, output);

  let responded = "";
  const show = () => {
    const { stage: script, responds_to: id = "" } = model.get("shown");
    const isResponse = id !== responded;
    responded = id;
    clearTimeout(alarm);
    if (awaited && (isResponse || model.get("shown").live) && id !== awaited) {
      alarm = setTimeout(reportSilence, patienceMs);
      return;
    }
    awaited = "";
    output.replaceChildren(model.get("shown").printed ?? "");
    if (script?.incident) {
      const { scenes } = el.dataset;
      onCall ??= new OnCall({ send: (command) => send({ stage: command }), scenes });
      if (!onCall.element.isConnected) stage.element.replaceWith(onCall.element);
      onCall.show(script, script.incident);
    } else if (script) stage.show(isResponse ? script : { ...script, picker: undefined });
    else stage.notify(model.get("shown").said);
  };
  model.on("change:shown", show);
  show();
  const poster = model.get("shown").stage?.poster;
  if (poster && !("atStart" in el.dataset)) stage.showPoster(poster);
  return () => {
    model.off("change:shown", show);
    clearTimeout(alarm);
    stopFollowingTheme();
    document.removeEventListener("focusin", pauseForCell);
    stage.close();
    onCall?.close();
  };
}

export default { initialize, render };

// The widget: the stage, and the detailed view "Inspect" (`../cluster.js`) on the same run.
// It is an anywidget module. The book runs it too, with a model of its own.

import inspector from "../cluster.js";
import { followInspect } from "./code.js";
import { connect } from "./kernel.js";
import { consume, isShortcut } from "./keys.js";
import { OnCall } from "./on_call.js";
import { contrast } from "./popups.js";
import { button, html } from "./shapes.js";
import { Stage } from "./stage.js";
import { followTheme } from "./theme.js";

const PATIENCE_MS = 3000;
const SILENT = "Python is not responding. It may be busy; if the kernel was restarted, run this cell again.";

/** @param {{model: Model}} context */
function initialize({ model }) {
  void connect(model);
  return inspector.initialize({ model });
}

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  /** The id of the last command, until Python has responded to it. Earlier responses are out of date. */
  let awaited = "";
  let alarm = 0;
  const reportSilence = () => (onCall ?? stage).notify(model.busyNotice ?? SILENT);
  /** It replaces the stage if the run is an incident. @type {OnCall | undefined} */
  let onCall;
  /** @param {object} message */
  const send = (message) => {
    if (!model.get("shown").stage?.interactive) return model.send({ ...message, id: "" });
    if (!awaited) alarm = setTimeout(reportSilence, PATIENCE_MS);
    awaited = Math.random().toString(36).slice(2);
    model.send({ ...message, id: awaited });
  };

  /** @type {(() => void) | undefined} */
  let closeInspector;
  const details = html("div", { className: "le-inspect", hidden: true });
  /** @param {boolean} isInspecting */
  const turn = (isInspecting) => {
    if (document.fullscreenElement) void document.exitFullscreen();
    [stage.element.hidden, details.hidden] = [isInspecting, !isInspecting];
    if (!isInspecting) send({ stage: { do: "show" } });
    else if (!closeInspector) {
      closeInspector = inspector.render({ model, el: details });
      const fold = details.querySelector("details.pane-source");
      if (fold instanceof HTMLDetailsElement) followInspect(fold, model);
    }
    const shown = isInspecting ? details.lastElementChild : stage.element;
    /** @type {HTMLElement} */ (shown).focus({ preventScroll: true });
  };
  const { following, printed } = el.dataset;
  const stage = new Stage({
    send: (command) => send({ stage: command }),
    inspect: () => turn(true),
    following,
    printed,
    hostStartsOver: "startsOver" in el.dataset,
  });
  const difference = model.get("shown").stage?.contrast ?? JSON.parse(el.dataset.contrast ?? "null");
  if (difference) stage.element.append(contrast(difference));
  details.append(button("‹ Back to the picture", () => turn(false)));
  const stopFollowingTheme = followTheme(el);
  el.append(stage.element, details);

  // The other keys of the terminal work here too. One that needs a prompt or a list opens Inspect.
  stage.element.addEventListener("keydown", (event) => {
    const { key } = event;
    const target = /** @type {Element} */ (event.target);
    if (event.defaultPrevented || isShortcut(event) || target.matches("input")) return;
    if (key.length > 1 || key === " " || !model.get("shown").keys.includes(key)) return;
    consume(event);
    if (!target.matches(".popup button")) send({ key });
  });

  let responded = "";
  const show = () => {
    const { stage: script, responds_to: id = "", prompts } = model.get("shown");
    const isResponse = id !== responded;
    responded = id;
    clearTimeout(alarm);
    if (awaited && isResponse && id !== awaited) {
      alarm = setTimeout(reportSilence, PATIENCE_MS);
      return;
    }
    if (awaited && id === awaited && prompts) turn(true);
    awaited = "";
    if (script?.incident) {
      const { scenes } = el.dataset;
      onCall ??= new OnCall({ send: (command) => send({ stage: command }), scenes });
      if (!onCall.element.isConnected) stage.element.replaceWith(onCall.element);
      onCall.show(script, script.incident);
    } else if (script) stage.show(isResponse ? script : { ...script, answer: null });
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
    stage.close();
    onCall?.close();
    closeInspector?.();
  };
}

export default { initialize, render };

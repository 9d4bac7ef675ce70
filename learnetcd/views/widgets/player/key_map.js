// The key map: what each key does on the stage. The keys that a script lists go to Python.

import { consume, isShortcut, suppressShortcuts } from "./keys.js";

/** What keys can do, besides calling the stage's public methods.
 * @typedef {object} KeyActions
 * @property {() => void} step
 * @property {(action: () => void) => void} press Stop playing and close what is open, then act.
 * @property {(command: Command) => void} request
 * @property {(option: number) => void} predict
 * @property {(thing: Element) => void} select
 * @property {(factor: number) => void} changeSpeed
 * @property {() => void} openPrompt
 * @property {() => void} closePane
 * @property {() => void} openNextTab */

/** @param {import("./stage.js").Stage} stage @param {import("./popups.js").Popup} popup
 * @param {import("./pane.js").Pane} pane @param {KeyActions} actions */
export function bindKeys(stage, popup, pane, actions) {
  stage.element.addEventListener("keydown", onKey);
  suppressShortcuts(stage.element, (event) => !isShortcut(event) && Boolean(actionOf(event.key)));

  /** @param {KeyboardEvent} event */
  function onKey(event) {
    const target = /** @type {Element} */ (event.target);
    const { key } = event;
    if (isShortcut(event)) return;
    if (target.matches(".write input") && key !== "Escape") return event.stopPropagation();
    const isPress = key === " " || key === "Enter";
    if (isPress && target.matches("button, a")) return event.stopPropagation(); // the browser clicks it
    const action = actionOf(key);
    if (isPress && target.matches("[data-target]")) actions.select(target);
    else if (action) action();
    else return;
    consume(event);
  }

  /** What a key does now, if anything. @type {(key: string) => (() => void) | undefined} */
  function actionOf(key) {
    const { script } = stage;
    if (!script) return;
    const option = [..."ABCDEFGH"].indexOf(key.toUpperCase());
    if (script.question?.options[option] && !script.question.verdict) return () => actions.predict(option);
    if (script.keys?.includes(key) || script.picker_keys?.includes(key))
      return () => actions.request({ do: "key", words: key });
    if (["ArrowRight", "PageDown", ".", "n"].includes(key)) return () => actions.step();
    if (["ArrowLeft", "PageUp", ","].includes(key)) return () => actions.press(() => stage.back());
    if (key === " ") return () => stage.toggle();
    if (key === "Home") return () => actions.press(() => stage.seek(0));
    if (key === "End") return () => actions.press(() => stage.seek(script.stops.length - 1));
    if (["+", "=", "-"].includes(key)) return () => actions.changeSpeed(key === "-" ? 0.5 : 2);
    if (key === "$" && script.prompt) return () => actions.openPrompt();
    if (key === "Escape" && popup.isOpen) return () => popup.close();
    if (script.is_guided || script.choices || stage.element.matches(".bare")) return; // its pane stays as it is
    if (key === "Escape" && script.selected) return () => actions.request({ do: "select" });
    if (key === "Escape" && pane.name) return () => actions.closePane();
    if (key === "?") return () => actions.openNextTab();
    if (key === "*" && (script.interactive ? !script.is_tiny : script.code))
      return () => pane.switchEdition();
  }
}

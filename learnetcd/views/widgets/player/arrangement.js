// The arrangement of the stage: the classes by which `stage.css` lays it out, and the place of the pane.

import { containsFocus } from "./focus.js";
import { NARROW } from "./layout.js";

/** Below this width, the buttons make room for the scrubber and the caption. */
const COMPACT = 860;
/** Below this width, a pane beside the picture would make the picture's text smaller than 12 px. */
const SIDE_BY_SIDE = 876;
/** The room that the code of a request's box needs: the stage's width, or else a height below it. */
const CODE_BESIDE_BOXES = 920;
const CODE_HEIGHT = 320;

/** A film is a recording that shows its code. @param {Script} script */
export const isFilm = (script) => !script.interactive && script.beats.some(({ code }) => code);

/** Whether the boxes of a request open in the pane. A projector has no pane.
 * @type {(script: Script, beat: Beat) => boolean} */
export const hasStages = (script, beat) => script.pane !== undefined && Boolean(beat.board?.request);

export class Arrangement {
  #stage;
  #scene;
  #pane;
  #onResize;
  /** A width at which a board did not fit beside the pane. */
  #crampedWidth = 0;
  #hasOfferedCode = false;
  #observer = new ResizeObserver(([{ contentRect }]) =>
    // In the next frame, because this changes the size that is being observed.
    requestAnimationFrame(() => contentRect.width && this.#arrange(contentRect.width)),
  );

  /** @param {HTMLElement} stage @param {HTMLElement} scene The part of the stage that holds the picture.
   * @param {import("./pane.js").Pane} pane @param {() => void} onResize */
  constructor(stage, scene, pane, onResize) {
    this.#stage = stage;
    this.#scene = scene;
    this.#pane = pane;
    this.#onResize = onResize;
    scene.append(pane.element);
    this.#observer.observe(stage);
  }

  /** Set the classes that say what the pane is for. @param {Script} script @param {Beat} beat */
  markPane(script, beat) {
    this.#stage.classList.toggle("has-stages", hasStages(script, beat));
    const offersCode = Boolean(script.is_tiny) && script.pane !== undefined; // a lecture has no pane
    this.#stage.classList.toggle("has-code", isFilm(script) || offersCode);
  }

  /** Set the classes that say what the stage shows. @param {Script} script @param {Beat} beat */
  markContent(script, beat) {
    this.#stage.style.setProperty("--members", String(beat.after.members.length));
    this.#stage.classList.toggle("asks", script.question?.verdict === "" || Boolean(script.choices));
    this.#stage.classList.toggle("answers", Boolean(script.question));
    this.#stage.classList.toggle("guided", Boolean(script.is_guided));
    this.#stage.classList.toggle("has-board", Boolean(beat.board));
    this.#stage.classList.toggle("has-logs", Boolean(beat.after.log_grid));
  }

  /** Whether to open Code by itself: once, at a request's first box, if there is room for it.
   * @param {Script} script */
  offersCode(script) {
    if (this.#hasOfferedCode || !script.walks_boxes || !script.has_lit_box) return false;
    this.#hasOfferedCode = true;
    const { clientWidth, clientHeight } = this.#stage;
    const fitsBelow = clientWidth >= NARROW && innerHeight >= clientHeight + CODE_HEIGHT;
    return !script.pane && (fitsBelow || clientWidth >= CODE_BESIDE_BOXES);
  }

  /** A new picture may fit beside the pane, even if the last one did not. */
  reset() {
    this.#crampedWidth = 0;
    this.#placePane();
  }

  /** Move the pane below a board that does not fit beside it. */
  makeRoom() {
    this.#crampedWidth = this.#stage.clientWidth;
    this.#placePane();
    if (containsFocus(this.#stage)) this.revealPane();
  }

  revealPane() {
    this.#placePane(); // a page may widen a stage whose pane is open
    if (this.#stage.matches(".pane-below")) this.#pane.element.scrollIntoView({ block: "nearest" });
  }

  toggleFullScreen() {
    if (document.fullscreenElement) document.exitFullscreen();
    else this.#stage.requestFullscreen();
  }

  close() {
    this.#observer.disconnect();
  }

  /** @param {number} width */
  #arrange(width) {
    const isNarrow = width < NARROW && !this.#stage.matches(".steady"); // a projector scales down instead
    this.#stage.classList.toggle("compact", width < COMPACT);
    this.#stage.classList.toggle("narrow", isNarrow);
    this.#onResize();
    this.#placePane();
  }

  /** The pane goes below the controls if there is no room beside the picture. A film's picture is narrow. */
  #placePane() {
    const width = this.#stage.clientWidth;
    if (!width) return;
    const least = this.#stage.matches(".has-code") ? NARROW : SIDE_BY_SIDE;
    const isBelow = this.#stage.classList.toggle("pane-below", width < least || width <= this.#crampedWidth);
    const parent = isBelow ? this.#stage : this.#scene;
    if (this.#pane.element.parentElement === parent) return;
    const hadFocus = containsFocus(this.#pane.element);
    parent.append(this.#pane.element);
    if (hadFocus) this.#pane.focus();
  }
}

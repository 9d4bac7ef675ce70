// Switching between the pictures of a run. Without Python, the script carries the other picture.

import { pictureMenu } from "./badge.js";
import { button } from "./shapes.js";

export class PictureSwitch {
  #stage;
  #popup;
  #send;
  /** The step at which the user switched pictures without Python, until they move on. @type {number | undefined} */
  #switchedAt;

  /** @param {{script?: Script, number: number, show: (script: Script) => void}} stage
   * @param {import("./popups.js").Popup} popup @param {(command: Command) => void} [send] */
  constructor(stage, popup, send) {
    this.#stage = stage;
    this.#popup = popup;
    this.#send = send;
  }

  /** The user has moved on, so switching back no longer returns to the same step. */
  forgetStep() {
    this.#switchedAt = undefined;
  }

  /** @param {Element} beside @param {() => void} openDiagram */
  openMenu(beside, openDiagram) {
    if (!this.#stage.script) return;
    const items = pictureMenu(this.#stage.script, (picture) => this.#switchPicture(picture));
    const showDiagram = () => {
      this.#popup.close();
      openDiagram();
    };
    if (this.#stage.script.interactive) items.push(button("Diagram", showDiagram));
    this.#popup.open("Pictures", items, beside);
  }

  /** Show the same run and step in another picture. @param {string} picture */
  #switchPicture(picture) {
    const { script } = this.#stage;
    this.#popup.close();
    if (!script || picture === script.picture) return;
    if (this.#send) return this.#send({ do: "show", picture });
    const { other } = script;
    if (!other) return;
    const step = this.#switchedAt ?? script.stops[this.#stage.number].step;
    const number = other.stops.findIndex((stop) => stop.step >= step);
    this.#switchedAt = step;
    this.#stage.show({ ...other, number: number < 0 ? other.stops.length - 1 : number, other: script });
  }
}

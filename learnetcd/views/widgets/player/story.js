// The story on the site's start page (`start_page.py`): each click plays one act on the picture.
// All acts are in the page from the start, and classes reveal the sentences that have played.

import { Caption } from "./caption.js";
import { Picture, prefersStillness } from "./picture.js";

const PAUSE_MS = 600;

/** @type {(selector: string, parent?: ParentNode) => HTMLElement} */
const find = (selector, parent = document) => /** @type {HTMLElement} */ (parent.querySelector(selector));

/** @param {Beat[][]} acts The opening, and then the beats of each click. */
export function tell(acts) {
  const [story, next, back] = ["#story", "#next", "#back"].map((selector) => find(selector));
  const sections = /** @type {HTMLElement[]} */ ([...story.querySelectorAll(".act")]);
  const picture = Object.assign(new Picture(() => {}), { layers: ["client", "values"] });
  const captions = acts.map((beats, act) =>
    beats.map((beat) => {
      const caption = new Caption();
      caption.show(beat);
      caption.element.role = null; // an act is announced as a whole
      find(".text", sections[act]).append(" ", caption.element);
      return caption;
    }),
  );
  let [current, pause] = [0, 0];

  /** Play an act's beats from `first` on, or else show its end. @type {(act: number, first?: number) => void} */
  function show(act, first = acts[act].length) {
    const [beats, section] = [acts[act], sections[act]];
    const rests = first === beats.length || prefersStillness();
    const isTold = rests || act === 0; // the opening can be read, and left, while it plays
    clearTimeout(pause);
    current = act;
    story.dataset.act = String(act);
    story.classList.toggle("playing", !isTold);
    for (const one of sections) one.ariaHidden = String(one !== section);
    for (const [number, { element }] of captions[act].entries())
      element.classList.toggle("pending", !isTold && number > first);
    next.textContent = isTold ? (section.dataset.button ?? "") : "Skip ahead";
    find("#spoken").textContent = isTold && act > 0 ? section.textContent : "";
    const onEnd = () => {
      pause = setTimeout(show, first + 1 < beats.length ? PAUSE_MS : 0, act, first + 1);
    };
    if (rests)
      picture.show({ ...beats[beats.length - 1], subjects: beats.flatMap((one) => one.subjects ?? []) });
    else picture.play(beats[first], { onEnd });
  }

  /** @param {Event} event */
  const point = ({ target }) =>
    picture.highlight(captions[current].flatMap((one) => one.pointAt(/** @type {Element} */ (target))));
  for (const type of ["pointerover", "focusin"]) document.addEventListener(type, point);
  next.onclick = () => {
    const { address } = sections[current].dataset;
    if (story.matches(".playing")) show(current);
    else if (address) location.assign(address);
    else show(current + 1, 0);
  };
  find("#again").onclick = () => {
    show(0, 0);
    next.focus();
  };
  back.onclick = () => {
    show(current - 1);
    if (current === 0) next.focus(); // this button has disappeared
  };
  find(".scene").append(picture.element);
  show(0, 0);
}

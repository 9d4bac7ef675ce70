// Paging through the slides with a clicker. Each slide fills the window, so the scroll position says which
// one is shown. The address follows it, as in `index.html#12`.

/** After the first slide, the buttons disappear once the mouse has rested for this long. */
const LINGER_MS = 2000;

const slides = [...document.images];
const root = document.documentElement;
const controls = /** @type {HTMLElement} */ (document.querySelector("nav"));
/** @param {string} id */
const find = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

let current = 0;
let lingerTimer = 0;

/** @param {number} index */
function show(index) {
  mark(Math.max(0, Math.min(index, slides.length - 1)));
  slides[current].scrollIntoView();
}

/** @param {number} index */
function mark(index) {
  current = index;
  find("place").textContent = `${index + 1} / ${slides.length}`;
  controls.classList.toggle("idle", index > 0 && !lingerTimer);
  if (location.hash !== `#${index + 1}`) history.replaceState(null, "", `#${index + 1}`);
}

const next = () => show(current + 1);
const back = () => show(current - 1);
const showAddressed = () => show((Number.parseInt(location.hash.slice(1), 10) || 1) - 1);
const toggleBlank = () => root.classList.toggle("blank");
const toggleFullScreen = () =>
  document.fullscreenElement ? document.exitFullscreen() : root.requestFullscreen();

/** @type {Record<string, () => unknown>} */
const KEYS = {
  ArrowRight: next,
  ArrowDown: next,
  PageDown: next,
  " ": next,
  ArrowLeft: back,
  ArrowUp: back,
  PageUp: back,
  Home: () => show(0),
  End: () => show(slides.length),
  b: toggleBlank,
  ".": toggleBlank, // what most clickers send for a blank screen
  f: toggleFullScreen,
};

addEventListener("keydown", (event) => {
  const { key, target, altKey, ctrlKey, metaKey } = event;
  const pressesButton = key === " " && target instanceof HTMLButtonElement;
  if (altKey || ctrlKey || metaKey || pressesButton || !Object.hasOwn(KEYS, key)) return;
  event.preventDefault();
  if (root.matches(".blank")) toggleBlank();
  else KEYS[key]();
});
addEventListener("scroll", () => {
  const index = Math.round(scrollY / slides[0].clientHeight);
  if (index !== current && index in slides) mark(index);
});
addEventListener("resize", () => show(current));
addEventListener("hashchange", showAddressed);
for (const type of ["pointermove", "pointerdown"])
  addEventListener(type, () => {
    clearTimeout(lingerTimer);
    lingerTimer = setTimeout(() => {
      lingerTimer = 0;
      mark(current);
    }, LINGER_MS);
    mark(current);
  });

// A clicked button must not keep the focus, or the space bar would press it again.
controls.onmousedown = (event) => event.preventDefault();
find("back").onclick = back;
find("next").onclick = next;
find("full").onclick = toggleFullScreen;
find("print").onclick = () => print();
for (const slide of slides) slide.onclick = next;
controls.hidden = false;
history.scrollRestoration = "manual";
showAddressed();

export {};

// After Shift+Enter, keep the cell's output in view (`../output_scroller.py`).
//
// JupyterLab scrolls to the next cell at once, so the output that arrives later is pushed out of the window.
// The page moves only between that key and the reader's next key, click or turn of the wheel.

const RUN_BUTTON = '[data-command="notebook:run-cell-and-select-next"]';
const MODIFIERS = ["Shift", "Control", "Alt", "Meta"];
const MARGIN_PX = 8;
/** JupyterLab may scroll back to the next cell for a few frames after a resize. */
const SETTLING_FRAMES = 20;

let stopFollowing = () => {};

/** @param {{model: Model & {set(name: string, value: unknown): void, save_changes(): void}}} context */
function initialize({ model }) {
  const isNew = model.get("is_new");
  model.set("is_new", false);
  model.save_changes();
  const { dataset } = document.documentElement;
  if (dataset.followsOutputs) return; // another notebook's kernel was first
  dataset.followsOutputs = "true";
  for (const type of ["keydown", "pointerdown", "wheel"])
    addEventListener(type, onInput, { capture: true, passive: true });
  if (isNew) catchUp();
}

/** @param {Event} event */
function onInput(event) {
  const isKey = event instanceof KeyboardEvent;
  if (isKey && MODIFIERS.includes(event.key)) return;
  stopFollowing();
  const target = /** @type {Element} */ (event.target);
  const runsCell = isKey
    ? event.key === "Enter" && event.shiftKey
    : event.type === "pointerdown" && target.closest(RUN_BUTTON);
  if (runsCell) follow(activeCell(target.closest(".jp-NotebookPanel")));
}

/** The Shift+Enter that loaded this module came too early for it, so infer that key from its effects. */
function catchUp() {
  const panel = document.activeElement?.closest(".jp-NotebookPanel") ?? null;
  const next = activeCell(panel);
  const cell = next?.previousElementSibling;
  if (!panel || !next || !cell) return;
  const counts = [...panel.querySelectorAll(".jp-CodeCell")].map(executionCount);
  // A collapsed cell shows no number. A quick reader runs one while the chapter's first cell is still busy.
  const isCollapsed = cell.querySelector(".jp-InputPlaceholder") !== null;
  const mayBeResuming = next.matches(".jp-CodeCell"); // "Continue from here" leaves its own cell active
  const ranLast = (isCollapsed && !mayBeResuming) || executionCount(cell) === Math.max(1, ...counts);
  // Run All selects the last cell, and the commands like it queue many. Shift+Enter at the end of a
  // notebook selects a last cell too, but that one is new, and has the cursor.
  const isEditing = document.activeElement?.matches(".cm-content");
  const isLast = !next.nextElementSibling?.matches(".jp-Cell") && !isEditing;
  const isBatch = isLast || counts.filter((count) => count === Infinity).length > 2;
  const { top, bottom } = next.getBoundingClientRect();
  if (ranLast && !isBatch && bottom > 0 && top < innerHeight) follow(cell);
}

/** The number in a cell's prompt: Infinity while it runs, and 0 if it has none. @param {Element} cell */
function executionCount(cell) {
  const prompt = cell.querySelector(".jp-InputPrompt")?.textContent ?? "";
  return prompt.includes("*") ? Infinity : Number(prompt.replace(/\D/g, ""));
}

/** @param {Element | null} panel */
const activeCell = (panel) => panel?.querySelector(".jp-Cell.jp-mod-active") ?? null;

/** Reveal a cell's output whenever it, or a cell above it, changes its size. @param {Element | null} cell */
function follow(cell) {
  const output = cell?.querySelector(".jp-OutputArea");
  const scroller = cell?.closest(".jp-WindowedPanel-outer");
  if (!cell?.parentElement || !output || !scroller) return;
  let request = 0;
  const settle = (/** @type {number} */ frames) => {
    cancelAnimationFrame(request);
    // A cell that is still active has not run: a widget's text field took the key.
    if (!cell.matches(".jp-mod-active")) reveal(output, scroller);
    if (frames) request = requestAnimationFrame(() => settle(frames - 1));
  };
  const observer = new ResizeObserver(() => settle(SETTLING_FRAMES));
  observer.observe(output);
  observer.observe(cell.parentElement);
  stopFollowing = () => {
    observer.disconnect();
    cancelAnimationFrame(request);
  };
}

/** Scroll as little as shows the whole output, or to its top if it is taller than the window.
 * @param {Element} output @param {Element} scroller */
function reveal(output, scroller) {
  const box = output.getBoundingClientRect();
  if (!box.height) return;
  const view = scroller.getBoundingClientRect();
  const margin = Math.max(1, Math.min(MARGIN_PX, (view.height - box.height) / 2));
  const toTop = box.top - view.top - margin;
  const toBottom = box.bottom - view.bottom + margin;
  const distance = Math.min(toTop, Math.max(0, toBottom));
  if (Math.abs(distance) >= 1) scroller.scrollBy({ top: distance, behavior: "instant" });
}

export default { initialize };

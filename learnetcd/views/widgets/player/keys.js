// The keyboard: a focused widget takes every character, and leaves shortcuts to the notebook or the page.

/** Which keys each element hides from the notebook.
 * @type {WeakMap<EventTarget, ((event: KeyboardEvent) => boolean)[]>} */
const suppressors = new WeakMap();
const MARK = "data-lm-suppress-shortcuts";
/** The target of the last key, if that was hidden. @type {Element | undefined} */
let marked;

/** Whether a key belongs to an input method. Safari ends the composition before its last key, and only sets that code.
 * @param {KeyboardEvent} event */
export const isComposing = (event) => event.isComposing || event.keyCode === 229;

/** Whether a key belongs to the host, as Ctrl+S and Shift+Enter do. Shift with a character only selects it.
 * So do Option and AltGr with a symbol: a German Mac has `[` on Option+5. @param {KeyboardEvent} event */
export function isShortcut(event) {
  const { key, ctrlKey, metaKey, altKey, shiftKey } = event;
  if (metaKey || isComposing(event)) return true;
  const isSymbol = /^[^a-zA-Z0-9 ]$/.test(key);
  if (isSymbol) return ctrlKey && !event.getModifierState("AltGraph");
  return ctrlKey || altKey || (shiftKey && (key.length > 1 || key === " "));
}

/** Keep characters that nothing in a widget has used from the notebook, where `x` cuts the cell.
 * @param {HTMLElement} element @param {(key: string) => void} [onUnused] */
export function keepCharacters(element, onUnused) {
  /** @param {KeyboardEvent} event */
  const isCharacter = (event) => /^\S$/u.test(event.key) && !isShortcut(event);
  suppressShortcuts(element, isCharacter);
  leaveOnShiftEnter(element);
  element.addEventListener("keydown", (event) => {
    if (!isCharacter(event)) return;
    event.stopPropagation();
    if (!(/** @type {Element} */ (event.target).matches(":read-write"))) onUnused?.(event.key);
  });
}

/** Let Shift+Enter in a widget go to the next cell. A click has made the widget's own cell active, so the
 * notebook would run that again, and discard the widget. @param {HTMLElement} element */
function leaveOnShiftEnter(element) {
  /** @param {KeyboardEvent} event */
  const leaves = ({ key, shiftKey, target }) =>
    key === "Enter" &&
    shiftKey &&
    Boolean(element.closest(".jp-Cell")) &&
    !(/** @type {Element} */ (target).matches(":read-write"));
  suppressShortcuts(element, leaves);
  element.addEventListener("keydown", (event) => {
    if (!leaves(event)) return;
    consume(event);
    /** @type {HTMLElement | null | undefined} */ (element.closest(".jp-Cell")?.nextElementSibling)?.focus();
  });
}

/** Whether a key is Ctrl+S, or ⌘S. @param {KeyboardEvent} event */
export function isSave({ key, ctrlKey, metaKey }) {
  return (ctrlKey || metaKey) && key.toLowerCase() === "s";
}

/** Turn off the notebook's shortcuts in an element, except for saving. Letters would edit the notebook, and
 * Shift+Enter would run the cell again, which discards the widget. @param {HTMLElement} element */
export function allowOnlySave(element) {
  suppressShortcuts(element, (event) => !isSave(event));
}

/** Turn off some of the notebook's shortcuts in an element.
 * @param {HTMLElement} element @param {(event: KeyboardEvent) => boolean} isSuppressed */
export function suppressShortcuts(element, isSuppressed) {
  suppressors.set(element, [...(suppressors.get(element) ?? []), isSuppressed]);
  // Notebook 7 captures keys on the document, so only a listener on the window comes first.
  element.addEventListener("focusin", () => addEventListener("keydown", markTarget, true));
  element.addEventListener("focusout", () => removeEventListener("keydown", markTarget, true));
}

/** The notebook's shortcuts match the focused element itself, so a mark on an ancestor would come too late.
 * @param {KeyboardEvent} event */
function markTarget(event) {
  marked?.removeAttribute(MARK);
  const isSuppressed = event.composedPath().some((node) => suppressors.get(node)?.some((one) => one(event)));
  marked = isSuppressed ? /** @type {Element} */ (event.target) : undefined;
  marked?.setAttribute(MARK, "");
}

/** Keep a key from the browser and the notebook. @param {Event} event */
export function consume(event) {
  event.preventDefault();
  event.stopPropagation();
}

// The keyboard: a widget takes only the keys that it uses, and leaves the others to the notebook or the page.

/** Whether a key belongs to the host, as Ctrl+S and Shift+Enter do. Shift with a character only selects it.
 * @param {KeyboardEvent} event */
export function isShortcut({ key, ctrlKey, metaKey, altKey, shiftKey }) {
  return ctrlKey || metaKey || altKey || (shiftKey && (key.length > 1 || key === " "));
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
  /** @param {KeyboardEvent} event */
  const decide = (event) => element.toggleAttribute("data-lm-suppress-shortcuts", isSuppressed(event));
  // Notebook 7 captures keys on the document, so only a listener on the window comes first.
  element.addEventListener("focusin", () => addEventListener("keydown", decide, true));
  element.addEventListener("focusout", () => removeEventListener("keydown", decide, true));
}

/** Keep a key from the browser and the notebook. @param {Event} event */
export function consume(event) {
  event.preventDefault();
  event.stopPropagation();
}

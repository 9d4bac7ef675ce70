// Ticks and Continue buttons, on every page and without Python. `progress.py` supplies `COURSE`.
//
// The results of exercises are read from the reader's lesson folder, which `worker.js` keeps in IndexedDB.
// Everything else is in localStorage, with a key for each fact, so that tabs cannot undo each other's work:
//
//     learnetcd-finished:ID     a task or an incident is solved, or a question has this first answer
//     learnetcd-page:TRACK      the page of that track that was opened last
//     learnetcd-track           the track in which the reader worked last

const SITE = new URL("..", /** @type {HTMLScriptElement} */ (document.currentScript).src);
const TRACKED_PAGES = Object.values(COURSE.tracks).flat();

/** The IDs of the finished exercises. @type {Set<string>} */
let finishedExercises = new Set();
/** What the browser has refused to store, which then lasts as long as the page. @type {Map<string, string>} */
const unstored = new Map();

/** @param {string} key */
function recall(key) {
  try {
    return unstored.get(key) ?? localStorage.getItem(`learnetcd-${key}`);
  } catch {
    return null;
  }
}

/** @param {string} key @param {string} value */
function remember(key, value) {
  try {
    localStorage.setItem(`learnetcd-${key}`, value);
  } catch {
    unstored.set(key, value);
  }
}

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

/** A sheet of questions is finished once it has a score, because a page reveals each answer at once. */
async function readFinishedExercises() {
  const opening = indexedDB.open(COURSE.database);
  opening.onupgradeneeded = () => opening.transaction?.abort(); // creating it is the worker's job
  const database = await resultOf(opening);
  try {
    const file = await resultOf(database.transaction("FILE_DATA").objectStore("FILE_DATA").get(COURSE.file));
    const states = JSON.parse(new TextDecoder().decode(file.contents));
    return new Set(Object.keys(states).filter((id) => states[id]?.done || states[id]?.first_score));
  } finally {
    database.close();
  }
}

/** @param {string} id */
const isFinished = (id) => finishedExercises.has(id) || recall(`finished:${id}`) !== null;

/** A page does not wait for an exercise whose predecessor is finished. @param {string} id */
const isSettled = (id) => isFinished(id) || isFinished(COURSE.predecessors[id] ?? id);

/** @param {TrackedPage | undefined} page */
const isPageFinished = (page) => Boolean(page?.required.length && page.required.every(isSettled));

/** Some hosts serve a page without its extension. @param {string} address */
const pathOf = (address) => new URL(address, SITE).pathname.replace(/\.html$/, "");

/** Tell this page's players which methods the reader has yet to write. */
function markFolds() {
  /** @type {Record<string, string>} */
  const notes = {};
  for (const { id, method, note, pages } of COURSE.folds) {
    if (!isFinished(id) && pages.map(pathOf).includes(pathOf(location.href))) notes[method] ??= note;
  }
  document.body.dataset.folds = JSON.stringify(notes);
}

/** @param {string} address */
function pageAt(address) {
  const path = pathOf(address);
  return TRACKED_PAGES.find((page) => pathOf(page.address) === path);
}

/** The page that was opened last, or the next unfinished one; nothing before the first visit.
 * @param {string} track */
function pageToContinue(track) {
  const all = COURSE.tracks[track] ?? [];
  const hasBegunOptional = all.some((page) => page.is_optional && page.required.some(isSettled));
  const pages = all.filter((page) => hasBegunOptional || !page.is_optional);
  let last = pages.findIndex(({ address }) => address === recall(`page:${track}`));
  if (last < 0) last = pages.findLastIndex(({ required }) => required.some(isSettled));
  if (last < 0) return undefined;
  const inOrder = [...pages.slice(last), ...pages.slice(0, last)];
  return inOrder.find((page) => !page.required.every(isSettled)) ?? pages.at(-1);
}

const currentPage = pageAt(location.href);
const currentTrack = Object.keys(COURSE.tracks).find((track) =>
  COURSE.tracks[track].some((page) => page === currentPage),
);

function drawTicks() {
  for (const link of document.querySelectorAll(":is(.sidebar-tree, article li, .alerts) a, [data-page]")) {
    const address = link instanceof HTMLAnchorElement ? link.href : link.getAttribute("data-page");
    if (link.closest("#after-this-part")) continue; // it stands for a whole part, not for that chapter
    link.classList.toggle("ticked", isPageFinished(pageAt(address ?? "")));
  }
  for (const exercise of document.querySelectorAll("[data-exercise-id]")) {
    const id = exercise.getAttribute("data-exercise-id") ?? "";
    exercise.querySelector(".admonition-title")?.classList.toggle("ticked", isFinished(id));
  }
}

function drawContinueLinks() {
  for (const link of document.querySelectorAll("a[data-continue]")) {
    const page = pageToContinue(link.getAttribute("data-continue") || recall("track") || "chapters");
    if (!page) continue;
    link.setAttribute("href", new URL(page.address, SITE).href);
    link.textContent = `${isPageFinished(page) ? "All done. Revisit" : "Continue:"} ${page.title}`;
    link.removeAttribute("hidden");
  }
}

/** At the end of a part of the evening, say what its tick is waiting for. */
function drawOpenWork() {
  const note = document.querySelector(".still-open");
  if (!note || !currentPage) return;
  const open = currentPage.required.filter((id) => !isFinished(id));
  note.classList.toggle("ticked", open.length === 0);
  note.textContent = open.length ? "Still open in this part: " : "You have finished this part.";
  for (const [index, id] of open.entries()) {
    const link = document.createElement("a");
    link.href = `#${id}`;
    link.textContent = id.match(/(task|question)-\d+$/)?.[0].replace("-", " ") ?? "the repair";
    note.append(link, index + 1 < open.length ? ", " : ".");
  }
  if (unstored.size)
    note.append(" This browser's storage is full or disabled, so it will not remember that.");
}

function drawProgress() {
  markFolds();
  drawTicks();
  drawContinueLinks();
  drawOpenWork();
}

async function refreshProgress() {
  drawProgress();
  // Most readers have no folder yet, and Python reports one that is corrupt.
  finishedExercises = await readFinishedExercises().catch(() => new Set());
  drawProgress();
}

/** The reader has done some work, which may have finished something. @param {string | null} id */
function recordWork(id, value = "") {
  if (id && !isFinished(id)) remember(`finished:${id}`, value);
  if (currentTrack) remember("track", currentTrack);
  void refreshProgress();
}

/** @param {Element} question */
function followQuestion(question) {
  for (const [index, answer] of [...question.querySelectorAll("details")].entries()) {
    if (recall(`finished:${question.id}`) === String(index)) answer.open = true;
    answer.firstElementChild?.addEventListener("click", () => recordWork(question.id, String(index)));
  }
}

function followPage() {
  if (currentPage && currentTrack) {
    remember(`page:${currentTrack}`, currentPage.address);
    if (!recall("track")) remember("track", currentTrack);
  }
  document.querySelectorAll(".quiz[id]").forEach(followQuestion);
  for (const task of document.querySelectorAll(".task")) {
    task.classList.toggle("solved-earlier", isFinished(task.id));
  }
  addEventListener("learnetcd-work", (event) => recordWork(/** @type {CustomEvent} */ (event).detail));
  for (const type of ["pageshow", "focus", "storage"]) addEventListener(type, refreshProgress);
  drawProgress();
}

// A chapter's address with `?evening` leads to the part of the evening on the same subject.
const eveningPart = Object.entries(COURSE.eveningParts).find(
  ([old]) => pathOf(old) === pathOf(location.href),
);
if (eveningPart && new URLSearchParams(location.search).has("evening") && !location.hash) {
  location.replace(new URL(eveningPart[1], SITE));
} else {
  followPage();
}

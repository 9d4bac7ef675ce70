// Ticks and Continue buttons, on every page and without Python. `progress.py` supplies `COURSE`.
//
// The results of exercises are read from the reader's lesson folder, which `worker.js` keeps in IndexedDB.
// Everything else is in localStorage, with a key for each fact, so that tabs cannot undo each other's work:
//
//     learnetcd-finished:ID     a task, an incident or a question is solved
//     learnetcd-chosen:ID       the latest answer to a question that is on no sheet (`answers.js`)
//     learnetcd-page:TRACK      the page of that track that was opened last
//     learnetcd-finished-earlier  the chapters that were finished before the course gained exercises
//     learnetcd-track           the track in which the reader worked last

const SITE = new URL("..", /** @type {HTMLScriptElement} */ (document.currentScript).src);
const TRACKED_PAGES = Object.values(COURSE.tracks).flat();

/** From the reader's folder: its progress file, and the texts of its answer sheets by their IDs.
 * @type {{states: Record<string, any>, sheets: Record<string, string>}} */
let folder = { states: {}, sheets: {} };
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

/** @param {string} key */
function forget(key) {
  if (!unstored.delete(key)) localStorage.removeItem(`learnetcd-${key}`);
}

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

async function readFolder() {
  const opening = indexedDB.open(COURSE.database);
  opening.onupgradeneeded = () => opening.transaction?.abort(); // creating it is the worker's job
  const database = await resultOf(opening).catch(() => undefined);
  if (!database) return; // most readers have no folder yet
  try {
    const files = database.transaction("FILE_DATA").objectStore("FILE_DATA");
    /** @param {IDBValidKey} path */
    const read = async (path) => new TextDecoder().decode((await resultOf(files.get(path)))?.contents);
    const paths = await resultOf(files.getAllKeys());
    /** @type {Record<string, string>} */
    const sheets = {};
    for (const [id, { pattern }] of Object.entries(COURSE.sheets)) {
      const path = paths.find((path) => String(path).match(pattern));
      if (path) sheets[id] = await read(path);
    }
    folder = { states: JSON.parse((await read(COURSE.file)) || "{}"), sheets };
  } finally {
    database.close();
  }
}

/** @param {string} id */
function isFinished(id) {
  const isInFolder = folder.states[id]?.done || folder.states.incidents?.includes(id);
  return Boolean(isInFolder) || isSheetSolved(id) || recall(`finished:${id}`) !== null;
}

/** A page does not wait for an exercise whose predecessor is finished. @param {string} id */
const isSettled = (id) => isFinished(id) || isFinished(COURSE.predecessors[id] ?? id);

/** On the first visit since version 0.20.0, note the chapters that were finished by then. */
function keepEarlierChapters() {
  if (recall("finished-earlier") !== null) return;
  const finished = TRACKED_PAGES.filter(({ earlier }) => earlier.length && earlier.every(isSettled));
  remember("finished-earlier", finished.map(({ chapter }) => chapter).join(" "));
}

/** A chapter that was finished earlier does not wait for what it has gained. @param {TrackedPage} page */
function isNothingLeft(page) {
  if (page.required.every(isSettled)) return true;
  const here = (recall("finished-earlier") ?? "").split(" ").map(Number);
  const wasFinished = [...here, ...(folder.states.finished_earlier ?? [])].includes(page.chapter);
  return wasFinished && page.earlier.every(isSettled);
}

/** @param {TrackedPage | undefined} page */
const isPageFinished = (page) => Boolean(page?.required.length && isNothingLeft(page));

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
  return inOrder.find((page) => !isNothingLeft(page)) ?? pages.at(-1);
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
  // Python reports a folder that is corrupt.
  await readFolder().then(keepEarlierCredit, () => {});
  keepEarlierChapters();
  drawProgress();
}

/** The reader has done some work, which may have finished something. @param {string | null} id */
function recordWork(id, value = "") {
  if (id && !isFinished(id)) remember(`finished:${id}`, value);
  if (currentTrack) remember("track", currentTrack);
  drawProgress();
  void refreshProgress();
}

function followPage() {
  if (currentPage && currentTrack) {
    remember(`page:${currentTrack}`, currentPage.address);
    if (!recall("track")) remember("track", currentTrack);
  }
  document.querySelectorAll(".quiz:is([id], [data-answers])").forEach(followQuiz);
  for (const task of document.querySelectorAll(".task")) {
    task.classList.toggle("solved-earlier", isFinished(task.id));
  }
  addEventListener("learnetcd-work", (event) => recordWork(/** @type {CustomEvent} */ (event).detail));
  for (const type of ["pageshow", "focus", "storage"]) addEventListener(type, refreshProgress);
  drawProgress();
}

const firstReading = refreshProgress();
Object.assign(window, { learnetcdAnswers: answers });

// A chapter's address with `?evening` leads to the part of the evening on the same subject.
const eveningPart = Object.entries(COURSE.eveningParts).find(
  ([old]) => pathOf(old) === pathOf(location.href),
);
if (eveningPart && new URLSearchParams(location.search).has("evening") && !location.hash) {
  location.replace(new URL(eveningPart[1], SITE));
} else {
  followPage();
}

// Exercises in a page with Python: the reader writes code or controls a cluster, and Python checks the
// result. The reader's files are stored in the browser, and can be exported and imported.

const DRAFT_MS = 400; // an editor's text is saved after this pause in typing
const REMINDER_MS = 30 * 24 * 3600_000; // a request for persistent storage is repeated after this time

// --- unsaved work ---------------------------------------------------------------------------------

const unsaved = new Set(); // the edits that the browser has not stored yet
const warning = element("div", { className: "not-saved", role: "alert" });

addEventListener("beforeunload", (event) => unsaved.size && event.preventDefault());

// The worker reports after each request whether the browser has stored the reader's folder.
function reportStorage(isSaved) {
  if (isSaved) return unsaved.delete(warning) && warning.remove();
  if (unsaved.has(warning)) return;
  unsaved.add(warning);
  notify(warning, "Your work is not saved, because this browser's storage is full or disabled. ", exportButton(element("span")));
}

// Unless its storage is persistent, a browser may evict it; Safari does after seven days without a visit.
let storageRequest;

async function requestPersistentStorage() {
  try {
    if (Date.now() - localStorage.getItem("learnetcd-storage-requested") < REMINDER_MS) return;
    localStorage.setItem("learnetcd-storage-requested", Date.now());
  } catch {} // without localStorage, each page asks once
  if (await navigator.storage?.persist?.().catch(() => false)) return;
  const notice = element("div", { className: "may-be-evicted", role: "status" });
  const reply = element("span", {}, "Your work is saved, but this browser may delete it after a week without a visit.");
  notify(notice, reply, " ", exportButton(reply), " ", closeButton(notice));
}

// Writes the answers that were given without Python (`answers.js`) into the folder.
let savingAnswers = Promise.resolve();

function saveAnswers() {
  const save = async (answers) => {
    await ask({ answers });
    return !unsaved.has(warning);
  };
  savingAnswers = savingAnswers.then(() => learnetcdAnswers.handOver(save)).catch(({ message }) => {
    notify(warning, `Your answers are not in your folder yet. ${message} `, closeButton(warning));
  });
  return savingAnswers;
}

addEventListener("learnetcd-answer", ({ detail: { isStored, isSolved } }) => {
  if (!isStored) reportStorage(false);
  else if (isSolved) storageRequest ??= requestPersistentStorage(); // one answer is not worth its notice
  python?.then(saveAnswers, () => {});
});

// --- the editor -----------------------------------------------------------------------------------

let aceLoaded;

// The editor: Ace if the site has it (`code_editor.py`), and otherwise a text area.
async function makeEditor(label, isPython, onEdit, size = { minLines: 8, maxLines: 40 }) {
  aceLoaded ??= new Promise((resolve) => {
    document.head.append(element("script", { src: versioned("editor/ace.js"), onload: resolve, onerror: resolve }));
  });
  await aceLoaded;
  if (!window.ace) return makeTextArea(label, onEdit);
  ace.config.set("basePath", new URL("editor", here).href);
  ace.config.set("suffix", `.js?v=${VERSION}`);
  const { theme } = document.body.dataset;
  const isDark = theme === "dark" || (theme !== "light" && matchMedia("(prefers-color-scheme: dark)").matches);
  const editor = ace.edit(element("div", { className: "editor" }), {
    mode: isPython ? "ace/mode/python" : "ace/mode/text",
    theme: isDark ? "ace/theme/github_dark" : "ace/theme/textmate",
    fontSize: 14, ...size, showPrintMargin: false, useWorker: false, wrap: true,
    enableKeyboardAccessibility: true, // Escape leaves the editor, so Tab can indent
    textInputAriaLabel: label,
  });
  editor.on("change", onEdit);
  const showLine = (number) => {
    editor.resize(true);
    editor.selection.setRange(new ace.Range(number - 1, 0, number - 1, Infinity));
    editor.scrollToLine(number - 1, true, false);
  };
  const focus = () => editor.textInput.focus();
  // This also clears the undo history. Otherwise Ctrl+Z would save the empty editor, or an outdated text.
  const set = (text) => editor.session.setValue(text);
  return { element: editor.container, get: () => editor.getValue(), set, showLine, focus };
}

async function writeHere(details) {
  const exercise = details.dataset.writes;
  const reply = element("div", { role: "status" }, element("p", {}, STARTS));
  details.append(reply);
  let editor;
  const failure = element("div");
  const conflict = element("p", { role: "alert" });
  let base; // the file's text when this page last read or wrote it
  let draft; // the editor's text at that time
  let timer;
  let saving = Promise.resolve();
  const saveNow = async () => {
    const text = editor.get();
    if (text !== draft) {
      const saved = await ask({ exercise, draft: text, base });
      [base, draft] = [saved.text, text];
      if (saved.said) conflict.replaceChildren(...withCode(saved.said));
    }
    if (editor.get() === draft) unsaved.delete(details);
  };
  const save = () => (saving = saving.then(saveNow, saveNow));
  const onEdit = () => {
    unsaved.add(details);
    clearTimeout(timer);
    timer = setTimeout(() => save().catch(({ message }) => say({ said: `Not saved. ${message}` })), DRAFT_MS);
  };
  const take = async ({ text }) => {
    editor ??= await makeEditor(`Your code for exercise ${details.dataset.label}`, /^(def|class) /m.test(text), onEdit);
    editor.set(text);
    [base, draft] = [text, editor.get()];
    unsaved.delete(details);
  };
  const say = ({ done, said, printed, run, contrast, film }) => {
    const text = done === undefined ? said : `${done ? "Done" : "Not yet"}: ${said}`;
    // Indented lines after a blank one are aligned, like a listing.
    const blocks = text.split(/\n\n((?: {4}.*\n?)+)/).map((part, index) =>
      index % 2 ? element("pre", {}, part.replace(/^ {4}/gm, "")) : element("p", { className: "verdict" }, ...withCode(part.trim())));
    reply.replaceChildren(...blocks);
    if (printed) reply.append(element("pre", {}, printed));
    failure.replaceChildren();
    if (film) {
      const player = new Stage();
      failure.append(player.element);
      player.show(film);
    }
    if (!run) return;
    const stage = element("details", { className: "frames stage", open: true }, element("summary", {}, "The run"));
    const title = run.endsWith("@0") ? "A run in which your code goes wrong" : "The next step is where your code goes wrong";
    Object.assign(stage.dataset, { shared: run, title });
    if (contrast) stage.dataset.contrast = JSON.stringify(contrast);
    failure.append(stage);
    unfold(stage);
  };
  const button = (name, act) => {
    const made = action(name, async () => {
      if (made.ariaDisabled) return;
      made.ariaDisabled = "true"; // `disabled` would drop the keyboard's focus
      await act().catch(({ message }) => say({ said: message }));
      made.ariaDisabled = null;
      reply.scrollIntoView({ block: "nearest" });
    });
    return made;
  };
  try {
    await take(await ask({ exercise }, true));
  } catch ({ message }) {
    return say({ said: message });
  }
  reply.replaceChildren();
  const check = async () => {
    await save(); // first, because code that never ends takes Python's memory with it
    const stored = await ask({ exercise }, true);
    if (editor.get() === draft && stored.text !== base) {
      await take(stored);
      conflict.textContent = "The editor now shows your newer version of this file.";
    }
    say(await ask({ exercise, wants: "check" }, true));
  };
  const hint = async () => say(await ask({ exercise, wants: "hint" }));
  const reset = async () => {
    await save();
    const restored = await ask({ exercise, wants: "reset" }, true);
    await take(restored);
    say(restored);
  };
  const buttons = [button("Check", check), button("Hint", hint), button("Reset", reset)];
  details.append(editor.element, ...buttons, conflict, reply, failure);
}

document.body.classList.add("has-python");

for (const details of document.querySelectorAll("details[data-writes]")) {
  details.addEventListener("toggle", () => writeHere(details), { once: true });
}

const walkHost = {
  ask: (request) => ask(request, request.raft === "run"),
  makeEditor: (label, onEdit) => makeEditor(label, true, onEdit, { fontSize: 13 }),
  onUnsaved: (isUnsaved) => (isUnsaved ? unsaved.add(walkHost) : unsaved.delete(walkHost)),
};

// --- export and import ----------------------------------------------------------------------------

async function askForFolder(folder) {
  await (python ??= startPython());
  await saveAnswers();
  return ask({ folder });
}

function exportButton(reply) {
  const onclick = async () => {
    reply.textContent = "Packing your files…";
    try {
      const { folder } = await askForFolder("");
      element("a", { href: `data:application/zip;base64,${folder}`, download: "raft.zip" }).click();
      reply.textContent = "To continue in a terminal: learnetcd lesson start raft --import raft.zip && cd raft";
    } catch ({ message }) {
      reply.textContent = message;
    }
  };
  return action("Export my work", onclick);
}

for (const place of document.querySelectorAll(".own-files")) {
  const reply = element("p", { role: "status" });
  const pick = element("input", { type: "file", accept: ".zip", hidden: true });
  pick.addEventListener("change", async () => {
    if (!pick.files.length) return;
    const reader = new FileReader();
    reader.onload = async () => {
      const [, letters] = reader.result.split(",");
      pick.value = ""; // so that the same file can be chosen again
      if (!letters) reply.textContent = "This file is empty. Choose a zip file of your lessons folder.";
      else reply.replaceChildren(...withCode(await askForFolder(letters).then(({ said }) => said, ({ message }) => message)));
    };
    reader.readAsDataURL(pick.files[0]);
  });
  place.append(exportButton(reply), action("Import work from a file", () => pick.click()), pick, reply);
}

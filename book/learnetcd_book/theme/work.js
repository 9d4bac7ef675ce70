// Exercises in a page with Python: the reader writes code or controls a cluster, and Python checks the
// result. The reader's files are stored in the browser, and can be exported and imported.

const LONGEST_MS = 60_000; // the page stops code that runs longer than this

function element(name, options = {}, ...children) {
  const made = Object.assign(document.createElement(name), options);
  made.append(...children);
  return made;
}

let aceLoaded;

// The editor: Ace if the site has it (`code_editor.py`), and otherwise a text area.
async function makeEditor(label, isPython) {
  aceLoaded ??= new Promise((resolve) => {
    document.head.append(element("script", { src: new URL("editor/ace.js", here), onload: resolve, onerror: resolve }));
  });
  await aceLoaded;
  if (!window.ace) {
    const area = element("textarea", { spellcheck: false, wrap: "off", rows: 20, ariaLabel: label });
    area.addEventListener("keydown", (event) => {
      if (event.key !== "Enter") return;
      const line = area.value.slice(0, area.selectionStart).split("\n").at(-1);
      const blanks = line.match(/^ */)[0] + (line.trimEnd().endsWith(":") ? "    " : "");
      event.preventDefault();
      area.setRangeText(`\n${blanks}`, area.selectionStart, area.selectionEnd, "end");
    });
    return { element: area, get: () => area.value, set: (text) => (area.value = text) };
  }
  ace.config.set("basePath", new URL("editor", here).href);
  const { theme } = document.body.dataset;
  const isDark = theme === "dark" || (theme !== "light" && matchMedia("(prefers-color-scheme: dark)").matches);
  const editor = ace.edit(element("div", { className: "editor" }), {
    mode: isPython ? "ace/mode/python" : "ace/mode/text",
    theme: isDark ? "ace/theme/github_dark" : "ace/theme/textmate",
    fontSize: 14, minLines: 8, maxLines: 40, showPrintMargin: false, useWorker: false,
    enableKeyboardAccessibility: true, // Escape leaves the editor, so Tab can indent
    textInputAriaLabel: label,
  });
  return { element: editor.container, get: () => editor.getValue(), set: (text) => editor.setValue(text, -1) };
}

async function writeHere(details) {
  const exercise = details.dataset.writes;
  const reply = element("div", { role: "status" }, element("p", {}, "Starting Python in your browser. This takes a few seconds."));
  details.append(reply);
  let editor;
  const failure = element("div");
  const take = async ({ text }) => {
    editor ??= await makeEditor(`Your code for exercise ${exercise}`, /^(def|class) /m.test(text));
    editor.set(text);
  };
  const say = ({ done, said, printed, run, contrast }) => {
    const text = done === undefined ? said : `${done ? "Done" : "Not yet"}: ${said}`;
    reply.replaceChildren(element("p", { className: "verdict" }, text));
    if (printed) reply.append(element("pre", {}, printed));
    failure.replaceChildren();
    if (!run) return;
    const stage = element("details", { className: "frames stage", open: true }, element("summary", {}, "The run"));
    Object.assign(stage.dataset, { shared: run, title: "The next step is where your code goes wrong" });
    if (contrast) stage.dataset.contrast = JSON.stringify(contrast);
    failure.append(stage);
    unfold(stage);
  };
  const button = (name, act) => {
    const made = element("button", { type: "button" }, name);
    made.addEventListener("click", async () => {
      made.disabled = true;
      await act().catch(({ message }) => say({ said: message }));
      made.disabled = false;
      reply.scrollIntoView({ block: "nearest" });
    });
    return made;
  };
  try {
    await take(await ask({ exercise }));
  } catch ({ message }) {
    return say({ said: message });
  }
  reply.replaceChildren();
  const check = async () => say(await ask({ exercise, text: editor.get() }, LONGEST_MS));
  const hint = async () => say(await ask({ exercise, wants: "hint" }));
  const reset = async () => take(await ask({ exercise, wants: "reset" }));
  details.append(editor.element, button("Check", check), button("Hint", hint), button("Reset", reset), reply, failure);
}

document.body.classList.add("has-python");

for (const details of document.querySelectorAll("details[data-writes]")) {
  details.addEventListener("toggle", () => writeHere(details), { once: true });
}

// Only the first answer to a quiz counts. A `toggle` event does not bubble, so it is captured.
for (const group of document.querySelectorAll("[data-answers]")) {
  const [exercise, question] = group.dataset.answers.split(" ");
  const answer = ({ target }) => {
    const place = [...group.querySelectorAll(":scope > details")].indexOf(target);
    if (place < 0) return; // a run below an answer
    group.removeEventListener("toggle", answer, true);
    ask({ exercise, question: Number(question), letter: "ABCDEFGH"[place] }).catch(() => {});
  };
  group.addEventListener("toggle", answer, true);
}

// --- export and import ----------------------------------------------------------------------------

for (const place of document.querySelectorAll(".own-files")) {
  const reply = element("p", { role: "status" });
  const save = element("button", { type: "button" }, "Export my work");
  const pick = element("input", { type: "file", accept: ".zip", ariaLabel: "Import work from a file" });
  save.addEventListener("click", async () => {
    reply.textContent = "Packing your files…";
    const { folder } = await ask({ folder: "" });
    element("a", { href: `data:application/zip;base64,${folder}`, download: "raft.zip" }).click();
    reply.textContent = "To continue in a terminal: unzip raft.zip && learnetcd lesson start lessons && cd lessons";
  });
  pick.addEventListener("change", async () => {
    const reader = new FileReader();
    reader.onload = async () => {
      const [, letters] = reader.result.split(",");
      reply.textContent = await ask({ folder: letters }).then(({ said }) => said, ({ message }) => message);
    };
    reader.readAsDataURL(pick.files[0]);
  });
  place.append(save, element("label", {}, "Import work from a file: ", pick), reply);
}

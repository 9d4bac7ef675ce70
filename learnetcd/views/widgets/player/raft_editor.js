// The guided walk, which a reader can break in place: remove a line or edit `raft.py`, and see a run fail.
// `learnetcd_lessons/grading/edited_raft.py` answers its requests, in the site's worker or a notebook's kernel.

import { connect } from "./kernel.js";
import { allowOnlySave, isSave, keepCharacters } from "./keys.js";
import { button, div, html } from "./shapes.js";
import { Stage } from "./stage.js";
import { makeTextArea } from "./text_area.js";
import { followTheme } from "./theme.js";

/** Without a host, there is no Python, and only the recorded edits are offered.
 * @param {HTMLElement} parent @param {Script & {edits?: Edit[]}} walk @param {EditorHost} [host] */
export function openWalk(parent, walk, host) {
  const stage = new Stage();
  const pane = /** @type {HTMLElement} */ (stage.element.querySelector(".le-pane"));
  const status = html("p", { className: "outcome", role: "status" });
  /** @type {Editor} */
  let editor;
  /** The suggested edit whose run is shown. @type {Edit | undefined} */
  let removed;
  /** `left` is the step of the walk to return to. Each run and each edit ends the run before it. */
  let [original, left, runs] = ["", 0, 0];

  /** @type {(message: string | Node, outcome?: string) => void} */
  const say = (message, outcome = "") => {
    status.replaceChildren(message);
    status.dataset.outcome = outcome;
  };
  const markedLine = (beat = stage.beat) => beat?.code?.lines.find((line) => line.is_decisive);
  const suggestion = () => walk.edits?.find(({ old }) => markedLine()?.text.includes(old));

  /** @type {(script: Script, isEditing?: boolean) => void} */
  const show = (script, isEditing = false) => {
    if (stage.script?.beats === walk.beats) left = stage.number;
    stage.pause();
    stage.script = undefined; // all edits' runs have one title, but none continues another
    stage.show(script);
    if (isEditing) return;
    closeEditor();
    stage.element.scrollIntoView({ block: stage.element.offsetHeight > innerHeight ? "start" : "nearest" });
  };
  const closeEditor = () => {
    runs += 1;
    pane.classList.remove("is-editing");
    say(removed ? html("del", {}, removed.old) : "");
    stage.element.focus({ preventScroll: true });
  };

  const save = async (/** @type {EditorHost} */ { ask, onUnsaved }) => {
    const request = { raft: "save", text: editor.get() };
    try {
      // The first attempt fails if it was waiting for a Python that had to be stopped.
      await ask(request).catch(() => ask(request));
      onUnsaved?.(editor.get() !== request.text);
    } catch (error) {
      say(`Your edit is not saved. ${/** @type {Error} */ (error).message}`, "broken");
    }
  };

  const openEditor = async (/** @type {EditorHost} */ host) => {
    const onEdit = () => {
      if (!pane.matches(".is-editing")) return;
      runs += 1;
      say("");
      host.onUnsaved?.(true);
    };
    if (!editor) {
      say("Waiting for Python to load…");
      const opened = await host.ask({ raft: "open" });
      const made = await host.makeEditor("The code of raft.py", onEdit);
      if (editor) return; // after a second click
      [editor, original] = [made, opened.original];
      editor.set(opened.text);
      allowOnlySave(editor.element);
      editor.element.addEventListener("keydown", (event) => {
        if (isSave(event)) save(host);
        else event.stopPropagation(); // not the stage's keys
      });
      editor.element.addEventListener("focusout", () => save(host));
      status.before(editor.element);
    }
    const isOwn = walk.edits?.every((edit) => editor.get().replace(edit.new, edit.old) !== original);
    if (!isOwn && walk.edits) editor.set(removed ? original.replace(removed.old, removed.new) : original);
    pane.classList.add("is-editing");
    const beats = stage.script?.beats ?? [];
    const nearest = [...beats.slice(0, stage.number + 1).reverse(), ...beats];
    const beat = nearest.find(({ code }) => code?.path.endsWith("raft.py"));
    editor.showLine((markedLine(beat) ?? beat?.code?.lines[0])?.number ?? 1);
    editor.focus();
    const elsewhere = beat === stage.beat ? "" : "Only raft.py, the algorithm, can be edited here. ";
    say(`${elsewhere}${isOwn ? "It has your earlier changes." : "Change a line, and press Run."}`);
  };

  const run = async (/** @type {EditorHost} */ host) => {
    const [text, number] = [editor.get(), ++runs];
    if (text === original) return say("The code is unchanged. Change a line first.");
    say("Running the tests…", "running");
    await save(host); // first, because Python may have to be stopped
    for (let round = 0; number === runs && status.dataset.outcome === "running"; round++) {
      const { message, outcome, script } = await host.ask({ raft: "run", text, round });
      if (number !== runs) return;
      say(message, outcome);
      const [, line] = message.match(/\.py, line (\d+)/) ?? [];
      if (line) editor.showLine(Number(line)); // the reader has a line to repair
      if (script || outcome === "passed") removed = undefined;
      if (script) show(script, Boolean(line));
      else if (outcome === "passed" && !back.hidden) show({ ...walk, number: left }, true); // not an old failure
    }
  };
  const restore = async (/** @type {EditorHost} */ host) => {
    if (editor.get() !== original && confirm("Discard your changes to the code?")) editor.set(original);
    await save(host);
  };

  /** @type {(edit?: Edit) => void} */
  const showEdit = (edit) => {
    removed = edit;
    show(edit?.script ?? { ...walk, number: left });
  };
  const remove = button("", () => showEdit(suggestion()), "remove");
  const back = button("Back to the original", () => showEdit(), "plain");
  const tools = div("code-tools", remove);
  const editing = div("code-tools editing");
  pane.append(status, tools, editing);
  if (host) {
    const fail = (/** @type {Error} */ { message }) => say(`This did not work: ${message}`, "broken");
    tools.append(button("Edit raft.py", () => openEditor(host).catch(fail)));
    editing.append(button("Run", () => run(host).catch(fail), "run"));
    editing.append(
      button("Cancel", closeEditor),
      button("Restore", () => restore(host), "plain"),
    );
  }
  pane.addEventListener("beat", () => {
    back.hidden = stage.script?.beats === walk.beats;
    remove.hidden = !back.hidden || !suggestion();
    remove.textContent = `Remove this ${markedLine()?.text.trim() === suggestion()?.old ? "line" : "condition"}`;
  });
  stage.element.querySelector(".hint")?.after(back);
  parent.append(stage.element);
  stage.show(walk);
}

/** The anywidget module. @param {{model: Model, el: HTMLElement}} context */
async function render({ model, el }) {
  await connect(model);
  /** @type {EditorHost["ask"]} */
  const ask = (request) =>
    new Promise((resolve, reject) => {
      const id = Math.random();
      /** @param {EditorReply & {id: number, error?: string}} reply */
      const receive = (reply) => {
        if (reply.id !== id) return;
        model.off("msg:custom", receive);
        if (reply.error) reject(new Error(reply.error));
        else resolve(reply);
      };
      model.on("msg:custom", receive);
      model.send({ ...request, id });
    });
  void ask({ raft: "walk" }).then(
    ({ script }) => script && openWalk(el, script, { ask, makeEditor: makeTextArea }),
  );
  keepCharacters(el);
  return followTheme(el);
}

export default { render };

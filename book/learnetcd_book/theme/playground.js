// The playground (`playground_page.py`): the sandbox with its graph and goals, or a stage with a level.
// The address always describes what is shown:
//
//     playground.html#LE1-...@12          the sandbox, which runs on from that step; the step is optional
//     playground.html#3.4:LE1-...@12      the level of exercise 3.4; the run is optional
//     playground.html#logs:LE1-...@12     a table of logs; the run is optional

/** The number of the sandbox's cluster in Python. */
const SANDBOX = -1;
/** A goal of the sandbox stays reached when its cluster starts over. */
const reachedGoals = new Set();

/** @returns {PlaygroundAddress} */
function readAddress() {
  const [, level, code = "", step] = location.hash.match(/^#(?:(\d+\.\d+|logs):?)?([^@]*)(?:@(\d+))?/) ?? [];
  return { level, code: code.startsWith("LE") ? code : "", step: Number(step ?? LAST) };
}

/**
 * Shows a model on a new stage. If Python can't open it, the stage's place says why.
 * @param {Model} model
 */
function mountStage(model) {
  const place = element("div", { className: "cluster" });
  place.dataset.startsOver = ""; // the bar has that button
  widget.initialize({ model });
  const close = widget.render({ model, el: place });
  model.started.catch(({ message }) =>
    place.prepend(element("p", { className: "problem", role: "alert" }, message)),
  );
  return { place, close };
}

// --- the sandbox ----------------------------------------------------------------------------------

/** @type {[string, string, (value: number) => string][]} */
const SLIDERS = [
  ["members", "Members", String],
  ["election", "Election timeout", duration],
  ["loss", "Message loss", (percent) => `${percent}%`],
];

/** @param {SandboxState} first @param {(command: {do: string, value: number}) => void} send */
function sliders(first, send) {
  const rows = SLIDERS.map(([name, label, format]) => {
    const values = first.values[name];
    const output = element("span", { className: "value", ariaHidden: "true" });
    const input = element("input", { type: "range", min: 0, max: values.length - 1, ariaLabel: label });
    /** @param {number} value */
    const describe = (value) => (output.textContent = input.ariaValueText = format(value));
    input.oninput = () => describe(values[input.valueAsNumber]);
    input.onchange = () => send({ do: name, value: values[input.valueAsNumber] });
    let shown = -1;
    /** @param {SandboxState} state */
    const show = ({ sliders: { [name]: value } }) => {
      if (value === shown) return; // the reader may be dragging it
      input.valueAsNumber = values.findLastIndex((candidate, index) => candidate <= value || !index);
      describe(value);
      shown = value;
    };
    return { show, element: element("label", {}, element("span", {}, label), input, output) };
  });
  const summary = element("summary", {}, "More settings");
  return {
    rows,
    element: element("details", { className: "sliders" }, summary, ...rows.map((row) => row.element)),
  };
}

/** @param {SandboxState} first @param {PlaygroundAddress} address @param {(address: string) => void} onChange */
function sandboxView(first, { code, step }, onChange) {
  const graph = element("div", { className: "client-graph" });
  const goals = first.goals.map(({ text }) => element("li", {}, text));
  const explanation = element("p", { className: "explanation", role: "status" });
  const settings = sliders(first, (command) => sandbox.send(command));
  const loading = element(
    "p",
    { className: "loading", role: "status" },
    code ? "Loading the shared cluster…" : STARTS,
  );
  const opened = ask({ cluster: SANDBOX, playground: true, code, step });
  let shownCode = code;
  /** @param {SandboxState} state */
  const show = (state) => {
    drawClientGraph(graph, state.graph);
    for (const [index, { is_reached }] of state.goals.entries()) {
      if (is_reached) reachedGoals.add(index);
      goals[index].className = reachedGoals.has(index) ? "reached" : "";
    }
    if (explanation.textContent !== state.explanation) explanation.textContent = state.explanation;
    for (const row of settings.rows) row.show(state);
    if (state.code && state.code !== shownCode) onChange(state.code);
    shownCode = state.code || shownCode;
  };
  const sandbox = new Sandbox(
    first,
    (command) => opened.then(() => ask({ cluster: SANDBOX, sandbox: command })),
    show,
  );
  const place = element(
    "div",
    { className: "cluster", ariaBusy: String(Boolean(code)) },
    loading,
    sandbox.element,
  );
  opened.then(
    (state) => {
      sandbox.show(state);
      place.ariaBusy = "false";
      loading.remove();
    },
    ({ message }) => Object.assign(loading, { className: "problem", role: "alert", textContent: message }),
  );
  const side = element(
    "aside",
    { className: "side sandbox", ariaLabel: "The graph and the goals" },
    element("h2", {}, "How long each write took"),
    graph,
    element("h2", {}, "Try to"),
    element("ol", { className: "tries", ariaLive: "polite" }, ...goals),
    explanation,
    settings.element,
  );
  requestAnimationFrame(() => graph.clientWidth && drawClientGraph(graph, first.graph)); // it now has its size
  return { parts: [place, side], close: () => sandbox.close() };
}

// --- levels ---------------------------------------------------------------------------------------

/**
 * @param {Level[]} levels @param {Set<string>} solved @param {PlaygroundAddress} address
 * @param {(address: string) => void} onChange @param {(wanted: Partial<PlaygroundAddress>) => void} open
 */
function levelView(levels, solved, { level: id, code, step }, onChange, open) {
  const index = levels.findIndex((level) => level.id === id);
  const level = levels[index];
  const picks = levels.map((other, number) => action(`${number + 1}`, () => open({ level: other.id })));
  const following = () =>
    [...levels.slice(index + 1), ...levels.slice(0, index)].find((other) => !solved.has(other.id));
  const proceed = action("Next level", () => open({ level: following()?.id }), "primary");
  const finale = element(
    "p",
    { className: "finale" },
    "You have broken every rule on the list. That is why Raft has them.",
  );
  let isReached = false;
  const showProgress = () => {
    for (const [number, pick] of picks.entries()) {
      const isSolved = solved.has(levels[number].id);
      pick.className = isSolved ? "solved" : "";
      pick.ariaCurrent = number === index ? "step" : null;
      pick.title =
        pick.ariaLabel = `Level ${number + 1}: ${levels[number].title}${isSolved ? " (solved)" : ""}`;
    }
    proceed.hidden = !isReached || !following();
    finale.hidden = !isReached || Boolean(following());
  };
  const model = alive(
    saying(STARTS),
    () => ({ tries: id, code, step, heading: `Level ${index + 1}` }),
    (reply) => {
      isReached = reply.shown.stage.goals.some((goal) => goal.is_reached);
      if (isReached) solved.add(level.id);
      showProgress();
      onChange(`${id}:${reply.code}@${reply.shown.step}`);
    },
  );
  showProgress();
  const side = element(
    "aside",
    { className: "side level", ariaLabel: "The level" },
    element("nav", { ariaLabel: "Levels" }, ...picks),
    element("h2", {}, level.title),
    proceed,
    finale,
    element("div", { className: "task", innerHTML: level.task + level.hints }),
    element("p", { className: "origin" }, element("a", { href: level.address }, level.chapter)),
  );
  const { place, close } = mountStage(model);
  side.addEventListener("click", ({ target }) => {
    const prompt = place.querySelector("textarea");
    if (!(prompt && target instanceof Element && target.matches("button.command"))) return;
    prompt.value = target.textContent;
    prompt.dispatchEvent(new Event("input"));
    prompt.focus();
  });
  return { parts: [place, side], close, showProgress };
}

// --- a table of logs ------------------------------------------------------------------------------

const LOGS = "logs";
const FIGURE_8 = "S1: 1 2 4\nS2: 1 2\nS3: 1 2\nS4: 1\nS5: 1 3";

/** @param {PlaygroundAddress} address @param {(address: string) => void} onChange */
function logsView({ code, step }, onChange) {
  const field = element("textarea", {
    rows: 9,
    wrap: "off",
    spellcheck: false,
    ariaLabel: "The table of logs",
  });
  field.value = code ? "" : FIGURE_8;
  const verdict = element("p", { className: "problem", role: "alert" });
  const holder = element("div");
  /** @type {ReturnType<typeof mountStage> | undefined} */
  let stage;
  /** @param {{logs: string, code: string, step: number}} request */
  const start = (request) => {
    stage?.close();
    verdict.textContent = "";
    const model = alive(
      saying(stage ? "Searching for a history…" : STARTS),
      () => request,
      (reply) => {
        if (stage !== started) return;
        if (reply.table) field.value ||= reply.table.replaceAll(" / ", "\n");
        onChange(`${LOGS}:${reply.code}@${reply.shown.step}`);
      },
    );
    const started = mountStage(model);
    stage = started;
    holder.replaceChildren(started.place);
    model.started.catch(({ message, cause }) => {
      if (stage !== started) return;
      verdict.replaceChildren(...withCode(message));
      holder.replaceChildren();
      if (cause?.grid) holder.append(stillGrid(cause.grid, holder.clientWidth));
      onChange(LOGS);
    });
  };
  const submit = () => start({ logs: field.value, code: "", step: LAST });
  const side = element(
    "aside",
    { className: "side own-logs", ariaLabel: "Your logs" },
    element("h2", {}, "Your logs"),
    element(
      "p",
      {},
      "Write one row for each member, with the term of each entry. Write - for an empty log, and (down) after a member that is down.",
    ),
    field,
    action("Can this happen?", submit, "primary"),
    verdict,
    element("p", {}, "“Why?” says who can win and what can be lost. “Back” shows how the logs came about."),
  );
  start({ logs: field.value, code, step });
  return { parts: [holder, side], close: () => stage?.close() };
}

// --- the page -------------------------------------------------------------------------------------

/** @param {HTMLElement} root */
async function playground(root) {
  const data = await unpack(root.dataset.playground);
  const { levels } = data;
  const solved = new Set();
  const body = element("div", { className: "panes" });
  /** @type {Record<string, Partial<PlaygroundAddress>>} Where the reader left the sandbox and each level. */
  const left = {};
  /** @type {PlaygroundView} */
  let view;
  /** @type {string | undefined} The ID of the open level, or `LOGS`. */
  let current;
  /** @type {Promise<void> | undefined} */
  let progress;

  const loadProgress = () =>
    (progress ??= ask({ solved: levels.map((level) => level.id) }).then(
      (reply) => {
        for (const id of reply.solved) solved.add(id);
        view.showProgress?.();
      },
      () => {},
    ));
  const startOver = () => open({ level: current, code: "", step: LAST });
  /** @param {Partial<PlaygroundAddress>} wanted */
  const open = (wanted) => {
    const isLevel = levels.some((level) => level.id === wanted.level);
    current = isLevel || wanted.level === LOGS ? wanted.level : undefined;
    const key = current ?? "sandbox";
    const where = { code: "", step: LAST, ...left[key], ...wanted };
    left[key] = where;
    view?.close();
    /** @param {string} address */
    const onChange = (address) => {
      if (view !== opened) return;
      history.replaceState(null, "", `#${address}`);
      left[key] = readAddress();
    };
    /** @type {PlaygroundView} */
    let opened;
    if (isLevel) opened = levelView(levels, solved, where, onChange, open);
    else if (current === LOGS) opened = logsView(where, onChange);
    else opened = sandboxView(data.first, where, onChange);
    view = opened;
    if (!where.code) history.replaceState(null, "", current ? `#${current}` : location.pathname);
    if (isLevel) loadProgress();
    body.replaceChildren(...view.parts);
    const pressed = [!current, isLevel, current === LOGS];
    for (const [index, tab] of tabs.entries()) tab.ariaPressed = String(pressed[index]);
  };
  const openLevels = async () => {
    if (current && current !== LOGS) return;
    open({ level: (levels.find((level) => !solved.has(level.id)) ?? levels[0]).id });
    const [shown, isFirstVisit] = [view, !solved.size];
    await progress;
    const unsolved = levels.find((level) => !solved.has(level.id));
    if (isFirstVisit && view === shown && unsolved && unsolved.id !== current) open({ level: unsolved.id });
  };
  const tabs = [
    action("Sandbox", () => current && open({})),
    action(`Break it: ${levels.length} levels`, openLevels),
    action("Your logs", () => current !== LOGS && open({ level: LOGS })),
  ];
  const copy = action(
    "Copy link",
    async () => {
      // A page that is served without TLS has no clipboard.
      const isCopied = await navigator.clipboard?.writeText(location.href).then(
        () => true,
        () => false,
      );
      copy.textContent = isCopied ? "Copied" : "Copy the address bar";
      setTimeout(() => (copy.textContent = "Copy link"), 3000);
    },
    "plain",
  );
  copy.ariaLive = "polite";
  const home = element("a", { className: "home", href: "index.html" }, "‹ How etcd works");
  const onCall = element("a", { className: "home", href: "on-call.html" }, "On call");
  const bar = element(
    "div",
    { className: "bar" },
    home,
    element("div", { className: "tabs" }, ...tabs),
    element("div", { className: "tools" }, onCall, action("Start over", startOver, "plain"), copy),
  );
  root.append(bar, body);
  addEventListener("hashchange", () => {
    const address = readAddress();
    if (address.level || address.code) open(address); // not for the theme's own anchors
  });
  open(readAddress());
}

const playgroundRoot = document.querySelector(".playground");
if (playgroundRoot instanceof HTMLElement) playground(playgroundRoot);

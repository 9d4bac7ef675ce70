// Runs Python in the page (`learnetcd site`), so that a cluster is as interactive as in a notebook. Python
// is a large download, so it starts only when the reader first needs it. It runs in a worker to keep the page
// responsive. Until it is ready, a recorded run serves the widget.

const NO_SERVER =
  "Python could not start: these pages must come from a web server that serves .mjs files as text/javascript.";

const FIRST_REQUESTS_MS = 2000; // what Python was started for goes before the answers that wait for it
const PATIENCE_MS = 15_000; // after this long, the page offers to stop the reader's code
const STALLED_MS = 30_000; // after this long without a byte, the page offers to start the download again

let python;
let starts = 0; // how many times Python has started; each restart loses all clusters

// Tells `progress.js` that the reader has worked, and which run they have solved, if any.
const reportWork = (solved) => dispatchEvent(new CustomEvent("learnetcd-work", { detail: solved }));

// Sends a request to Python (`in_page.py`), and waits for the reply. No time limit suits every machine, so if the
// request runs the reader's code, the reader may stop Python.
async function ask(request, mayBeEndless = false) {
  python ??= startPython();
  const { send, stop } = await python;
  const stopButton = action("Stop", () => {
    stop();
    python = undefined;
  });
  const alarm = mayBeEndless && setTimeout(notify, PATIENCE_MS, running, "Your code is still running. ", stopButton);
  const reply = await send(request);
  clearTimeout(alarm);
  if (running.contains(stopButton)) running.remove();
  if (reply?.error) throw new Error(reply.error, { cause: reply });
  return reply;
}

const problem = element("div", { className: "python-problem", role: "alert" });
const running = element("div", { role: "status" });

// If Python does not arrive, a notice offers another attempt. Requests wait for that, or for the reader to give up.
function startPython() {
  starts += 1;
  return new Promise((resolve, reject) => {
    if (location.protocol === "file:") throw new Error(NO_SERVER); // clearer than the browser's error
    let cancel;
    const attempt = () => {
      cancel?.();
      problem.remove();
      cancel = startWorker(resolve, reject, (text) => {
        notify(problem, `${text} `, action("Try again", attempt), " ", action("Cancel", giveUp));
        checkVersion();
      });
    };
    const giveUp = () => {
      cancel();
      python = undefined;
      reject(new Error("Python has not been loaded. Reload the page to try again."));
    };
    attempt();
  }).finally(() => {
    problem.remove();
    checkVersion();
  });
}

// Makes one attempt to start Python, and returns a function that ends it.
function startWorker(onReady, onImpossible, onProblem) {
  const worker = new Worker(versioned("python/worker.js"), { type: "module" });
  const waiting = new Map();
  let requests = 0;
  const send = (request) =>
    new Promise((answered) => {
      const id = requests++;
      waiting.set(id, answered);
      worker.postMessage({ id, request });
    });
  let alarm;
  const stop = () => {
    clearTimeout(alarm);
    worker.onmessage = worker.onerror = null;
    worker.terminate();
    // The stopped request and those behind it get an error instead of waiting forever.
    for (const respond of waiting.values()) respond({ error: "Python was stopped. Try again." });
  };
  const expectProgress = () => {
    problem.remove();
    clearTimeout(alarm);
    alarm = setTimeout(onProblem, STALLED_MS, "Python is taking long to load. Check your connection.");
  };
  const fail = (reason = "Check your connection.") => {
    stop();
    onProblem(`Python could not be loaded. ${reason}`);
  };
  // The browser does not say why it could not load the worker's modules.
  worker.onerror = async () => {
    fail();
    const response = await fetch(versioned("python/pyodide.mjs"), { method: "HEAD" }).catch(() => {});
    if (response?.ok && !response.headers.get("Content-Type")?.includes("javascript")) onImpossible(new Error(NO_SERVER));
  };
  worker.onmessage = ({ data: { id, reply, isSaved, isWork, state, reason } }) => {
    if (isSaved !== undefined) reportStorage(isSaved);
    if (isSaved && isWork) storageRequest ??= requestPersistentStorage();
    if (isSaved && isWork) reportWork();
    if (state === "loading") expectProgress();
    else if (state === "failed") fail(reason);
    else if (state === "ready") {
      clearTimeout(alarm);
      worker.onerror = null;
      onReady({ send, stop });
      setTimeout(saveAnswers, FIRST_REQUESTS_MS);
    } else {
      waiting.get(id)(reply && JSON.parse(reply));
      waiting.delete(id);
    }
  };
  expectProgress();
  return stop;
}

const QUEUED = "Waiting for Python to load. Your action will follow.";

let clusters = 0;

// The widget's model: a recording until Python starts, and then the cluster that `request` opens.
// After each reply, `told` receives the whole of it, including its share code.
// With `isLazy`, Python starts only at the first message that the recording cannot serve.
function alive(first, request, told = () => {}, isLazy = false) {
  const cluster = clusters++;
  const listeners = new Set();
  const tell = () => listeners.forEach((listener) => listener());
  let shown;
  let open = 0; // the value of `starts` when it was opened
  let opening;
  let tab = ""; // the tab that the reader has opened while Python was starting
  first.on("change:shown", tell);
  const openRun = async () => {
    let { step, picture } = request();
    let reply = await ask({ cluster, ...request() });
    // The recording may have moved on while Python was opening the run.
    let sentTab = "";
    while (step !== request().step || picture !== request().picture || sentTab !== tab) {
      if (sentTab !== tab) {
        sentTab = tab;
        reply = await ask({ cluster, hears: { stage: { do: "tab", words: tab } } });
        continue;
      }
      const isSeek = step !== request().step;
      if (isSeek) ({ step } = request());
      else ({ picture } = request());
      const hears = { stage: isSeek ? { do: "seek", step } : { do: "show", picture } };
      // A tiny scene runs the reader's code, which may take other steps than the recording. So it goes by the beat.
      reply = await ask({ cluster, ...(request().scene ? request() : { hears }) });
    }
    take(reply);
  };
  const hear = async (message) => {
    python ??= startPython();
    await python;
    if (open !== starts) {
      open = starts;
      opening = openRun();
    }
    await opening;
    if (message) take(await ask({ cluster, hears: message }));
  };
  const take = (reply) => {
    if (!reply) return; // nothing new
    const { code } = reply;
    shown = reply.shown;
    tab = shown.stage?.pane?.name ?? "";
    const next = { ...request(), code, step: shown.step, beat: shown.stage?.number, picture: shown.stage?.picture };
    request = () => next;
    tell();
    told(reply);
  };
  // Until Python is ready, the recording serves steps. Anything else, and every message after it, is queued.
  let [isStarting, isQueuing] = [true, false];
  const early = (state) => {
    if (!isStarting) return { ...state, said: "" };
    if (!state.stage) return state;
    const notice = isQueuing ? QUEUED : "";
    return { ...state, stage: { prompt: {}, ...state.stage, interactive: true, is_recorded: !python, notice } };
  };
  const sendEarly = (message) => {
    // A transcript's recording has only one picture.
    const isRecorded = message.stage?.do === "seek" || (message.stage?.do === "show" && !request().transcript);
    const isRecordedTab = message.stage?.do === "tab" && ["why", ""].includes(message.stage.words);
    if (python || !(isRecorded || isRecordedTab)) start();
    if (message.stage?.do === "complete") return tell();
    if (message.stage?.do === "tab" && !isQueuing) {
      tab = message.stage.words;
      return tell();
    }
    isQueuing ||= !isRecorded;
    if (!isStarting || !isQueuing) return first.send(message);
    hear(message).catch(() => {}); // `started` reports the failure
    tell();
  };
  let start;
  const started = new Promise((resolve) => (start = resolve)).then(() => hear());
  if (!isLazy) start();
  started.catch(() => {
    isStarting = false;
    tell();
  });
  return {
    started,
    busyNotice: "Python is busy. Your action will follow in a moment.",
    get: (name) => shown ?? early(first.get(name)),
    on: (_, listener) => listeners.add(listener),
    off: (_, listener) => listeners.delete(listener),
    send: (message) => (shown ? hear(message) : sendEarly(message)),
  };
}

// A model that shows one sentence, for a run that has no recording.
function saying(said) {
  const shown = { step: 0, said };
  return { get: () => shown, on() {}, off() {}, send() {} };
}

const LAST = Number.MAX_SAFE_INTEGER; // a step past the end of any run
const STARTS = "Waiting for Python to load…";

// A stepper backed by Python, for a recorded run, the run in the page's URL, or an exercise.
async function live(details) {
  const { run: name, tries, shared, title = "A shared run" } = details.dataset;
  const link = element("a", { className: "share" }, "Link to this run at this step");
  const verdict = element("p", { className: "verdict", role: "status" });
  const told = ({ code, shown }) => {
    link.href = new URL(`../run.html#${code}@${shown.step}`, here);
    const { incident, goals = [] } = shown.stage ?? {};
    const isSolved = incident ? incident.is_solved : goals.length > 0 && goals.every((goal) => goal.is_reached);
    if (name && isSolved) reportWork(details.closest(".task")?.id ?? name);
  };
  // A page from disk reports at once that it has no Python, and an incident's page is of no use without it.
  const isLazy = !python && location.protocol !== "file:" && !details.closest(".on-call-page");
  let model;
  let hasLink = Boolean(name || tries);
  if (tries) {
    // An exercise has no recording, and a required one is open without a click.
    if (isLazy && details.matches(".stage")) await untilPressed(details, "Solve this exercise here");
    model = alive(saying(STARTS), () => ({ tries, code: "", step: LAST }), told);
  } else if (name) {
    const run = await load(details);
    // The picture has the IDs of the simulated cluster, so the text must have them too.
    for (const [example, id] of Object.entries(run.ids ?? {})) {
      details.dataset.printed = details.dataset.printed.replaceAll(example, id);
    }
    const first = recorded(run);
    const opening = run.stage.stops[0].step;
    const disks = run.stage.layers.includes("disks");
    const { code, title, storyboard, transcript, scene } = run;
    const request = () => {
      const { step, stage } = first.get("shown");
      const place = { step, beat: stage.number, picture: stage.picture };
      return { code, title, storyboard, transcript, scene, opening, disks, ...place };
    };
    // Even if Python is running already, a transcript's result stays until the reader acts. So does the recording of
    // a tiny scene, which would keep Python busy for seconds.
    model = alive(first, request, told, isLazy || Boolean(python && (run.shows_result || scene)));
    hasLink = !scene; // it has no share code
  } else {
    const [code, step] = (shared ?? decodeURIComponent(location.hash.slice(1))).split("@");
    if (!code) return saying("This URL has no share code after the #.");
    model = alive(saying(STARTS), () => ({ code, title, step: Number(step ?? LAST) }), told);
  }
  details.querySelector("summary").after(verdict); // above the cluster, so that it stays visible
  if (hasLink) model.shareLink = link;
  model.on("change:shown", () => details.classList.toggle("queuing", model.get("shown").stage?.notice === QUEUED));
  model.started.then(
    () => {
      details.classList.add("alive");
      // An incident has no pane, and the page of a shared run is about its link.
      if (!(name || tries) || model.get("shown").stage?.incident) details.append(link);
    },
    ({ message }) => {
      verdict.replaceChildren(...withCode(message));
      if (details.closest(".transcript")) details.querySelector(".le-stage").hidden = true;
    },
  );
  return model;
}

// A chapter's transcript becomes a stage, whose terminal takes the place of the printed form.
for (const transcript of document.querySelectorAll(".transcript")) {
  const stage = element("details", { className: "frames stage", open: true }, element("summary", {}, "Run these commands"));
  Object.assign(stage.dataset, { run: transcript.dataset.name, printed: transcript.querySelector("pre").textContent });
  transcript.prepend(stage);
}

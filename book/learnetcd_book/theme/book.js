// The stepper on a page without a Python kernel. `learnetcd book` appends this script to the widget's.
// It serves the widget's requests from a recorded run, in place of Python. Each run is a separate file
// (written by `frames.py`), which is loaded when the reader expands it.

// The widget's model, as in a notebook: the displayed state, its listeners, and a handler for commands.
function recorded(run) {
  const listeners = new Set();
  let shown;
  let script = run.stage;

  const show = (step) => {
    const number = script.stops.findIndex((stop) => stop.step >= step);
    shown = { stage: { ...script, number: number < 0 ? script.stops.length - 1 : number }, step };
    for (const listener of listeners) listener();
  };

  show(script.stops[script.number ?? 0].step);
  return {
    get: () => shown,
    on: (_, listener) => listeners.add(listener),
    off: (_, listener) => listeners.delete(listener),
    send({ stage }) {
      if (stage.do === "seek") show(stage.step);
      else if (stage.picture && stage.picture === script.other?.picture) {
        script = { ...script.other, other: script };
        show(shown.step);
      }
    },
  };
}

// --- the page --------------------------------------------------------------------------------------

const here = document.currentScript.src;
const waiting = new Map();

// Each run's file calls this function, because a page opened from disk can load scripts but not fetch data.
window.learnetcdRun = (name, letters) => waiting.get(name)(unpack(letters));

function unpack(letters) {
  const bytes = Uint8Array.from(atob(letters), (letter) => letter.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"));
  return new Response(stream).json();
}

const loaded = {};
function fetchRun(name) {
  return (loaded[name] ??= new Promise((resolve, reject) => {
    waiting.set(name, resolve);
    // A script that has loaded without calling us is something else, such as a network's login page.
    const onload = () => {
      reject();
      checkVersion();
    };
    document.head.append(element("script", { src: versioned(`runs/${name}.js`), onload, onerror: onload }));
  }));
}

// The run of a stepper. If it does not arrive, the stepper's place offers another attempt.
async function load(details) {
  for (;;) {
    try {
      return await fetchRun(details.dataset.run);
    } catch {
      delete loaded[details.dataset.run];
      await untilPressed(details, "Try again", "This scene could not be loaded. Check your connection.");
    }
  }
}

// Shows a button in place of a stepper, and waits until the reader presses it.
function untilPressed(details, name, problem = "") {
  return new Promise((resolve) => {
    const reason = element("p", { className: "verdict", role: "alert" }, problem);
    const button = action(name, () => {
      details.focus();
      button.remove();
      reason.remove();
      resolve();
    });
    details.append(reason, button);
  });
}

async function unfold(details) {
  const model = HAS_PYTHON ? await live(details) : recorded(await load(details));
  if (HAS_PYTHON) details.dataset.scenes = new URL("../scenes/", here);
  widget.initialize({ model });
  widget.render({ model, el: details });
  if (document.activeElement === details) details.querySelector(".le-stage")?.focus();
  details.removeAttribute("tabindex");
}

// The questions of a prediction exercise. A reload resumes at the first open one.
async function predict(place) {
  const { exercise } = place.dataset;
  const questions = await unpack(place.dataset.questions);
  const results = new Map(await learnetcdAnswers.grade(exercise, questions.map(({ right }) => right)));
  const predictions = new Predictions({
    open: (number) => predictions.ask(questions[number - 1]),
    answer: (number, letter) => learnetcdAnswers.give(exercise, number, letter),
  }, [...results]);
  place.replaceChildren(predictions.element);
  const unanswered = questions.find(({ number }) => !results.has(number));
  const missed = questions.find(({ number }) => !results.get(number));
  predictions.ask(unanswered ?? missed ?? { ...questions[0], earlier: "You have answered every question correctly." });
}

for (const place of document.querySelectorAll(".predictions")) predict(place);

for (const place of document.querySelectorAll(".walk")) {
  unpack(place.dataset.script).then((script) => openWalk(place, script, HAS_PYTHON ? walkHost : undefined));
}

// A cell's player replaces its still, and shows the same step.
for (const place of document.querySelectorAll(".cell-film")) {
  unpack(place.dataset.script).then((script) => {
    const stage = new Stage();
    place.replaceChildren(stage.element);
    stage.show(script);
    stage.showPoster(script.poster);
  });
}

// A search result names the sentence that it has quoted (`search.js`). If that is in a fold, the page opens there.
function openQuotedFold() {
  const plain = (text) => text.toLowerCase().replace(/[^a-z0-9]/g, "");
  const quote = plain(new URLSearchParams(location.search).get("quote") ?? "");
  const section = document.getElementById(location.hash.slice(1)) ?? document.querySelector("article section");
  if (!quote || !section) return;
  const hasQuote = (block) => plain(block.textContent).includes(quote);
  const block = [...section.querySelectorAll("p, pre, tr")].find(hasQuote);
  const fold = block?.closest("details.later");
  if (!fold) return;
  fold.open = true;
  fold.querySelector("summary").focus({ preventScroll: true });
  const isNearTop = block.getBoundingClientRect().top - fold.getBoundingClientRect().top < innerHeight / 3;
  (isNearTop ? fold : block).scrollIntoView({ behavior: "instant" });
}

addEventListener("load", openQuotedFold); // after the browser has scrolled to the section

// Printed sentences wrap. Tables and drawings, which have columns, scroll instead.
for (const block of document.querySelectorAll(":is(.cell_output, .highlight-transcript) pre")) {
  if (!/\S {2}|^[+|│]/m.test(block.textContent)) block.style.whiteSpace = "pre-wrap";
}

// A listing or table that is wider than the page takes focus, so that the keyboard can scroll it.
const resized = new ResizeObserver((entries) => {
  for (const { target } of entries) {
    if (target.scrollWidth > target.clientWidth) target.tabIndex = 0;
    else target.removeAttribute("tabindex");
  }
});
for (const block of document.querySelectorAll("article :is(pre, .table-wrapper, div.run)")) resized.observe(block);

// An open stage is loaded when the reader scrolls near it.
const nearby = new IntersectionObserver((entries) => {
  for (const { target } of entries.filter((entry) => entry.isIntersecting)) {
    nearby.unobserve(target);
    unfold(target);
  }
}, { rootMargin: "300px" });

// Until then it is empty, so it needs a name for screen readers, and a stop so that Tab does not skip it.
function unfoldWhenNear(details) {
  details.ariaLabel = details.querySelector("summary").textContent;
  details.tabIndex = 0;
  nearby.observe(details);
}

for (const details of document.querySelectorAll("details.listing-run")) {
  details.addEventListener("toggle", async () => {
    const stage = new Stage();
    details.append(stage.element);
    stage.show(await unpack(details.dataset.script));
    details.scrollIntoView({ block: "nearest" });
  }, { once: true });
}

for (const details of document.querySelectorAll("details.frames")) {
  if (details.open) unfoldWhenNear(details);
  else details.addEventListener("toggle", async () => {
    await unfold(details);
    details.scrollIntoView({ block: "start" });
  }, { once: true });
}

// @ts-nocheck
// The browser side of the Inspect widget. Python renders each picture (`panes.py`, `figures/`) and sends
// it after each step. This script animates the transition: elements with the same `data-id` move to their
// new positions, new messages leave their senders, and delivered ones arrive. It forwards keys and clicks
// to Python without interpreting them. In the book, a table of recorded frames replaces Python.

const STEP_MS = 350; // the duration of a step's animation
const PULSE_MS = 200; // the interval between steps of a running cluster
const LOOK_MS = 1000; // the interval at which real members are polled for client requests
const STILLNESS = matchMedia("(prefers-reduced-motion: reduce)");

export default {
  // Once for each cluster on the page, however many views of it there are.
  initialize({ model }) {
    let asked = 0;
    const pulse = setInterval(() => {
      const { running, live } = model.get("shown");
      const due = running ? PULSE_MS : live ? LOOK_MS : Infinity;
      if (document.hidden || performance.now() - asked < due) return;
      asked = performance.now();
      model.send({ pulse: true });
    }, PULSE_MS);
    return () => clearInterval(pulse);
  },

  render({ model, el }) {
    const root = document.createElement("div");
    root.className = "learnetcd";
    root.tabIndex = 0;
    root.setAttribute("role", "group");
    root.innerHTML = '<div class="said" role="status" aria-live="polite"></div><div class="page"></div>';
    el.appendChild(root);
    const [said, page] = root.children;

    let before = null;
    const show = () => {
      const shown = model.get("shown");
      root.setAttribute("aria-label", shown.title);
      const way = before && shown.step < before.step ? "back" : "on";
      const time = !before || STILLNESS.matches ? 0 : shown.running ? PULSE_MS : STEP_MS;
      for (const pane of shown.panes) fill(bodyOf(page, pane), pane.body, shown.greyed, way, time);
      if (said.textContent !== shown.said) said.textContent = shown.said;
      if (shown.opened) {
        const fold = page.querySelector(`.pane-${shown.opened}`);
        fold.open = true;
        if (before && before.opened !== shown.opened) fold.scrollIntoView({ block: "nearest" });
      }
      before = shown;
    };
    model.on("change:shown", show);
    show();

    const tell = (event, message) => {
      event.preventDefault();
      event.stopPropagation();
      model.send(message);
    };
    root.addEventListener("click", (event) => {
      const { key, target, act, words } = event.target.closest?.(PRESSED)?.dataset ?? {};
      if (key) tell(event, { key });
      else if (target) tell(event, { target });
      else if (act && words) tell(event, { act, words });
    });
    root.addEventListener("submit", (event) => {
      tell(event, { act: event.target.dataset.act, words: event.target.elements.words.value });
    });
    root.addEventListener("keydown", (event) => {
      const { key, target } = event;
      // Shortcuts such as Ctrl+S and Shift+Enter belong to the notebook, as in `stage/keys.js`.
      if (event.ctrlKey || event.metaKey || event.altKey || (event.shiftKey && (key.length > 1 || key === " "))) return;
      if (target.tagName === "INPUT" && key !== "Escape") {
        // The user is typing. A notebook prevents Enter from submitting a form, so submit it here.
        if (key === "Enter") event.preventDefault(), target.form.requestSubmit();
        return event.stopPropagation();
      }
      if (!model.get("shown").keys.includes(key)) return;
      const isPressed = key === " " || key === "Enter";
      if (isPressed && target.closest("button, summary")) return event.stopPropagation(); // the browser clicks it
      if (isPressed && target.matches(IN_PICTURES)) tell(event, { target: target.dataset.target });
      else tell(event, { key });
    });
    return () => model.off("change:shown", show);
  },
};

const PRESSED = "[data-key], [data-target], button[data-act]";
const IN_PICTURES = ".member, .entry"; // these can be reached with Tab, too

// A pane's container, created when it is first shown. Panes that open on request are collapsible.
function bodyOf(page, { name, title, folded }) {
  const found = page.querySelector(`.pane-${name} > .body`);
  if (found) return found;
  const pane = document.createElement(folded ? "details" : "section");
  pane.className = `pane pane-${name}`;
  pane.style.setProperty("--place", name); // its area in the style sheet's grid
  if (title) {
    pane.setAttribute("aria-label", title);
    pane.appendChild(document.createElement(folded ? "summary" : "h3")).textContent = title;
  }
  const body = pane.appendChild(document.createElement("div"));
  body.className = "body";
  page.appendChild(pane);
  return body;
}

// Replaces the content, and restores the keyboard focus.
function fill(body, text, greyed, way, time) {
  if (body.shown === text && body.greyed === greyed) return;
  Object.assign(body, { shown: text, greyed });
  const old = new Map([...body.querySelectorAll("[data-id]")].map((node) => [node.dataset.id, node]));
  const { activeElement } = body.getRootNode();
  const focused = body.contains(activeElement) ? { ...activeElement.dataset } : null;
  body.innerHTML = text;
  for (const node of body.querySelectorAll(IN_PICTURES)) {
    if (greyed) continue;
    node.tabIndex = 0;
    node.setAttribute("role", "button");
  }
  for (const node of greyed ? body.querySelectorAll("button") : []) {
    if (!node.matches(greyed)) continue;
    node.setAttribute("aria-disabled", "true");
    node.tabIndex = -1; // operated by clicking
  }
  // A picture without selectable elements is exposed as one image, with a title and a description.
  if (greyed) for (const svg of body.querySelectorAll("svg")) svg.setAttribute("role", "img");
  for (const part of body.querySelectorAll("svg[role=img] > :not(title, desc)")) {
    part.setAttribute("aria-hidden", "true");
  }
  if (time > 0) for (const svg of body.querySelectorAll("svg")) move(old, svg, way, time);
  const field = body.querySelector("input");
  if (field) field.focus();
  else if (focused) (sameAs(body, focused) ?? body.closest(".learnetcd")).focus({ preventScroll: true });
  if (body.scrollHeight > body.clientHeight) body.scrollTop = body.scrollHeight;
}

function sameAs(body, wanted) {
  const isSame = ({ dataset }) => Object.keys(wanted).every((name) => dataset[name] === wanted[name]);
  return [...body.querySelectorAll(PRESSED)].find(isSame);
}

// Animates the transition from the old picture to the new one.
function move(old, svg, way, time) {
  const timing = { duration: time, easing: time < STEP_MS ? "linear" : "ease-in-out" };
  const [source, goal] = way === "on" ? ["from", "to"] : ["to", "from"];
  for (const node of svg.querySelectorAll("[data-id]")) {
    const was = old.get(node.dataset.id);
    old.delete(node.dataset.id);
    const start = was ? place(was) : point(node.dataset[source]);
    if (start && start !== place(node)) {
      node.animate([{ transform: start }, { transform: place(node) }], timing);
    } else if (!was) {
      node.animate([{ opacity: 0 }, { opacity: 1 }], timing);
    }
    const [left, leftNow] = [was, node].map((one) => one?.getAttribute("stroke-dashoffset"));
    if (left && left !== leftNow) {
      node.animate([{ strokeDashoffset: left }, { strokeDashoffset: leftNow }], timing);
    }
  }
  for (const gone of old.values()) {
    if (!gone.dataset.to || svg.contains(gone)) continue;
    svg.appendChild(gone);
    const end = { transform: point(gone.dataset[goal]), opacity: 0.2 };
    gone.removeAttribute("data-id");
    gone.animate([{ transform: place(gone), opacity: 1 }, end], timing).onfinish = () => gone.remove();
  }
}

// Converts an SVG `translate(3,4)` to CSS syntax.
function place(node) {
  return point(/^translate\((.*)\)$/.exec(node.getAttribute("transform"))?.[1]);
}

function point(numbers) {
  return numbers ? `translate(${numbers.split(",").map((one) => `${one}px`).join(", ")})` : null;
}

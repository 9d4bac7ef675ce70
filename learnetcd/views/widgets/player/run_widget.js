// The widget for a run without a session (`run_stage.py`). It also shows what the hooks print.

import { initialize } from "./kernel.js";
import { html } from "./shapes.js";
import widget from "./widget.js";

const PATIENCE_MS = 8000;

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  const close = widget.render({ model, el, patienceMs: PATIENCE_MS });
  const printed = el.appendChild(html("pre", { className: "le-printed" }));
  const show = () => printed.replaceChildren(model.get("shown").printed ?? "");
  model.on("change:shown", show);
  return () => {
    model.off("change:shown", show);
    close();
  };
}

export default { initialize, render };

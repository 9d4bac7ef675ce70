// Notices: the banner above the picture, and the marks below it.

import { html, span } from "./shapes.js";

export class Notices {
  banner = html("p", { className: "banner", role: "alert" });
  marks = html("p", { className: "marks" });

  /** @param {string} notice @param {Script} [script] @param {Beat} [beat] */
  show(notice, script, beat) {
    const violation = beat?.after.violation ?? "";
    const words = [violation, notice].filter(Boolean).join(" ");
    if (this.banner.textContent !== words) this.banner.textContent = words;
    this.banner.classList.toggle("violation", Boolean(violation));
    this.marks.replaceChildren(
      ...(beat?.after.marks ?? []).map((mark) => html("span", {}, mark)),
      ...(script?.status ?? []).map((mark) => span("run-status", mark)),
    );
  }
}

/** What to say when a script replaces the old one. @type {(script: Script, old?: Script) => string} */
export function noticeOf(script, old) {
  const hasJustLeft = script.has_left_scene && script.can_undo && !old?.has_left_scene;
  if (hasJustLeft) return "This run has left the scene's story. Undo returns to it.";
  return script.notice ?? "";
}

// What a page of the book needs: the widget, the predictions, the editors, the sandbox and helpers.

import { drawClientGraph, duration } from "./client_graph.js";
import { stillGrid } from "./log_grid.js";
import { Predictions } from "./prediction.js";
import { openWalk } from "./raft_editor.js";
import { Sandbox } from "./sandbox.js";
import { button, html, withCode } from "./shapes.js";
import { Stage } from "./stage.js";
import { makeTextArea } from "./text_area.js";
import widget from "./widget.js";

export default {
  widget,
  Predictions,
  Stage,
  makeTextArea,
  openWalk,
  stillGrid,
  Sandbox,
  drawClientGraph,
  duration,
  withCode,
  element: html,
  action: button,
};

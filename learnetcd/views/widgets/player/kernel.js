// The connection between a widget and its kernel.

/** anywidget's hook, which must not wait for the kernel. @type {(context: {model: Model}) => void} */
export const initialize = ({ model }) => void connect(model);

/** Adjust Jupyter's own model of a widget. The book has none. @param {Model} model */
export async function connect(model) {
  const widget = await model.widget_manager?.get_model(model.get("_comm_id"));
  if (!widget?.comm) return;

  // anywidget removes the listener with which Jupyter marks the views of a kernel that has ended.
  // The mark replaces them with their stills (`../still.css`).
  widget.on("comm_live_update", async () => {
    for (const { el } of await Promise.all(Object.values(widget.views ?? {})))
      el.classList.toggle("jupyter-widgets-disconnected", !widget.comm_live);
  });

  // A cell may be waiting for a click on real members, so their clicks need a thread of their own
  // (a subshell). Since version 4.7, JupyterLab queues them after the cell unless a widget asks for one.
  const comm = widget.comm.jsServicesComm;
  if (model.get("shown")?.live && comm?.commsOverSubshells === "disabled")
    comm.commsOverSubshells = "perComm";

  // anywidget 0.11 drops every message from the kernel if this module took more than two seconds to load,
  // which happens on a slow computer. So the messages go straight to the handler of Jupyter's base model.
  const handle = Object.getPrototypeOf(Object.getPrototypeOf(widget))._handle_comm_msg;
  if (!handle) return;
  widget.comm.on_msg(handle.bind(widget));
  model.send({ resend: true }); // an update may have been dropped already
}

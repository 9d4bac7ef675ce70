// Python beside a page: a worker that loads it, and passes requests on (`in_page.py`). A worker, so that the
// page still scrolls and answers while Python computes.
import { loadPyodide } from "./pyodide.mjs";

const started = (async () => {
  const python = await loadPyodide({ packages: [] });
  // The reader's folder of lessons stays in this browser.
  const { FS } = python;
  FS.mkdir("/lessons");
  FS.mount(FS.filesystems.IDBFS, { autoPersist: true }, "/lessons");
  await new Promise((done) => FS.syncfs(true, done));
  const source = await fetch("learnetcd.zip");
  python.unpackArchive(await source.arrayBuffer(), "zip");
  return python.pyimport("learnetcd_book.in_page");
})();

// One after the other, in the order in which they were sent.
let last = started;
addEventListener("message", ({ data: { id, request } }) => {
  last = last.then(async () => {
    const page = await started;
    try {
      postMessage({ id, reply: page.reply(JSON.stringify(request)) });
    } catch ({ message }) {
      // The page must not wait forever, and later requests must still be served.
      postMessage({ id, reply: JSON.stringify({ error: `Python failed: ${message.trim().split("\n").at(-1)}` }) });
    }
  });
});
started.then(() => postMessage({ ready: true }), (error) => postMessage({ failed: String(error) }));

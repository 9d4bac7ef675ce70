// A worker that loads Python and forwards the page's requests to it (`in_page.py`), so that the page stays
// responsive while Python runs.
import { loadPyodide } from "./pyodide.mjs";

const started = (async () => {
  const python = await loadPyodide({ packages: [] });
  // The reader's lesson folder is persisted in the browser.
  const { FS } = python;
  FS.mkdir("/lessons");
  FS.mount(FS.filesystems.IDBFS, { autoPersist: true }, "/lessons");
  await new Promise((done) => FS.syncfs(true, done));
  const source = await fetch("learnetcd.zip");
  python.unpackArchive(await source.arrayBuffer(), "zip");
  return python.pyimport("learnetcd_book.in_page");
})();

// Requests are handled one at a time, in order.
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

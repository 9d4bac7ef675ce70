// A worker that loads Python and forwards the page's requests to it (`in_page.py`), so that the page stays
// responsive while Python runs.
import { deleteSnapshot, findSnapshot, restoreSnapshot, saveSnapshot, startFresh } from "./snapshot.js";

const FOLDER = "/lessons"; // the reader's lesson folder, which is stored in the browser

// The site may have been rebuilt, so a cached file is used only if the server confirms it. Pyodide has no
// option for that, and fetches its own files. It also waits forever for one that fails, so we watch them.
const fetchAsUsual = fetch;
self.fetch = (address, options) => {
  const response = fetchAsUsual(address, { ...options, cache: "no-cache" });
  watch(response).catch(() => report("failed"));
  return response;
};

let isReady = false;
const report = (state, reason) => isReady || postMessage({ state, reason });

async function watch(download) {
  const response = await download;
  if (!response.ok) return report("failed", `The server responded with status ${response.status}.`);
  const reader = response.clone().body.getReader();
  while (!(await reader.read()).done) report("loading");
}

// Several tabs share the stored folder, and each has a copy in memory. Emscripten's own way to save makes
// the stored folder equal to that copy, which would erase the other tabs' work. So each request reloads the
// copy first, and afterwards stores only the files that it has changed.
function storage(FS) {
  const { IDBFS } = FS.filesystems;
  const call = (action) => new Promise((done, fail) => action((error, value) => (error ? fail(error) : done(value))));
  FS.mkdir(FOLDER);
  const { mount } = FS.mount(IDBFS, {}, FOLDER);
  const list = () => call((then) => IDBFS.getLocalSet(mount, then));
  let stored = { entries: {} };
  let isSaved = true;
  return {
    async load() {
      if (!isSaved) return; // the copy in memory is the only one
      await call((then) => IDBFS.syncfs(mount, true, then)).catch(() => {}); // `save` reports the failure
      stored = await list();
    },
    async save() {
      try {
        const [local, db] = [await list(), await call((then) => IDBFS.getDB(FOLDER, then))];
        await call((then) => IDBFS.reconcile(local, { type: "remote", db, entries: stored.entries }, then));
        isSaved = true;
      } catch {
        isSaved = false;
        deleteSnapshot(); // the reader's work needs the space more
      }
      return isSaved;
    },
  };
}

const BLOCK = 512; // a tar file consists of such blocks

// Downloads our own packages (`source_archive.py` describes the archive).
async function fetchBundle() {
  const response = await fetch("learnetcd.tgz");
  const bytes = await new Response(response.body.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
  const [version, ...files] = filesOfTar(new Uint8Array(bytes));
  return { version: new TextDecoder().decode(version.content), files };
}

// Each file has a ustar header. A block of zeros ends the archive.
function* filesOfTar(bytes) {
  const decoder = new TextDecoder();
  for (let start = 0; bytes[start]; ) {
    const field = (offset, length) => decoder.decode(bytes.subarray(start + offset, start + offset + length)).split("\0")[0];
    const [name, prefix, size] = [field(0, 100), field(345, 155), parseInt(field(124, 12), 8)];
    yield { path: prefix ? `${prefix}/${name}` : name, content: bytes.subarray(start + BLOCK, start + BLOCK + size) };
    start += BLOCK + Math.ceil(size / BLOCK) * BLOCK;
  }
}

function writeFiles(FS, { files }) {
  for (const { path, content } of files) {
    if (path.endsWith("/")) FS.mkdir(path);
    else FS.writeFile(path, content, { canOwn: true });
  }
}

// Returns a Python that has imported our code, from a snapshot if possible.
async function startPython() {
  const snapshot = await findSnapshot();
  const bundle = fetchBundle(); // while Pyodide loads
  bundle.catch(() => {}); // a failure is reported where the bundle is awaited
  try {
    const restored = snapshot && (await restoreSnapshot(snapshot));
    if (restored && snapshot.version === (await bundle).version) {
      writeFiles(restored.FS, await bundle); // a snapshot does not include files
      restored.runPython("from learnetcd_book import startup; startup.resume()");
      performance.mark("snapshot restored");
      return restored;
    }
  } catch (error) {
    console.warn("Python's snapshot was not restored:", error);
  }
  const python = await startFresh();
  writeFiles(python.FS, await bundle);
  python.runPython("from learnetcd_book import startup; startup.import_page()");
  saveSnapshot(python, (await bundle).version);
  return python;
}

const started = startPython().then((python) => ({
  page: python.pyimport("learnetcd_book.in_page"),
  files: storage(python.FS),
}));

const exercises = new Set(); // the clusters whose runs are saved

// Requests are handled one at a time, in order. The reply is sent once their files are stored.
let last = started;
addEventListener("message", ({ data: { id, request } }) => {
  last = last.then(async () => {
    const { page, files } = await started;
    if (request.tries) exercises.add(request.cluster);
    const usesFiles = request.cluster === undefined || exercises.has(request.cluster);
    if (usesFiles || request.scene) await files.load(); // a scene only reads the reader's methods
    let reply;
    try {
      reply = page.reply(JSON.stringify(request));
    } catch ({ message }) {
      // The page must not wait forever, and later requests must still be served.
      reply = JSON.stringify({ error: `Python failed: ${message.trim().split("\n").at(-1)}` });
      deleteSnapshot(); // in case it is the cause
    }
    // Merely opening an exercise writes files too.
    const isWork = ["answers", "draft", "text", "wants", "hears", "folder"].some((name) => request[name]);
    postMessage({ id, reply, isWork, isSaved: usesFiles ? await files.save() : undefined });
  });
});
started.then(() => {
  report("ready");
  isReady = true;
}, (error) => report("failed", String(error)));

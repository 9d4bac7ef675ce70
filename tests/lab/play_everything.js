// Opens a run in the site's Python, draws each of its beats on the page's `stage`, and returns its first stops.
// It throws on an error from Python, and on a banner other than a violated invariant.
async (request) => {
  window.worker ??= new Worker("_static/python/worker.js", { type: "module" });
  const ask = (request) =>
    new Promise((resolve, reject) => {
      worker.onerror = () => reject(new Error("the worker did not start"));
      worker.onmessage = ({ data: { reply, state, reason = "a download failed" } }) => {
        if (state === "loading" || state === "ready") return;
        const { error, shown } = state === "failed" ? { error: reason } : JSON.parse(reply);
        if (error) reject(new Error(error));
        else resolve(shown.stage);
      };
      worker.postMessage({ id: 0, request: { cluster: 0, ...request } });
    });
  const seek = (step) => ask({ hears: { stage: { do: "seek", step } } });

  // Python sends the beats on both sides of the current one.
  let script = await ask(request);
  const { stops } = script; // a long run gets more of them on the way
  const reach = script.first + script.beats.length - 1 - script.number;
  for (let number = script.number; number < script.stops.length; number++) {
    if (number >= script.first + script.beats.length) {
      script = await seek(script.stops[Math.min(number + reach, script.stops.length - 1)].step);
    }
    stage.show({ ...script, number });
    const banner = document.querySelector(".banner").textContent;
    if (banner !== stage.beat.after.violation) throw new Error(banner);
    if (stage.beat.last !== script.stops[number].step || !document.querySelector(".picture :is(.member, .board)")) {
      throw new Error(`beat ${number} is not drawn`);
    }
  }
  await seek(script.stops.at(-1).step);
  return stops;
}

// Follows the room's event stream, and reconnects when the connection is lost.

export const SILENCE_MS = 40_000; // the connection timeout; the server sends a heartbeat every 15 seconds
export const AGAIN_MS = 1000;

/**
 * @param {string} secret With the lecturer's secret, the server also sends `lecturer` and `screen`.
 * @param {Record<string, (data: never) => void>} handlers One for each kind of event.
 * @param {() => void} onLost
 */
export function follow(secret, handlers, onLost) {
  let room = ""; // the room's name, and the number of its events received so far
  let has = 0;
  const connect = () => {
    const source = new EventSource(`/news?room=${room}&after=${has}&secret=${secret}`);
    let heardAt = Date.now();
    const lose = () => {
      source.close();
      clearInterval(watchdog);
      onLost();
      setTimeout(connect, AGAIN_MS * (1 + Math.random())); // jitter, so that pages do not reconnect at once
    };
    // Compare with the clock, because timers do not run while a phone sleeps.
    const watchdog = setInterval(() => Date.now() - heardAt > SILENCE_MS && lose(), AGAIN_MS);
    for (const kind of ["beat", ...Object.keys(handlers)]) {
      source.addEventListener(kind, (event) => {
        heardAt = Date.now();
        const data = JSON.parse(event.data);
        if (kind === "message") [room, has] = data.begin ? [data.begin, 1] : [room, has + 1];
        handlers[kind]?.(/** @type {never} */ (data));
      });
    }
    source.onerror = lose;
  };
  connect();
}

let pressed = Promise.resolve();

/**
 * Press a key of the lecture from the lecturer's page or the projector. Keys arrive in order.
 * @param {string} secret
 * @param {"next" | "back" | "blank" | "address"} key
 */
export function press(secret, key) {
  const send = () =>
    fetch(`/keys/${secret}`, { method: "PUT", body: key, signal: AbortSignal.timeout(5000) });
  const ignore = () => {}; // the page already says that the connection is lost
  pressed = pressed.then(send).then(ignore, ignore);
}

// Follows the room's event stream, and reconnects when the connection is lost. All addresses are relative,
// so the pages work under any prefix.

export const SILENCE_MS = 40_000; // the connection timeout; the server sends a heartbeat every 15 seconds
export const AGAIN_MS = 1000;
/** The server sends `own` at once. If it takes longer than this, a proxy is buffering the stream. */
const BUFFERED_MS = 3000;
const LECTURER_POLL_MS = 250;

/**
 * @param {string} secret With the lecturer's secret, the server also sends `lecturer` and `screen`.
 * @param {Record<string, (data: never) => void>} handlers One for each kind of event.
 * @param {() => void} onLost
 */
export function follow(secret, handlers, onLost) {
  let room = ""; // the room's name, and the number of its events received so far
  let has = 0;
  let isPolling = false;
  const page = location.pathname.split("/").pop(); // the lecturer is told if the projector page is gone
  const connect = () => {
    const query = `room=${room}&after=${has}&secret=${encodeURIComponent(secret)}&page=${page}`;
    const source = new EventSource(`news?${query}${isPolling ? "&once=1" : ""}`);
    let heardAt = Date.now();
    let hasCaughtUp = false;
    /** @param {number} delayMs */
    const reconnect = (delayMs) => {
      source.close();
      clearInterval(watchdog);
      setTimeout(connect, delayMs);
    };
    const lose = () => {
      onLost();
      reconnect(AGAIN_MS * (1 + Math.random())); // jitter, so that pages do not reconnect at once
    };
    // Compare with the clock, because timers do not run while a phone sleeps.
    const watchdog = setInterval(() => {
      const silence = Date.now() - heardAt;
      if (!isPolling && !hasCaughtUp && silence > BUFFERED_MS) {
        isPolling = true;
        reconnect(0);
      } else if (silence > (isPolling ? SILENCE_MS / 4 : SILENCE_MS)) lose();
    }, AGAIN_MS);
    for (const kind of new Set(["beat", "own", ...Object.keys(handlers)])) {
      source.addEventListener(kind, (event) => {
        heardAt = Date.now();
        const data = JSON.parse(event.data);
        if (kind === "message") [room, has] = data.begin ? [data.begin, 1] : [room, has + 1];
        hasCaughtUp ||= kind === "own";
        if (kind === "own" && isPolling) reconnect(secret ? LECTURER_POLL_MS : AGAIN_MS);
        handlers[kind]?.(/** @type {never} */ (data));
      });
    }
    source.onerror = lose;
  };
  connect();
}

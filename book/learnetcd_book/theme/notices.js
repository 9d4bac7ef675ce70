// Notices at the bottom of the page, and the one that says that the site has been updated.
//
// A browser must not combine the files of two builds. So a page adds its `VERSION` to the address of each file
// that it loads, which bypasses older copies in the cache. The server may still have a newer build than the
// page, so the page compares their versions whenever it has loaded a recording or Python.

const notices = document.body.appendChild(element("div", { className: "notices" }));

// Full screen hides the rest of the page.
addEventListener("fullscreenchange", () => (document.fullscreenElement ?? document.body).append(notices));

function notify(notice, ...parts) {
  notice.replaceChildren(...parts);
  notices.append(notice);
}

const closeButton = (notice) => action("Close", () => notice.remove());

const versioned = (path) => new URL(`${path}?v=${VERSION}`, here);

const updated = element("div", { role: "alert" });

async function checkVersion() {
  if (location.protocol === "file:" || updated.isConnected) return;
  try {
    const response = await fetch(new URL("version.txt", here), { cache: "no-store" });
    if (!response.ok || (await response.text()) === VERSION) return;
    await (await fetch(here, { cache: "reload" })).blob(); // a reload could take this script from the cache
  } catch {
    return; // offline, so nothing newer was loaded
  }
  const reload = action("Reload", () => location.reload());
  const kept = HAS_PYTHON ? " Your answers and code are kept." : "";
  notify(updated, `This site has been updated, and the page may not work until you reload it.${kept} `, reload);
}

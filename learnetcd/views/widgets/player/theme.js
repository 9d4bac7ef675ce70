// The theme: a widget is light or dark like the page around it, whatever the system prefers.

/** Keep an element's `data-theme`, which selects its colors (`../styles.py`), equal to the page's theme.
 * A style sheet cannot do this, because each host marks its theme differently, and marimo's mark is outside
 * the widget's shadow root.
 * @param {HTMLElement} element @returns {() => void} Stops following. */
export function followTheme(element) {
  const update = () => {
    const theme = pageTheme();
    if (element.dataset.theme !== theme) element.dataset.theme = theme; // it may be the observed body
  };
  const observer = new MutationObserver(update);
  for (const root of [document.documentElement, document.body]) observer.observe(root, { attributes: true });
  const system = matchMedia("(prefers-color-scheme: dark)");
  system.addEventListener("change", update);
  update();
  return () => {
    observer.disconnect();
    system.removeEventListener("change", update);
  };
}

/** Our site, marimo and JupyterLab name their theme. Any other page is dark if its text is bright. */
function pageTheme() {
  const { theme, jpThemeLight } = document.body.dataset;
  if (jpThemeLight) return jpThemeLight === "true" ? "light" : "dark";
  if (theme) return theme;
  const color = getComputedStyle(document.body).color.match(/^rgba?\((\d+), (\d+), (\d+)/);
  if (!color) return "auto";
  const [red, green, blue] = color.slice(1).map(Number);
  return (red + green + blue) / 3 > 128 ? "dark" : "light";
}

// Draws the boards of each script on the page's `stage`, and reports parts that overlap or leave the picture,
// text that leaves its part, and boards that had to be shrunk.
async (json) => {
  const PARTS = ".board :is(.card, .value, .label, .pill, .notes, .held, .bar)";
  const found = [];
  const isInside = (box, outer) =>
    box.left >= outer.left - 2 && box.right <= outer.right + 2 && box.top >= outer.top - 2 && box.bottom <= outer.bottom + 2;
  const touch = (a, b) => a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1;
  const picture = document.querySelector(".picture");
  const zoom = Number.parseFloat(getComputedStyle(picture).fontSize) / 16;
  // A banner and the boards of a run change the height, and the picture must notice that.
  const settle = async () => {
    for (let n = 0; n < 3; n++) await new Promise(requestAnimationFrame);
  };
  for (const script of JSON.parse(json)) {
    for (const [number, { last }] of script.beats.entries()) {
      const height = picture.clientHeight;
      stage.show({ ...script, number });
      if (number === 0 || picture.clientHeight !== height) await settle();
      const report = (problem) => found.push(`${script.title}, step ${last}: ${problem}`);
      const scale = picture.querySelector(".board").getScreenCTM().a / zoom;
      if (scale < 0.995) report(`shrunk to ${scale.toFixed(2)}`);
      const parts = [...picture.querySelectorAll(PARTS)].map((node) => [node, node.firstChild.getBoundingClientRect()]);
      const badge = document.createRange();
      badge.selectNodeContents(picture.querySelector(".switch"));
      parts.forEach(([node, box], index) => {
        const name = `"${node.textContent}"`;
        if (!isInside(box, picture.getBoundingClientRect())) report(`${name} leaves the picture`);
        if (touch(box, badge.getBoundingClientRect())) report(`${name} overlaps the badge`);
        for (const text of node.querySelectorAll("text")) {
          if (!isInside(text.getBoundingClientRect(), box)) report(`${name} is too small for its text`);
        }
        for (const [other, otherBox] of parts.slice(index + 1)) {
          if (touch(box, otherBox)) report(`${name} overlaps "${other.textContent}"`);
        }
      });
    }
  }
  return found;
}

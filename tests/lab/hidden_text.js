// Scrolls through a page, and reports the text that is clipped, or covered by something else.
async (optional) => {
  const SLACK = 2;
  const name = (element) => [element.localName, ...element.classList].join(".");
  const ancestors = (element) => (element ? [element, ...ancestors(element.parentElement)] : []);

  /** Text for screen readers is in a box of one pixel. */
  const isMeantToBeSeen = (element) =>
    element.checkVisibility({ opacityProperty: true, visibilityProperty: true }) &&
    !element.closest(optional) &&
    !ancestors(element).some((one) => one.offsetWidth <= 1 && getComputedStyle(one).position === "absolute");

  /** The middle of each line of a text, without the space above and below its letters. */
  function linesOf(node) {
    const range = new Range();
    range.setStart(node, node.data.search(/\S/));
    range.setEnd(node, node.data.trimEnd().length);
    const lines = [...range.getClientRects()].filter(({ width }) => width > 2 * SLACK);
    return lines.map(({ x, y, width, height }) => new DOMRect(x, y + height / 4, width, height / 2));
  }

  /** The ancestor that cuts off a line along one axis, where no scrolling reveals it. */
  function clipper(element, line, [start, end, overflow, scrolled]) {
    let [from, to] = [line[start], line[end]];
    for (const box of ancestors(element).slice(0, -2)) {
      const style = getComputedStyle(box);
      if (style.textOverflow === "ellipsis" && start === "left") return null; // it says that there is more
      if (style[overflow] === "visible" || style.display === "inline") continue;
      const edges = box.getBoundingClientRect();
      const scrolls = ["auto", "scroll"].includes(style[overflow]);
      const isReversed = start === "top" && style.flexDirection === "column-reverse";
      if (from + box[scrolled] < edges[start] - SLACK && !isReversed) return box;
      if (!scrolls && to > edges[end] + SLACK) return box;
      if (scrolls) [from, to] = [edges[start], edges[end]];
    }
    const page = document.documentElement;
    const isOutside = from + page[scrolled] < -SLACK || (start === "left" && to > page.clientWidth + SLACK);
    return isOutside ? page : null;
  }

  function isOpaque(element) {
    const style = getComputedStyle(element);
    const isShape = element instanceof SVGGeometryElement;
    const color = isShape ? style.fill : style.backgroundColor;
    const alpha = color === "none" ? 0 : Number(/(?:rgba\(.*, |\/ )([\d.]+)\)/.exec(color)?.[1] ?? 1);
    return alpha * style.opacity * (isShape ? style.fillOpacity : 1) > 0.5;
  }

  /** What is painted over a line that is in view. Text can be scrolled out from under a fixed bar. */
  function cover(element, line) {
    const scrollsAway = (over) =>
      ancestors(over).some((one) => !one.contains(element) && /fixed|sticky/.test(getComputedStyle(one).position));
    for (const x of [line.left + SLACK, line.left + line.width / 2, line.right - SLACK]) {
      const stack = document.elementsFromPoint(x, line.top + line.height / 2);
      const above = stack.slice(0, Math.max(0, stack.indexOf(element)));
      const over = above.find((one) => !element.contains(one) && isOpaque(one) && !scrollsAway(one));
      if (over) return over;
    }
    return null;
  }

  const found = new Set();
  function check(node) {
    const element = node.parentElement;
    const { top, bottom } = element.getBoundingClientRect();
    if (bottom > innerHeight || top < 0) scrollBy({ top: top - innerHeight / 4, behavior: "instant" });
    const words = `"${node.data.trim().slice(0, 40)}" in ${name(element)}`;
    for (const line of linesOf(node)) {
      const box =
        clipper(element, line, ["left", "right", "overflowX", "scrollLeft"]) ??
        clipper(element, line, ["top", "bottom", "overflowY", "scrollTop"]);
      const over = box ? null : cover(element, line);
      if (box) found.add(`${words} is clipped by ${name(box)}`);
      if (over) found.add(`${words} is covered by ${name(over)}`);
    }
  }

  // A stage adapts to its width in one frame, and draws in the next.
  for (let frame = 0; frame < 4; frame++) await new Promise(requestAnimationFrame);
  const probing = new CSSStyleSheet(); // `elementsFromPoint` skips whatever ignores the pointer
  probing.replaceSync("* { pointer-events: auto !important; transition: none !important }");
  document.adoptedStyleSheets.push(probing);
  const scrolled = scrollY;
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const node = texts.currentNode;
    if (node.data.trim() && isMeantToBeSeen(node.parentElement)) check(node);
  }
  // No frame is painted in between, so the scrolling loads nothing.
  scrollTo({ top: scrolled, behavior: "instant" });
  document.adoptedStyleSheets.pop();
  return [...found];
}

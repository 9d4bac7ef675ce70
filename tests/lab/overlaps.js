// Draws frames on the page's `stage`, and reports shapes that overlap or leave the picture, and text that
// leaves its shape, and messages that rest beyond a cut.
async (json) => {
  const SHAPES = `.disc, .crown, .vote rect, .client rect, .message:not(.dot) :is(rect, .arrow), .slot rect,
    .empty rect, .count, .switch span:last-child`;
  const TEXTS = ".tile > text, .message text, .client text, .tag.vote text, .yes text, .trouble text";
  const found = [];
  const measure = (selector) => [...document.querySelectorAll(selector)].map((node) => [node, node.getBoundingClientRect()]);
  const isInside = (box, outer, slack) =>
    box.left >= outer.left - slack && box.right <= outer.right + slack && box.top >= outer.top - slack && box.bottom <= outer.bottom + slack;
  // A disc is a point with a radius.
  const outline = (node, { x, y, width, height }) => {
    const r = node.matches(".disc") ? width / 2 : 0;
    return { x: x + width / 2, y: y + height / 2, w: r ? 0 : width / 2, h: r ? 0 : height / 2, r };
  };
  let height = 0;
  for (const { title, layers, button, frame, forms } of JSON.parse(json)) {
    const beat = { first: 0, last: 0, caption: "", why: "", before: frame, ready: frame, after: frame, flights: [], forms };
    stage.show({ title, layers, stops: [{ step: 0, label: "" }], number: 0, first: 0, beats: [beat], switch: button, other: {} });
    // The height depends on the banner and on the number of members, and the picture must notice that.
    const { clientHeight } = document.querySelector(".picture");
    if (clientHeight !== height) for (let n = 0; n < 3; n++) await new Promise(requestAnimationFrame);
    height = clientHeight;
    const report = (...nodes) =>
      found.push(`${title}, step ${frame.step}: ${nodes.map((one) => `${one.tagName} ${one.parentNode.textContent}`)}`);
    const [[, area]] = measure(".picture");
    const shapes = measure(SHAPES).filter(([, box]) => box.width).map(([node, box]) => {
      if (!isInside(box, area, 0)) report(node);
      return { node, owner: node.closest(".member, .message"), ...outline(node, box) };
    });
    shapes.forEach((a, index) => {
      for (const b of shapes.slice(index + 1)) {
        if (a.owner && a.owner === b.owner) continue;
        const dip = [a, b].some(({ owner }) => owner?.matches(".arrived")) ? 6 : 1; // it lies on its receiver's rim
        const [dx, dy] = [Math.abs(a.x - b.x) - a.w - b.w, Math.abs(a.y - b.y) - a.h - b.h];
        const touch = a.r + b.r ? Math.hypot(Math.max(0, dx), Math.max(0, dy)) < a.r + b.r - dip : dx < -1 && dy < -1;
        if (touch) report(a.node, b.node);
      }
    });
    for (const { id, sender, receiver } of [...frame.messages, ...(frame.lost ?? [])]) {
      const link = frame.links.find(({ a, b }) => a === Math.min(sender, receiver) && b === Math.max(sender, receiver));
      if (!link || (sender === link.a ? link.a_to_b : link.b_to_a)) continue;
      for (const [node, box] of measure(`[data-element="message-${id}"] rect`)) {
        const at = outline(node, box);
        const [behind, ahead] = [sender, receiver]
          .map((member) => outline(...measure(`[data-element="member-${member}"] .disc`)[0]))
          .map(({ x, y }) => Math.hypot(x - at.x, y - at.y));
        if (behind >= ahead) found.push(`${title}, step ${frame.step}: ${id} rests beyond a cut`);
      }
    }
    for (const [node, box] of measure(TEXTS)) {
      if (box.width && !isInside(box, node.parentNode.querySelector("rect").getBoundingClientRect(), 2)) report(node);
    }
  }
  return found;
}

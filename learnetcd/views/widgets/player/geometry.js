// Geometry: numbers, points and boxes.

/** @type {(value: number, least: number, most: number) => number} */
export const clamp = (value, least, most) => Math.max(least, Math.min(value, most));

/** @type {(numbers: number[]) => number} */
export const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);

/** @type {(from: number, to: number, part: number) => number} */
export const mix = (from, to, part) => from + (to - from) * part;

/** @type {(from: Point, to: Point, part: number) => Point} */
export const between = (from, to, part) => ({ x: mix(from.x, to.x, part), y: mix(from.y, to.y, part) });

/** @type {(from: Point, to: Point) => number} */
export const distance = (from, to) => Math.hypot(to.x - from.x, to.y - from.y);

/** The point at a distance from `from`, toward `to`. @type {(from: Point, to: Point, length: number) => Point} */
export const toward = (from, to, length) => between(from, to, length / (distance(from, to) || 1));

/** The point between `from` and `to` that is nearest to `point`. @type {(from: Point, to: Point, point: Point) => Point} */
export function nearest(from, to, point) {
  const product = (point.x - from.x) * (to.x - from.x) + (point.y - from.y) * (to.y - from.y);
  return between(from, to, clamp(product / distance(from, to) ** 2, 0, 1));
}

/** The direction from one point to another. @type {(from: Point, to: Point) => number} */
export const degrees = (from, to) => (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;

/** The angles of a polygon's corners, clockwise from the top. @param {number} count */
export const anglesOf = (count) => Array.from({ length: count }, (_, index) => (2 * Math.PI * index) / count);

/** @type {(one: Box, other: Box) => boolean} */
export const overlap = (one, other) =>
  Math.abs(one.x - other.x) < (one.width + other.width) / 2 &&
  Math.abs(one.y - other.y) < (one.height + other.height) / 2;

/** @type {(box: Box, center: Point, radius: number) => boolean} */
export const touches = (box, center, radius) =>
  Math.hypot(
    Math.max(0, Math.abs(box.x - center.x) - box.width / 2),
    Math.max(0, Math.abs(box.y - center.y) - box.height / 2),
  ) < radius;

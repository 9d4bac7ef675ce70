// The layout: where the members, the client, the logs and the meters are, for a given size.
// The picture is laid out for its actual size and is never shrunk, so text keeps its 13 px.
//
//     wide:  | cluster | logs   |        narrow:  | cluster |
//            |         | meters |                 | logs    |
//                                                 | meters  |

import { anglesOf, clamp, touches } from "./geometry.js";
import { NAMES } from "./log_columns.js";

export const CLIENT = 0;

/** Below this width, the logs and the meters go under the cluster. */
export const NARROW = 600;

/** @type {(width: number, height: number) => boolean} */
export const isStacked = (width, height) => width < NARROW && height > 0.8 * width;

const MARGIN = 14;
const HEADER = 22;
const METER = 82;
const VALUE = 40;
const ROOMY_ROW = 47;
const NARROW_ROW = 32;
export const STORES = 112;
const FOOTER = 18;
/** The stores are left out if the logs, with their names, would keep less than this. */
const LOGS_BESIDE_STORES = 200;
/** A lecture has stores only if they are its subject, so there two entries will do. */
const LOGS_BESIDE_QUESTION = 126;
/** On a projector, the ring keeps this much farther from the window's edge. */
const EDGE = 14;
/** In a narrower ring, as a 4:3 projector would have, the labels of messages cover the members. */
const LEAST_STEADY_WIDTH = 350;
/** How far a label reaches into its member's disc. On a projector, it keeps clear of the timer instead. */
const DOCKED = 4;
/** The room for logs with one wide column and four narrow ones. */
const FIVE_ENTRIES = 246;
/** The corner that a client with a long request can fill. */
const LARGEST_CLIENT = { x: 72, y: 53, width: 124, height: 88 };

/**
 * @param {number} width
 * @param {number} height
 * @param {number[]} ids The members.
 * @param {string[]} layers
 * @param {number} logsWidth The width in which every entry would have its text.
 * @param {number} [steadyWidth] The cluster keeps this width, whatever appears beside it.
 * @param {number} [stores] The width that the stores want, if the run has them.
 */
export function layOut(width, height, ids, layers, logsWidth, steadyWidth, stores = 0) {
  const hasLogs = layers.includes("logs");
  const hasPanel = hasLogs || layers.includes("votes") || Boolean(steadyWidth);
  const isNarrow = !steadyWidth && isStacked(width, height);
  const tallest = isNarrow ? NARROW_ROW : 56;
  const wantsStores = hasLogs && stores > 0;
  const forRows = height - HEADER - METER - MARGIN - 8;
  // The legend, or the line of indexes, takes no room that the rows need for two lines.
  const wantsFooter = wantsStores || (hasLogs && !isNarrow);
  const footer = wantsFooter && forRows - FOOTER >= ROOMY_ROW * ids.length ? FOOTER : 0;
  const row = isNarrow ? tallest : Math.min(tallest, (forRows - footer) / ids.length);
  const logsHeight = hasLogs ? HEADER + row * ids.length + footer + 6 : 0;
  const wantedWidth = row < NARROW_ROW ? STORES : stores; // a narrow store needs two lines
  const withStores = wantsStores && sideWithStores(width, ids.length, wantedWidth);
  const beside = withStores || sideWidth(width, hasLogs, logsWidth);
  const side = steadyWidth ? width - Math.max(steadyWidth, LEAST_STEADY_WIDTH) : beside;
  const below = logsHeight + (layers.includes("votes") ? METER : 0) + (hasLogs ? 0 : 20);
  const cluster = {
    width: hasPanel && !isNarrow ? width - side : width,
    height: hasPanel && isNarrow ? height - below : height - (layers.includes("values") ? VALUE : 0),
  };
  const panel = isNarrow
    ? { left: MARGIN, top: cluster.height, width: width - 2 * MARGIN }
    : { left: cluster.width + 4, top: hasLogs ? MARGIN : 0, width: side - MARGIN - 4 };
  const leastLogs = steadyWidth ? LOGS_BESIDE_QUESTION : LOGS_BESIDE_STORES;
  // With this layer, the stores are the evidence, so it is the entries that give way.
  const widthIfCrowded = layers.includes("stores") ? panel.width - NAMES : 0;
  const fittedWidth = panel.width - wantedWidth >= leastLogs ? wantedWidth : widthIfCrowded;
  const storesWidth = wantsStores ? fittedWidth : 0;

  const isCrowded = ids.length > 5 || (ids.length > 3 && cluster.width < 460) || cluster.height < 300;
  const radius = ids.length > 5 && cluster.width < 420 ? 28 : isCrowded ? 37 : 45;
  const edge = steadyWidth ? EDGE : 0;
  const corners = ring(ids.length, cluster.width - edge, cluster.height - edge, radius + 20);
  const inset = corners.map(({ x, y }) => ({ x: x + edge, y }));
  const centers = belowClient(inset, radius, { height: cluster.height - edge });
  // A projector's ring cannot widen, so its client narrows. In the middle, it would look like a hub.
  const cornerMargins = steadyWidth && ids.length > 3 ? 27 : 24;
  const cornerWidth = clamp(cluster.width / 2 - radius - cornerMargins, 84, isNarrow ? 108 : 124);
  const corner = { x: cornerWidth / 2 + (isNarrow ? 6 : 10), y: 40, width: cornerWidth, height: 62 };
  const isTaken = centers.some(({ x, y }) => touches(corner, { x, y: y - 6 }, radius + 16));
  const client =
    isTaken && ids.length > 3 ? { ...corner, x: cluster.width / 2, y: cluster.height / 2 + 8 } : corner;
  const points = new Map(ids.map((id, index) => [id, centers[index]]));
  return {
    width,
    height,
    ids,
    hasLogs,
    hasPanel,
    isProjected: Boolean(steadyWidth),
    cluster,
    radius,
    /** The radius of a member with its timer. */
    reach: radius + 12,
    /** How near a label comes to its member's center. */
    rim: steadyWidth ? radius + 11 : radius - DOCKED,
    client,
    /** The client is drawn only with a request, as in a still. @type {(frame: Frame) => boolean} */
    showsClient: (frame) => layers.includes("client") && frame.shows_client && frame.clients.length > 0,
    /** Whether a box is inside the cluster's area. @type {(box: Box) => boolean} */
    holds: ({ x, y, width: across, height: down }) =>
      Math.min(x, cluster.width - x) > across / 2 && Math.min(y, cluster.height - y) > down / 2,
    /** With this many members, labels are shorter. */
    isLarge: ids.length > 5,
    /** The center of a member or of the client. @type {(id: number) => Point} */
    at: (id) => points.get(id) ?? client,
    logs: { ...panel, width: panel.width - storesWidth, top: panel.top + HEADER, row },
    storesWidth,
    footer,
    meters: { ...panel, top: panel.top + logsHeight, height: height - panel.top - logsHeight - 4 },
  };
}

/** The room beside the cluster for both logs and stores, or 0.
 * @type {(width: number, members: number, stores: number) => number} */
function sideWithStores(width, members, stores) {
  // In less room, a large ring would push the client into its middle, on top of the links.
  const cluster = members > 3 ? 404 : 360;
  const least = LOGS_BESIDE_STORES + MARGIN + 4;
  if (width - least - stores < cluster) return 0;
  return Math.max(
    Math.min(least + STORES + 50, width - cluster),
    sideWidth(width, true, Number.POSITIVE_INFINITY),
  );
}

/** The room beside the cluster. It has only two sizes, so that the ring does not move with each new entry.
 * @type {(width: number, hasLogs: boolean, logsWidth: number) => number} */
function sideWidth(width, hasLogs, logsWidth) {
  const usual = clamp(width * 0.38, 220, hasLogs ? 420 : 340);
  if (!hasLogs || logsWidth <= usual - MARGIN - 4 || width < 570) return usual;
  const cluster = clamp(width / 2, 420, 560);
  return Math.max(usual, FIVE_ENTRIES, width - cluster);
}

/** Move a narrow ring down, if there is room, to keep it out of the client's corner.
 * @type {(centers: Point[], radius: number, cluster: {height: number}) => Point[]} */
function belowClient(centers, radius, { height }) {
  if (!centers.some((center) => touches(LARGEST_CLIENT, center, radius + 12))) return centers;
  const spare = height - Math.max(...centers.map(({ y }) => y)) - radius - 24;
  const shift = clamp(spare, 0, LARGEST_CLIENT.height);
  return centers.map(({ x, y }) => ({ x, y: y + shift }));
}

/**
 * The corners of a polygon that fills an area, clockwise from the top.
 * @type {(count: number, width: number, height: number, margin: number) => Point[]}
 */
function ring(count, width, height, margin) {
  const stretch = count > 3 || height < 300 ? 2.1 : 1.5;
  const across = Math.min(width - 2 * margin, (height - 2 * margin) * stretch);
  if (count <= 2) {
    const offsets = count === 1 ? [0] : [-0.5, 0.5];
    return offsets.map((offset) => ({ x: width / 2 + offset * across, y: height * 0.56 }));
  }
  const angles = anglesOf(count);
  const down = Math.min(height - 2 * margin - 8, across * 1.05);
  const right = Math.max(...angles.map(Math.sin));
  const bottom = Math.max(...angles.map((angle) => 1 - Math.cos(angle)));
  return angles.map((angle) => ({
    x: width / 2 + (across / 2) * (Math.sin(angle) / right),
    y: (height - down) / 2 + down * ((1 - Math.cos(angle)) / bottom),
  }));
}

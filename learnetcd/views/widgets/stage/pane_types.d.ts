// The JSON forms of `learnetcd/views/widgets/controls/` and of `learnetcd/views/pages/page.py`.

interface Target {
  kind: string;
  member?: number;
  index?: number;
  name?: string;
}

interface PaneState {
  name: string;
  title: string;
  /** The tab under which the page opens, and the title of each tab. */
  tab: string;
  tabs: Record<string, string>;
  step: number;
  /** The member that the page shows, or 0 if it offers no others. */
  member: number;
  offers: { label: string; command: Command }[];
  page?: Page;
  diagram?: DiagramState;
}

interface Page {
  heading?: string;
  blocks: PageBlock[];
  cursor?: Target | null;
  starts_over: boolean;
  outline?: Outline | null;
}

interface Outline {
  title: string;
  rows: { task: string; calls: [label: string, target: Target][] }[];
  selected: Target;
  sentence: string;
  waiting: [task: string, label: string][];
}

type PageBlock =
  | { kind: "heading" | "divider" | "command"; text: string }
  | { kind: "paragraph"; text: string; style: string }
  | { kind: "clause"; text: string; holds: boolean }
  | { kind: "table"; rows: PageRow[] }
  | { kind: "code"; code: CodeView }
  | { kind: "listing"; lines: string[]; shows_end: boolean }
  | { kind: "bytes"; fields: PageField[] };

interface PageRow {
  text: string;
  style: string;
  target: Target | null;
  label: string;
  label_style: string;
  note: string;
  note_style: string;
  depth: number;
  max_lines: number | null;
  anchor: "" | "top" | "bottom";
}

interface PageField {
  hex: string;
  size: number;
  name: string;
  text: string;
  depth: number;
  is_default: boolean;
}

interface PickerState {
  key: string;
  typed: string;
  title: string;
  choices: { text: string; note: string; group: string }[];
  takes_text: boolean;
}

/** The ID of a member, or the name of a client. */
type Party = number | string;

interface DiagramState {
  /** The members from left to right. */
  order: number[];
  rows: DiagramRow[];
  forms: Record<string, string[]>;
  selected: string;
  chain: string[];
}

interface DiagramRow {
  lifelines: { member: number; name: string; process: string; leads: boolean }[];
  marks: DiagramMark[];
  /** The members that have the wall of a partition on their left. */
  walls: number[];
  waited_ms: number;
  /** Why the arrows in the row above are late, and between whom to write that. */
  remark?: { text: string; parties: Party[] };
}

interface MarkBase {
  id: string;
  step: number;
  target: Target;
  text: string;
}

interface DiagramArrow extends MarkBase {
  shape: "arrow";
  kind: string;
  sender: Party;
  receiver: Party;
  origin: string;
  ending: string;
  delay: string;
}

type DiagramMark =
  | DiagramArrow
  | (MarkBase & { shape: "note"; party: Party; tone: string })
  | (MarkBase & { shape: "divider"; tone: string });

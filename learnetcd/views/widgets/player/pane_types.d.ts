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
  /** If the student has yet to write the page's method, the note that replaces it. */
  fold?: string;
  diagram?: DiagramState;
}

interface Page {
  heading?: string;
  blocks: PageBlock[];
  cursor?: Target | null;
  starts_over: boolean;
  outline?: Outline | null;
  note?: string;
  method?: string;
  counterpart?: string;
  folded?: PageBlock[];
  full?: Page | null;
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

/** Its coordinates are those of the image. */
interface DiagramState {
  svg: string;
  width: number;
  height: number;
  /** The width at which its labels are as large as those in the picture. */
  least_pixels: number;
  names_bottom: number;
  /** Where the latest action on a quiet cluster begins, or 0. */
  page_top: number;
  lanes: [name: string, x: number][];
  steps: { number: number; label: string; is_current: boolean; top: number; bottom: number }[];
  marks: { id: string; label: string; points: string; target: Target }[];
  selected: string;
  /** The IDs of the selected mark and of its causes. */
  chain: string[];
}

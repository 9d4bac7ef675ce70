// The JSON form of `learnetcd/view_model/model/beat.py`, which documents each field, and the types
// that the modules of this folder share.

interface Tile {
  index: number;
  term: number;
  text: string;
  state: "memory" | "disk" | "committed";
  conflicts: boolean;
  was?: string;
}

interface Meter {
  text: string;
  kind: "votes" | "commit" | "read";
  owner: number;
  slots: number;
  needed: number;
  yes: number[];
  no: number[];
  reached: boolean;
  heading: string;
  wordings: string[];
  index: number;
  group: string;
}

interface Member {
  id: number;
  name: string;
  role: string;
  membership: string;
  status: string;
  notes: string[];
  term: number;
  term_wordings?: string[];
  timer_note?: string;
  was_term?: number;
  was_leader?: boolean;
  outdated?: boolean;
  up: boolean;
  paused: boolean;
  voted_for: number;
  timer: number | null;
  timer_ms: number | null;
  timeout_ms: number;
  log: Tile[];
  last_index: number;
  commit_index: number;
  snapshot_index: number;
}

interface Link {
  a: number;
  b: number;
  a_to_b: boolean;
  b_to_a: boolean;
}

interface Message {
  term: number;
  id: string;
  kind: string;
  sender: number;
  receiver: number;
  label: string;
  detail: string;
  position: number;
  held: boolean;
}

interface StageClient {
  id: number;
  member: number;
  request: string;
  state: "waiting" | "ok" | "stale" | "failed" | "unknown" | "watching";
  response: string;
  status: string;
  name?: string;
  need?: Need;
  others?: string;
}

interface Need {
  client: number;
  wordings: string[];
  is_lost: boolean;
  read_index?: number;
}

interface Stores {
  keys: string[];
  headings: string[];
  rows: StoreRow[];
}

interface StoreRow {
  member: number;
  state: string;
  notes: string[];
  cells: string[];
  stale: boolean[];
}

interface Frame {
  stores?: Stores | null;
  needs?: Need[];
  follows_requests?: boolean;
  step: number;
  now_ms: number;
  members: Member[];
  links: Link[];
  groups: number[][];
  messages: Message[];
  clients: StageClient[];
  meters: Meter[];
  empty_meter?: Meter | null;
  first_index: number;
  last_index: number;
  violation: string;
  marks?: string[];
  diverges_at: number;
  shows_terms?: boolean;
  shows_client: boolean;
  tags?: { member: number; kind: string; wordings: string[]; is_redundant: boolean }[];
  pending?: { meter: string; member: number; reason: string }[];
  extra_votes?: number[];
  timer_scale_ms?: number;
  log_grid?: LogGrid | null;
  lost?: Message[];
  arrived?: Message[];
  message_texts?: { id: string; label: string; remark: string[] }[];
}

interface Flight {
  message: Message;
  departs: number;
  arrives: number;
  start: number;
  end: number;
  fate: "arrives" | "lost" | "travels";
}

/** The shorter forms of each long label, longest first. */
type LabelForms = Record<string, string[]>;

/** `Race` in `beats/race.py`. */
interface RacePlan {
  times_ms: number[];
  seconds: number;
  caption: string;
  racers: number[];
}

interface Beat {
  race?: RacePlan;
  is_idle?: boolean;
  /** The sentence without its suggestion, if it has one. */
  playing_sentence?: Beat["sentence"];
  forms?: LabelForms;
  first: number;
  last: number;
  kind: string;
  topic?: string;
  caption: string;
  sentence?: (string | { text: string; look: string; elements: string[] })[];
  subjects?: string[];
  own_elements?: string[];
  aside?: string;
  /** In the user's own run: each member's commit, match and next indexes, and whose the beat is about. */
  indexes?: Record<number, string>;
  lagging_member?: number;
  lead_in?: string;
  subject_index?: number;
  caption_step?: number;
  why: string;
  citation: string;
  before: Frame;
  ready: Frame;
  after: Frame;
  flights: Flight[];
  /** Each frame in between, as changes to the previous one. */
  waypoints?: [path: string, value: unknown][][];
  speed?: number;
  board?: Board | null;
  verdicts?: LogGrid | null;
  board_before?: Board | null;
  code?: CodeView | null;
}

// The JSON form of `learnetcd/view_model/model/log_grid.py`.

interface LogCell {
  index: number;
  term: number;
  text: string;
  state: "empty" | "snapshot" | "memory" | "disk";
  is_underlined: boolean;
  marks: string;
  is_outlined: boolean;
}

interface LogRow {
  member: number;
  name: string;
  role: string;
  cells: LogCell[];
  status: string;
  tone: string;
  note: string;
}

interface LogGrid {
  rows: LogRow[];
  indexes: number[];
  legend: [string, string][];
  summary: string;
}

// The JSON form of `learnetcd/view_model/code/view.py`.

interface CodeLine {
  number: number;
  text: string;
  ran: boolean;
  value: string;
  is_decisive: boolean;
  clauses: [boolean, string][];
  edit?: "" | "+" | "-";
}

interface CodeView {
  member: string;
  path: string;
  callers: [file: string, name: string][];
  function: string;
  lines: CodeLine[];
  summary: string;
}

// The JSON form of `learnetcd/view_model/model/board.py`.

type Tone = "plain" | "muted" | "good" | "active" | "bad";

interface BoardText {
  text: string;
  tone: Tone;
  style: "prose" | "code" | "struck" | "refusal";
}

interface BoardRing {
  fraction: number;
  text: string;
  was?: number | null;
}

interface BoardRow {
  id: string;
  label: string;
  card: { lines: BoardText[]; tone: Tone; ring: BoardRing | null } | null;
  group: string;
  notes: BoardText[];
  is_code: boolean;
  member: number;
}

interface BoardTile {
  id: string;
  row: string;
  first: number;
  last: number;
  text: string;
  tone: Tone;
  style: "filled" | "outline" | "dashed";
  was?: string;
}

interface BoardLine {
  id: string;
  row: string;
  first: number;
  last: number;
  tone: Tone;
  is_cursor: boolean;
}

interface BoardMarker {
  id: string;
  row: string;
  column: number;
  style: "dot" | "cross" | "divider";
  label: string;
  tone: Tone;
}

interface BoardArrow {
  id: string;
  source: string;
  target: string;
  label: string;
  tone: Tone;
  starts_vertically: boolean;
}

/** A `Plan` of `member_map/plan.py`, in pixels. An area is its left, top, right and bottom edge. */
type MapPlan = [
  width: number,
  height: number,
  frames: [id: string, kind: string, area: number[], tone: Tone, member: number][],
  arrows: [id: string, points: number[][], isInFlight: boolean][],
  words: [
    owner: string,
    font: MapFont,
    x: number,
    y: number,
    width: number,
    text: string,
    tone: Tone,
    term: number,
  ][],
  tiles: [id: string, area: number[], text: string][],
  roads: number[][][],
];
type MapFont = "title" | "heading" | "prose" | "code" | "item" | "label";
type BoardMaps = Record<"roomy" | "wide" | "tall" | "flat", MapPlan>;

interface Board {
  /** Only if it is the map of a member. */
  maps?: BoardMaps;
  /** Not 0 if its tiles are the stages of a request. */
  request?: number;
  forms?: LabelForms;
  axis: string;
  columns: string[];
  rows: BoardRow[];
  tiles: BoardTile[];
  lines: BoardLine[];
  bands: { id: string; first: number; last: number; style: "tinted" | "hatched" | "framed"; label: string }[];
  markers: BoardMarker[];
  arrows: BoardArrow[];
  description: string;
}

/** The beat that makes a scene's point, for a reader who has not started it. */
interface Poster {
  number: number;
  beat: Beat;
}

/** What `learnetcd/views/widgets/stage_script.py` sends: a run, or the part of it around one beat. */
interface Script {
  /** On a projector, all boards of the lecture's scene. */
  scene_boards?: SceneBoard[];
  title: string;
  /** Whose rules the members follow: `Raft paper`, `etcd 3.5`. */
  rules?: string;
  layers: string[];
  stops: { step: number; label: string; kind?: string; is_folded?: boolean }[];
  /** In a lecture, how fast the current beat's race runs: 0 while it is frozen, and null without one. */
  race_speed?: number | null;
  /** The current beat, as an index into `stops`. */
  number: number;
  /** The number of `beats[0]`. */
  first: number;
  beats: Beat[];
  /** Live members cannot go back. */
  is_live: boolean;
  /** Each beat's reason is shown below its caption, and the reader sets the pace. */
  is_guided?: boolean;
  /** Play keeps the author's pace, and shows no race of the timers. */
  is_scene?: boolean;
  /** The step with which the scene's script ends, if the run has followed it that far. */
  scene_end?: number | null;
  poster?: Poster | null;
  /** The name of the picture, such as `raft` or `store`. */
  picture?: string;
  /** The button that shows the same run in another picture. */
  /** The title of each picture, by its name. */
  pictures?: Record<string, string>;
  switch?: { picture: string; label: string } | null;
  /** The script of that picture, for a page without Python. */
  other?: Script;
  /** The number that the scrubber gives the opening beat; 1 by default. */
  counts_from?: number;
  /** The tiny edition has a fixed size, and can neither cut a single link nor delay a message. */
  is_tiny?: boolean;
  is_own?: boolean;
  /** The reader is stepping through calls, which only Python can retrace. */
  goes_back_by_call?: boolean;
  /** Only Python knows the next and the previous box of a request. */
  walks_boxes?: boolean;
  has_lit_box?: boolean;
  has_boxes_ahead?: boolean;
  /** In a lecture: the speed of Play, which the server drives, or 0 while it is paused. */
  play_speed?: number;
  /** Play goes on in spite of the notice. */
  keeps_playing?: boolean;
  /** The user has changed the run, and can take that back. */
  can_undo?: boolean;
  /** Why a command such as `restart member 2` would be refused at Python's current step. */
  obstacles?: Record<string, string>;
  /** The run has departed from the scene's script, so the rest of its story will not be told. */
  /** The current beat is one message or timer, and not a whole stop. */
  is_single_step?: boolean;
  has_left_scene?: boolean;
  /** Whether Python is there to continue the run and to change it. */
  interactive?: boolean;
  /** A recording serves the run, and Python would have to be downloaded first. */
  is_recorded?: boolean;
  /** While a prediction is open: the things that answer it, such as `member 2`. */
  choices?: string[];
  /** The code of each beat, for a page without Python. */
  code?: Page[];
  /** Python's open page, or null if the pane is closed. */
  pane?: PaneState | null;
  selected?: Target | null;
  /** The keys that Python handles, and those that open the picker. */
  keys?: string[];
  picker_keys?: string[];
  picker?: PickerState | null;
  /** What the smallest step is called, if it is not one message. */
  step_label?: string;
  /** Such as a watched value, or how much of a recording has loaded. */
  status?: string[];
  contrast?: Contrast | null;
  /** The script of an incident has no beats of its own. */
  incident?: Incident;
  goals?: Goal[];
  /** Without it, the stage offers no prompt. */
  prompt?: Partial<PromptState> | null;
  notice?: string;
  question?: { text: string; options: string[]; verdict: string } | null;
}

/** `OnCallView` of `learnetcd/views/controller/on_call.py`. */
interface Incident {
  heading: string;
  clock: string;
  title: string;
  text: string;
  graph: ClientGraph;
  goals: Goal[];
  notes: [kind: string, label: string, text: string][];
  hint_label: string;
  is_solved: boolean;
  can_undo: boolean;
  following: string;
  film: Script | null;
}

/** Something that the reader is asked to do; `learnetcd/stepping/stage/incidents/goals.py` tracks it. */
interface Goal {
  text: string;
  is_reached: boolean;
  /** For an exercise: what is still missing, or how the goal was reached. */
  note?: string;
  /** For a scene's goal: why an attempt has not reached it. */
  why?: string;
}

/** The etcdctl prompt at the current step. */
interface PromptState {
  /** The stage shows an exercise, whose task lists the commands to type. */
  is_exercise?: boolean;
  /** It is shown without being asked for. */
  is_open?: boolean;
  /** `label` is the start of the text, if that names a terminal. */
  lines: { kind: string; text: string; label?: string }[];
  ps1: string;
  history: string[];
  /** How many lines Python has received from the browser. */
  received: number;
  /** The step at which the last of those lines was typed. */
  typed_at?: number;
  /** The commands of a chapter's transcript, and the index of the next one. */
  commands: string[];
  position: number;
  /** The indexes of the commands that are lines of input for the command before them. */
  inputs?: number[];
  /** The next one is what the prompt waits for: a command, or a line of input. */
  is_next_ready?: boolean;
  /** The whole lines that complete the text of the last `complete` command. */
  completions: string[];
  /** The file that the latest line has opened in the editor. */
  open_file?: { step: number; path: string; text: string };
}

/** The first decision in which a learner's code differs from the reference. */
interface Contrast {
  moment: string;
  yours: string;
  reference: string;
}

/** One question of a lesson; `lessons/learnetcd_lessons/jupyter/prediction.py` builds it. */
interface Question {
  number: number;
  count: number;
  text: string;
  /** What will be done to the cluster. */
  commands: string;
  options: { text: string; feedback: string }[];
  right: number;
  script: Script;
  /** In a notebook: the answers that the reader has given so far. */
  earlier?: string;
}

/** A request to Python; `learnetcd/views/widgets/stage_bridge.py` lists them. */
interface Command {
  do: string;
  is_played?: boolean;
  shown_ms?: number;
  target?: string;
  words?: string;
  step?: number;
  picture?: string;
  index?: number;
  row?: Target;
}

interface Point {
  x: number;
  y: number;
}

/** A rectangle, by its center. */
interface Box extends Point {
  width: number;
  height: number;
}

interface Shape {
  tag: string;
  attributes: Record<string, string | number | undefined>;
  children: Shape[] | string;
}

type Layout = ReturnType<typeof import("./layout.js").layOut>;
interface Hop {
  frames: Pick<Beat, "before" | "ready" | "after">;
  /** When it begins, its timers have drained, its messages have arrived, and the cluster changes. */
  times: { begins: number; drained: number; receives: number; changes: number };
}

interface TimedFlight extends Flight {
  /** Each covers an equal share of its way. */
  moves: { from: number; until: number }[];
}

type Schedule = ReturnType<typeof import("./schedule.js").schedule>;

type Grid = ReturnType<typeof import("./board_grid.js").gridOf>;
type BoardSchedule = ReturnType<typeof import("./board.js").boardSchedule>;

/** One line of text, with its CSS classes. */
interface Span {
  text: string;
  /** The label that this is a line of, if that was shortened. */
  whole?: string;
  look: string;
  /** The width into which it is squeezed. */
  length?: number;
  /** Its font's size, if that is not its look's. */
  size?: number;
}

/** A rectangle on a board, with its text. */
interface Block extends Box {
  id: string;
  /** The ID of the board's part that it draws. */
  element?: string;
  look: string;
  spans: Span[];
  /** The distance of the text from the left edge. Without it, the text is centered. */
  indent?: number;
  /** The member that a click on it selects. */
  member?: number;
  ring?: BoardRing | null;
}

interface Stroke {
  id: string;
  element?: string;
  look: string;
  points: Point[];
  isArrow?: boolean;
  /** It leads from a tile to the head of a row. */
  isReply?: boolean;
  /** The ID of the block that travels with it. */
  label?: string;
}

/** One end of an arrow: a tile, or else the head of the row. */
interface End {
  row: string;
  number: number;
  tile?: Block;
  x: number;
}

interface Route {
  arrow: BoardArrow;
  /** The end whose row has the arrow's lane. It is the source, unless `isReversed`. */
  near: End;
  far: End;
  isReversed: boolean;
  /** The x of the vertical part. */
  turn: number;
  /** The y of the horizontal part, and of the second one if both ends are heads. */
  lane: number;
  farLane: number;
  /** A detour goes around the cards, and returns to its column at the y `channel`. */
  isDetour: boolean;
  channel: number;
  /** It runs on the track of its row, and needs no lane. */
  isLevel?: boolean;
  label?: Block;
}

/** The parts of a board, from back to front, and the size that they take. */
interface BoardLayout {
  areas: Block[];
  strokes: Stroke[];
  blocks: Block[];
  width: number;
  height: number;
  leastHeight: number;
  /** It fits with room to spare. */
  isRoomy: boolean;
}

/** A board that is being laid out. `air` is the extra height for each row. */
interface Sheet extends Pick<BoardLayout, "areas" | "strokes" | "blocks"> {
  board: Board;
  grid: Grid;
  tiles: Map<string, Block>;
  routes: Route[];
  air: number;
}

/** One instant of a beat: everything that the drawing functions need. */
interface Moment {
  /** With the frames of the current hop. */
  beat: Beat;
  layout: Layout;
  schedule: Hop["times"];
  /** Milliseconds since the beat began. */
  time: number;
  /** The attributes that make a shape a button, if the picture is interactive. */
  button(target: string, label: string): Shape["attributes"];
}

/** The part of anywidget's model that the widget uses. */
interface Editor {
  element: HTMLElement;
  get(): string;
  set(text: string): void;
  /** Select a line, and scroll to it. */
  focus(): void;
  showLine(number: number): void;
}
type Edit = Record<"title" | "old" | "new", string> & { script: Script };
/** The fields of all replies of `learnetcd_lessons/grading/edited_raft.py`. */
type EditorReply = Record<"text" | "original" | "outcome" | "message", string> & { script?: Script };
interface EditorHost {
  ask(request: object): Promise<EditorReply>;
  makeEditor(label: string, onEdit: () => void): Editor | Promise<Editor>;
  onUnsaved?(isUnsaved: boolean): void;
}

interface Model {
  // biome-ignore lint/suspicious/noExplicitAny: the value depends on the name
  get(name: string): any;
  on(event: string, listener: (message: never) => void): void;
  off(event: string, listener: (message: never) => void): void;
  send(message: object): void;
  /** What to show when a response is late, if Python is not a notebook's kernel. */
  busyNotice?: string;
  /** On the site: a link to the run at its current step. */
  shareLink?: HTMLElement;
  // biome-ignore lint/suspicious/noExplicitAny: a model of Jupyter, which has no types here
  widget_manager?: { get_model(id: string): Promise<any> };
}

/** The JSON form of `learnetcd/stepping/playground/graph.py`. */
interface ClientGraph {
  span_ms: number;
  now_ms: number;
  writes: { sent_ms: number; latency_ms: number; outcome: "done" | "pending" | "failed" }[];
  marks: { at_ms: number; text: string }[];
}

// What `playground_bridge.py` reports.

interface SandboxMachine {
  id: number;
  disk_ms: number;
  distance_ms: number;
  is_up: boolean;
  queue: number;
  busy_until_ms: number;
}

interface SandboxFlight {
  kind: string;
  sender: number;
  receiver: number;
  sent_ms: number;
  arrives_ms: number;
  is_lost: boolean;
}

interface SandboxState {
  title: string;
  code: string;
  frame: Frame;
  machines: SandboxMachine[];
  flights: SandboxFlight[];
  timing: {
    latency_ms: number;
    leader: number;
    followers: number[];
    parts: { text: string; ms: number; disk: number }[];
  } | null;
  trouble: string;
  graph: ClientGraph;
  goals: Goal[];
  explanation: string;
  values: Record<string, number[]>;
  sliders: Record<string, number>;
  can_undo: boolean;
  notice?: string;
  warning: string;
  prompt: Partial<PromptState>;
}

type SandboxLayout = ReturnType<typeof import("./sandbox_picture.js").layOutSandbox>;

/** The boards of one scene of a lecture, for the scripts with this title and picture. */
interface SceneBoards {
  title: string;
  picture: string;
  boards: SceneBoard[];
}

interface SceneBoard {
  board: Board;
  /** A question is shown beside it. */
  has_question: boolean;
}

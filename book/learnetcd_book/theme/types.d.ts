// What the type-checked scripts of this folder get from Python, and from the scripts that precede them.

// --- the bundle: `python.js`, `work.js`, `book.js` and the widget --------------------------------------

interface Reply {
  table?: string;
  code: string;
  shown: { step: number; stage: { goals: { is_reached: boolean }[] } };
}
interface Model {
  started: Promise<void>;
  send(message: object): Promise<void>;
}

declare const LAST: number;
declare const STARTS: string;
declare function stillGrid(grid: LogGrid, width: number): HTMLElement;
declare const widget: {
  initialize(context: { model: Model }): void;
  render(context: { model: Model; el: HTMLElement }): () => void;
};
declare function alive(first: object, request: () => object, onReply: (reply: Reply) => void): Model;
declare function ask(request: { solved: string[] }): Promise<{ solved: string[] }>;
declare function ask(request: { cluster: number } & Record<string, unknown>): Promise<SandboxState>;
declare const Sandbox: typeof import("../../../learnetcd/views/widgets/player/sandbox.js").Sandbox;
declare function drawClientGraph(element: HTMLElement, graph: ClientGraph): void;
declare function duration(ms: number): string;
declare function saying(sentence: string): object;
declare function unpack(packed?: string): Promise<PlaygroundData>;
declare function action(label: string, onclick: () => unknown, className?: string): HTMLButtonElement;
declare function element<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  properties?: object,
  ...children: (Node | string)[]
): HTMLElementTagNameMap[Name];

// --- `playground_page.py` ---------------------------------------------------------------------------

type Level = Record<"id" | "title" | "task" | "hints" | "address" | "chapter", string>;
interface PlaygroundData {
  first: SandboxState;
  levels: Level[];
}
interface PlaygroundAddress {
  level?: string;
  code: string;
  step: number;
}
interface PlaygroundView {
  parts: HTMLElement[];
  close(): void;
  showProgress?(): void;
}

// --- `progress.py` ----------------------------------------------------------------------------------

interface TrackedPage {
  address: string;
  title: string;
  required: string[];
  is_optional: boolean;
  chapter: number | null;
  earlier: string[];
}
declare const COURSE: {
  tracks: Record<string, TrackedPage[]>;
  sheets: Record<string, { pattern: string; count: number; required: number[]; right: string }>;
  predecessors: Record<string, string>;
  folds: { id: string; method: string; note: string; pages: string[] }[];
  database: string;
  file: string;
  eveningParts: Record<string, string>;
};

// --- `search_page.py` -------------------------------------------------------------------------------

type SearchEntry = Record<"kind" | "title" | "keywords" | "text" | "address" | "label", string> & {
  messages: [string, string][];
};
type SearchResult = { entry: SearchEntry; score: number; explanation: string };
/** Stems and pairs of stems, with their weights. */
type SearchTerms = Map<string, number>;

declare const SEARCH_INDEX: {
  word: string;
  negation: string;
  logNoise: string[];
  logLineLengths: [number, number];
  stopWords: string[];
  endings: [string, string][];
  synonyms: [string, string][];
  chinese: { terms: Record<string, string>; name: string; character: string };
  weights: Record<string, number>;
  kindWeights: Record<string, number>;
  maxStems: number;
  course: SearchEntry[];
  manual: SearchEntry[];
};
declare function withCode(words: string): (Node | string)[];

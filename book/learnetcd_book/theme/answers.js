// The reader's answers to predictions and quizzes, which need no Python. `progress.js` follows this script.
//
// Answers belong on the *sheets* of the lesson folder, which only Python writes. Until it runs for another
// reason (`work.js`), they wait in localStorage:
//
//     learnetcd-answer:3.1:2     the letters given to question 2 of sheet 3.1, in order

const LETTERS = "ABCDEFGH";
/** Stands for the correct letter, whichever that is. */
const CORRECT = "*";
const ANSWER_LINE = /^[ \t]*answer[ \t]*(\d+)[ \t:.)=(]*([a-h])\b/gim;
/** Each sheet's ID with each of its question numbers. @type {[string, number][]} */
const QUESTIONS = Object.entries(COURSE.sheets).flatMap(([id, { count }]) =>
  Array.from({ length: count }, (_, index) => [id, index + 1]),
);

/** @param {string} id @param {number} number */
const waitingLetters = (id, number) => recall(`answer:${id}:${number}`) ?? "";

/** The latest answer to a question, if any. As on a sheet, a correct one stays.
 * @param {string} id @param {number} number */
function answerTo(id, number) {
  const lines = [...(folder.sheets[id] ?? "").matchAll(ANSWER_LINE)];
  const stored = lines.find((line) => Number(line[1]) === number)?.[2].toUpperCase();
  if (stored && stored === COURSE.sheets[id].right[number - 1]) return stored;
  return waitingLetters(id, number).at(-1) ?? stored;
}

/** @param {string} id @param {number} number */
function isRight(id, number) {
  return [CORRECT, COURSE.sheets[id].right[number - 1] ?? CORRECT].includes(answerTo(id, number) ?? "");
}

/** @param {string} id */
function isSheetSolved(id) {
  const required = COURSE.sheets[id]?.required ?? [];
  return required.length > 0 && required.every((number) => isRight(id, number));
}

/** @param {string} id @param {number} number @param {string} letter */
function addAnswer(id, number, letter) {
  if (isRight(id, number) || answerTo(id, number) === letter) return;
  remember(`answer:${id}:${number}`, waitingLetters(id, number) + letter);
}

/** Versions up to 0.17.0 stored only whether a prediction was right, and ticked any sheet with a score. */
function keepEarlierCredit() {
  for (const [id, number] of QUESTIONS) {
    if (recall(`predicted:${id}:${number}`) !== "true") continue;
    addAnswer(id, number, CORRECT);
    if (!unstored.size) forget(`predicted:${id}:${number}`);
  }
  if (recall("earlier-ticks-kept")) return;
  for (const [id, state] of Object.entries(folder.states)) {
    if (state?.first_score) remember(`finished:${id}`, "");
  }
  remember("earlier-ticks-kept", "true");
}

/** What `book.js` and `work.js` use. */
const answers = {
  /** Take the correct options of a sheet of predictions, and return whether each earlier answer is one of them.
   * @param {string} id @param {number[]} right */
  async grade(id, right) {
    COURSE.sheets[id].right = right.map((index) => LETTERS[index]).join("");
    await firstReading;
    const answered = COURSE.sheets[id].required.filter((number) => answerTo(id, number));
    return answered.map((number) => [number, isRight(id, number)]);
  },

  /** @param {string} id @param {number} number @param {string} letter */
  async give(id, number, letter) {
    await firstReading;
    addAnswer(id, number, letter);
    const isSolved = isSheetSolved(id);
    recordWork(isSolved ? id : null);
    const isStored = !unstored.has(`answer:${id}:${number}`);
    dispatchEvent(new CustomEvent("learnetcd-answer", { detail: { isStored, isSolved } }));
  },

  /** Hand over the answers that wait, and forget them if `save` reports that they are in the folder.
   * @param {(waiting: [string, number, string][]) => Promise<boolean>} save */
  async handOver(save) {
    await firstReading;
    /** @type {[string, number, string][]} */
    const all = QUESTIONS.map(([id, number]) => [id, number, waitingLetters(id, number)]);
    const waiting = all.filter(([, , letters]) => letters);
    if (!waiting.length || !(await save(waiting))) return;
    await refreshProgress();
    for (const [id, number, letters] of waiting) {
      if (waitingLetters(id, number) === letters) forget(`answer:${id}:${number}`);
    }
  },
};

/** Record a quiz's answers, and show the earlier one. A quiz that is on no sheet has an ID instead.
 * @param {Element} quiz */
async function followQuiz(quiz) {
  const options = [...quiz.querySelectorAll(":scope > details")];
  const [sheet, number] = quiz.getAttribute("data-answers")?.split(" ") ?? [];
  for (const [index, option] of options.entries()) {
    option.firstElementChild?.addEventListener("click", () => {
      if (sheet) return answers.give(sheet, Number(number), LETTERS[index]);
      remember(`chosen:${quiz.id}`, String(index));
      recordWork(option.matches(".right") ? quiz.id : null, String(index));
    });
  }
  await firstReading;
  const earlier = sheet
    ? LETTERS.indexOf(answerTo(sheet, Number(number)) ?? "none")
    : Number(recall(`finished:${quiz.id}`) ?? recall(`chosen:${quiz.id}`) ?? -1);
  options[earlier]?.setAttribute("open", "");
}

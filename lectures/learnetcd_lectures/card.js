// The question card: a button for each option while the vote is open, and then the counts. Color is never
// the only indicator, and a screen reader announces each question and each result once.

const letter = (option) => String.fromCharCode(65 + option);

let drawn = "";

export function drawCard(card, { question, result, shown }, chosen, isOpen, vote) {
  const wanted = JSON.stringify([question, result, chosen, isOpen, shown?.is_detour]);
  card.hidden = !question;
  if (!question || wanted === drawn) return;
  drawn = wanted;
  const [title, options, why, hint] = card.children;
  const focused = [...options.querySelectorAll("button")].indexOf(document.activeElement);
  title.textContent = question.text;
  title.hidden = options.hidden = !result && !isOpen; // this leaves room to watch the answer
  options.replaceChildren(...question.options.map((words, option) => {
    const sign = result?.right === null ? "" : `${result && result.right !== option ? "✕" : "✓"} `;
    const own = option === chosen ? [`${sign}your answer`] : [];
    const item = document.createElement("li");
    if (result) item.append(counted(words, option, own, result));
    else if (isOpen) item.append(button(words, option, own, () => vote(question.number, option)));
    return item;
  }));
  options.querySelectorAll("button")[focused]?.focus();
  // A student who chose a wrong answer gets the reason for that one.
  const own = result && chosen !== result.right && result.reasons?.[chosen];
  const [explanation] = result?.why.split("\n") ?? [""];
  if (result?.right === null) why.textContent = own || "";
  else why.textContent = own ? `${explanation}\nNot ${letter(chosen)}: ${own}`.trim() : explanation;
  hint.textContent = result ? verdict(chosen, result) : advice(chosen, isOpen);
  if (shown?.is_detour) hint.textContent = "The lecturer is trying an idea. The question waits, and votes are kept.";
  if (result) say(`${hint.textContent} ${why.textContent}`);
  else if (isOpen) say(`Question: ${question.text}`);
}

function verdict(chosen, { right }) {
  if (right === null) return chosen === undefined ? "Voting has closed." : `You chose ${letter(chosen)}.`;
  if (chosen === right) return `Correct: ${letter(right)}.`;
  const answer = `The answer is ${letter(right)}.`;
  return chosen === undefined ? answer : `You chose ${letter(chosen)}. ${answer}`;
}

function advice(chosen, isOpen) {
  if (!isOpen) return `Voting has closed. ${chosen === undefined ? "Watch what happens" : `You chose ${letter(chosen)}`}.`;
  return chosen === undefined ? "Choose an answer." : "You can still change your answer.";
}

function button(words, option, own, press) {
  const made = row("button", words, option, []);
  made.setAttribute("aria-pressed", own.length > 0);
  made.onclick = press;
  return made;
}

function counted(words, option, own, { counts, right }) {
  const all = counts.reduce((sum, one) => sum + one, 0);
  const isRight = option === right ? ["✓ correct"] : [];
  const made = row("div", words, option, [...isRight, ...own]);
  if (option === right) made.className = "right";
  made.style.setProperty("--share", `${(100 * counts[option]) / (all || 1)}%`);
  made.append(span("count", `${counts[option]} of ${all}`));
  return made;
}

// An option's letter and text, with any notes after them.
function row(kind, words, option, notes) {
  const made = document.createElement(kind);
  made.append(span("letter", letter(option)), span("words", words));
  if (notes.length) made.lastChild.append(span("note", notes.join(" · ")));
  return made;
}

function span(look, words) {
  const made = document.createElement("span");
  made.className = look;
  made.textContent = words;
  return made;
}

function say(words) {
  document.getElementById("heard").textContent = words;
}

// The question card: a button for each option while the vote is open, and then the counts. Color is never
// the only indicator, and a screen reader announces each question and each result once.

export const letter = (option) => String.fromCharCode(65 + option);

let drawn = "";

// `vote` is null on the lecturer's page.
export function drawCard(card, { question, result }, chosen, isOpen, vote) {
  const wanted = JSON.stringify([question, result, chosen, isOpen]);
  card.hidden = !question;
  if (!question || wanted === drawn) return;
  drawn = wanted;
  const [title, options, why, hint] = card.children;
  const focused = [...options.querySelectorAll("button")].indexOf(document.activeElement);
  title.textContent = question.text;
  options.replaceChildren(...question.options.map((words, option) => {
    const own = option === chosen ? [`${result && result.right !== option ? "✕" : "✓"} your answer`] : [];
    const item = document.createElement("li");
    if (result) item.append(counted(words, option, own, result));
    else if (isOpen && vote) item.append(button(words, option, own, () => vote(question.number, option)));
    else item.append(row("div", words, option, own));
    return item;
  }));
  options.querySelectorAll("button")[focused]?.focus();
  // A student who chose a wrong answer gets the reason for that one.
  const own = result && chosen !== result.right && result.reasons?.[chosen];
  const [explanation] = result?.why.split("\n") ?? [""];
  why.textContent = own ? `${explanation}\nNot ${letter(chosen)}: ${own}` : explanation;
  hint.textContent = result ? verdict(chosen, result) : advice(chosen, isOpen, vote);
  if (result) say(`${hint.textContent} ${why.textContent}`);
  else if (isOpen) say(`Question: ${question.text}`);
}

function verdict(chosen, { right }) {
  if (chosen === right) return `Correct: ${letter(right)}.`;
  const answer = `The answer is ${letter(right)}.`;
  return chosen === undefined ? answer : `You chose ${letter(chosen)}. ${answer}`;
}

function advice(chosen, isOpen, vote) {
  if (!isOpen) return "Voting has closed. Watch what happens.";
  if (!vote) return "The class is voting.";
  return chosen === undefined ? "Choose an answer." : "You can change your answer until the run continues.";
}

function button(words, option, own, press) {
  const made = row("button", words, option, own);
  made.setAttribute("aria-pressed", own.length > 0);
  made.onclick = press;
  return made;
}

function counted(words, option, own, { counts, right }) {
  const all = counts.reduce((sum, one) => sum + one, 0);
  const isRight = option === right ? ["✓ correct"] : [];
  const made = row("div", words, option, [`${counts[option]} of ${all}`, ...isRight, ...own]);
  if (option === right) made.className = "right";
  const bar = span("bar", "");
  bar.style.setProperty("--part", `${(100 * counts[option]) / (all || 1)}%`);
  made.lastChild.append(bar);
  return made;
}

// An option's letter and text, with any explanation below them.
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

// Quizzes, exercises and their answers.

#import "style.typ": *
#import "figures.typ": flush-unless-short, unsqueezable
#import "text.typ": page-of

#let options(..items) = enum(
  numbering: letter => strong(numbering("A", letter)), body-indent: 0.8em, spacing: 0.6em, ..items,
)

// Short options share a line.
#let choices(..items) = block(above: 0.7em, par(
  items.pos().enumerate(start: 1)
    .map(((number, item)) => box(strong(numbering("A", number)) + h(0.6em) + item))
    .join(h(1.8em, weak: true) + sym.zws),
))

// Tasks have much code in their sentences, so they are not justified.
#let task(head, reference, body, breakable: true) = block(
  width: 100%, spacing: 1.4em, breakable: breakable,
  // With a vertical inset, a stub of the bar would remain below a figure that fills a page.
  inset: (left: 11pt), stroke: (left: 2pt + accent.lighten(45%)),
  {
    set text(size: 10pt)
    set par(justify: false, spacing: 0.8em)
    block(sticky: true, inset: (top: 3pt), below: 0.8em, head + h(1fr) + reference)
    body
  },
)

#let task-label(label) = text(fill: accent, weight: "bold", label)
#let quiz(label, reference, body) = task(task-label(label), reference, body, breakable: false)
// A long one may break across pages, and a figure that is still floating would then cut it in two.
#let exercise(label, name, reference, body, command) = flush-unless-short(task(
  task-label(label) + h(0.8em) + strong(name), reference,
  unsqueezable(body) + block(above: 0.8em, note(command)),
))

#let prediction(number, question, body) = block(
  width: 100%, breakable: false, above: 0.85em,
  grid(columns: (1.8em, 1fr), strong[#number.], par(question) + body),
)

// A question and its answer refer to each other's pages.
#let answer-note(key, kind) = box(note[#metadata(key)#label("question-" + key)#kind on #page-of("answer-" + key)])

// Between a question and the cell that it is about.
#let aside-above(body) = block(sticky: true, width: 100%, above: 0.6em, below: 0.6em, align(right, body))

// The heading shares a line with the answer's first paragraph.
#let answer(key, name, body) = {
  let head = [#metadata(key)#label("answer-" + key)#strong(name) #note[(#page-of("question-" + key))]]
  let first = body.at("children", default: (body,)).first()
  v(1.1em, weak: true)
  if first.func() in (text, strong, emph, raw) { head + h(0.8em) } else { block(sticky: true, below: 0.65em, head) }
  body
  parbreak()
}

#let answers(body) = {
  set heading(outlined: false)
  set text(size: 9.5pt)
  set par(justify: false)
  body
}

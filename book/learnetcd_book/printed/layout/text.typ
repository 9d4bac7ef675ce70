// The elements of the running text.

#import "style.typ": *

#let page-of(key) = context link(label(key))[page~#counter(page).at(label(key)).first()]
// A handout lacks some appendices, so their pages may not be found.
#let page-of-heading(name) = context for found in query(heading.where(body: name)) {
  let at = found.location()
  [ (appendix~#chapter-number.at(at), #link(at)[page~#counter(page).at(at).first()])]
}
// It has no height, so it never begins a page.
#let aside(body) = block(width: 100%, height: 0pt, above: 0pt, below: 1.9em, place(top + right, dy: 0.6em, body))
#let keep-with-next(body) = block(sticky: true, width: 100%, body)
#let short-list(body) = block(breakable: false, width: 100%, above: 0.75em, body)
#let ragged(body) = {
  set par(justify: false)
  body
  parbreak()
}
#let lead-in(body) = block(sticky: true, width: 100%, above: 0.95em, below: 0.95em, par(body))

#let takeaway(body) = block(
  width: 100%, breakable: false, spacing: 1.1em,
  inset: (x: 1em, y: 0.7em), fill: accent.lighten(91%), text(fill: accent.darken(45%), body),
)

// At this size, a line of 100 columns fits.
#let code-size = 7pt

// An arrow marks each continuation of a line, which would otherwise read as a line of its own.
#let wrapped(line) = layout(room => {
  let body = par(hanging-indent: 1.2em, line)
  let leading = par.leading.to-absolute()
  let pitch = measure[x].height + leading
  let rows = calc.round((measure(body, width: room.width).height + leading) / pitch)
  for row in range(1, int(rows)) { place(top + left, dy: row * pitch, text(fill: dim, "↪")) }
  body
})

#let prompt = regex("^([A-Za-z][\\w-]*)?\\$ ")
#let max-command-lines = 16

// Whether the next line belongs to the same command of a transcript, and that command is short.
#let continues-command(line, lines) = {
  let is-command = each => each.text.starts-with(prompt)
  let before = lines.slice(0, line.number).rev().position(is-command)
  let after = lines.slice(line.number).position(is-command)
  if after == none { after = line.count - line.number }
  before != none and after > 0 and before + after < max-command-lines
}

// A page does not end inside a command, after a comment or a line that opens a block, or near a
// listing's ends.
#let code-lines(it) = for line in it.lines {
  let is-near-an-end = line.number < 3 or line.count - line.number < 3
  let leads-on = line.text.contains(regex("^\\s*[#@$]|[:\\\\]$")) or continues-command(line, it.lines)
  block(
    spacing: 0.62em, breakable: false, sticky: line.number < line.count and (is-near-an-end or leads-on),
    if line.text.trim() == "" { hide[x] } else if line.text.len() > 90 { wrapped(line) } else { line },
  )
}

// All code has one size. Only a table that etcdctl has drawn shrinks, since it cannot wrap.
#let listing(code, language, caption) = {
  let lines = code.split("\n")
  let columns = calc.max(100, ..lines.filter(line => line.starts-with("+--")).map(str.len))
  let is-long = lines.len() > 12
  set par(justify: false, leading: 0.5em)
  show raw: set text(size: code-size * 100 / calc.min(columns, 125))
  show raw: code-lines
  show raw.line: line => if language == "console" and (prompt, "> ").any(start => line.text.starts-with(start)) { strong(line) } else { line }
  block(
    width: 100%, inset: (y: 6pt), outset: (x: 4pt), breakable: is-long, spacing: 0.9em,
    ..if language == "output" { (stroke: hairline) } else { (fill: luma(244)) },
    {
      if caption != "" { block(sticky: true, below: 0.8em, text(size: 8.5pt, fill: dim, emph(caption))) }
      raw(code, block: true, lang: if language == "python" { language })
    },
  )
}

#let data-table(count, ..cells) = context {
  let (head, rest) = (cells.pos().slice(0, count), cells.pos().slice(count))
  set text(size: 9.5pt)
  set par(justify: false)
  set table.cell(breakable: false)
  let room = text-width()
  let widths = range(count).map(column => calc.max(..cells.pos().chunks(count).map(
    row => measure(text(size: 9.5pt, row.at(column))).width + 12pt,
  )))
  // Typst would give all wrapping columns the same width, however much they have to say.
  let wraps = widths.sum() > room
  let columns = widths.map(width => if wraps and width > room / 5 { calc.sqrt(width.pt()) * 1fr } else { auto })
  let body = text(size: 9.5pt, table(
    columns: columns, align: left, inset: (x: 6pt, y: 3.5pt),
    stroke: (_, row) => if wraps and row > 1 { (top: 0.3pt + luma(205)) },
    table.hline(stroke: 0.7pt), table.header(..head.map(strong)), table.hline(stroke: 0.4pt),
    ..rest, table.hline(stroke: 0.7pt),
  ))
  block(width: 100%, spacing: 1.4em, breakable: not is-short(body), align(center, body))
}

#let one-per-line(..items) = for item in items.pos() { par(hanging-indent: 1em, spacing: 0.65em, item) }

#let statement(body, page) = block(
  breakable: false, spacing: 0.75em,
  list(body + if page != [] { [ ] + note[(#page)] }),
)

// "Raft on one page". It must also fit on Letter paper, which is shorter than A4.

#import "style.typ": *
#import "text.typ": page-of

#let tint = accent.lighten(91%)
#let accident-color = rgb("#a3261a")
#let titles-width = 48pt
#let side-inset = 4pt
#let row-title(body) = text(size: 9.5pt, fill: accent, strong(body))

// The table needs more room than a page of prose.
#let raft-page(name, ..sections) = page(margin: (inside: 64pt, outside: 48pt, top: 40pt, bottom: margins.y), header: none, footer: context align(center, text(size: 9.5pt, counter(page).display())), {
  [#heading(level: 2, name)<raft-page>]
  set text(size: 8.5pt)
  set par(justify: false, leading: 0.42em)
  show raw.where(block: false): set text(size: 7pt)
  show raw.where(block: false): box
  for section in sections.pos() { block(spacing: 9pt, section) }
})

// Nothing, in a handout that lacks the page.
#let page-of-raft() = context if query(<raft-page>) != () [ (#page-of("raft-page"))]

#let raft-variables(place, ..variables) = (strong(place), ..variables.pos()).join(linebreak())

#let raft-state(..boxes) = {
  block(inset: (x: side-inset), below: 4pt, row-title[State])
  grid(columns: (1fr, 1fr, 1fr), column-gutter: 3pt, inset: side-inset, stroke: hairline, ..boxes)
}

#let message-row = grid.with(columns: (titles-width, 70pt, 1fr, 62pt), align: bottom)
#let raft-message(sender, name, fields, reply) = message-row(sender, strong(name), fields, reply)
#let raft-messages(remark, ..messages) = pad(x: side-inset, stack(
  spacing: 4.5pt,
  message-row(row-title[Messages], grid.cell(colspan: 2, remark), emph[reply]),
  ..messages,
))

#let rule-row = grid.with(columns: (1.8fr, 1fr, 98pt, 17pt), inset: (x: side-inset, y: 3.3pt), align: horizon)

// A handout may lack the chapter.
#let chapter-link(number) = context {
  let found = query(label("chapter-" + number))
  if found == () { number } else { link(found.first().location(), number) }
}

#let raft-rule(switch, method, chapter, rule, accident) = rule-row(
  rule,
  text(fill: accident-color, accident),
  {
    if switch != "" { strong(raw(switch)) + linebreak() }
    if method != "" { text(fill: dim, raw(method)) }
  },
  align(right, chapter-link(chapter)),
)

#let raft-job(name, procedure, ..rules) = stack(
  block(fill: tint, inset: side-inset, grid(columns: (titles-width, 1fr), align: horizon, row-title(name), procedure)),
  ..rules.pos().intersperse(line(length: 100%, stroke: hairline)),
)

#let raft-rules(..jobs) = stack(
  rule-row(row-title[Rules], text(fill: accident-color)[_without the rule_], [_*switch* and method_], [_ch._]),
  ..jobs,
)

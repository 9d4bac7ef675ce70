// The colors and measures that all parts of the layout share.

#let title = "How etcd works"
#let accent = rgb("#1d4f82")
#let dim = luma(90)
#let hairline = 0.4pt + luma(170)
#let margins = (inside: 32mm, outside: 28mm, y: 23mm)
#let figure-number = counter("figure")
#let chapter-number = state("chapter", none)

#let text-width() = page.width - margins.inside - margins.outside
#let text-height() = page.height - 2 * margins.y
// A taller block may break, because moving it to the next page would leave a hole.
#let is-short(body) = measure(body, width: text-width()).height <= text-height() / 5

#let small-caps(body) = text(tracking: 0.04em, smallcaps(body))
#let note(body) = text(size: 9pt, fill: dim, body)

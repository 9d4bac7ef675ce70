"""Inside: the map of one member's five parts, and what each of them holds or waits for.

The package `request` supplies the route of a single request across it.

Modules, in reading order: `board`, `holdings`, `recovery`, `waits`, `waiting`, `overlaps`,
`waiting_captions`.
"""

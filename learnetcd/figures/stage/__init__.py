"""The stage as SVG images, still or animated, for places where no script runs.

Modules, in reading order: `colors`, `stage_layout`, `stage_sprites` (the cluster); `board_layout`,
`board_routes`, `board_sprites` (the other pictures); `caption`, `stage_still`, `film`,
`board_animation`, `stage_animation`.
"""

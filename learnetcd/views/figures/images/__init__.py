"""The stage as SVG images, still or animated, for places where no script runs.

A *beat* is one cause and its effect, and a *frame* is the cluster at one moment of a beat. A
*board* is any other picture: rows of tiles along an axis. All three come from
`learnetcd.view_model`. Here they become *sprites*, which are SVG shapes with a position.

Modules, in reading order: `colors`, `stage_layout`, `stage_sprites`, `message_sprites`,
`entry_sprites`, `store_sprites` (the cluster); `board_layout`, `board_labels`, `board_routes`,
`map_sprites`, `board_sprites`, `log_sprites` (the other pictures); `caption`, `stage_still`,
`still_board`,
`film`, `board_animation`, `log_animation`, `stage_animation`.
"""

"""Overlays: selection lists and texts that are displayed over the panes.

Modules, in reading order: `overlay`, `picking`, `reading`, `help`, `glossary`, `comparing`,
`opening`.
"""

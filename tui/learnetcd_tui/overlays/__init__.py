"""Overlays: selection lists and texts that are displayed over the panes.

Modules, in reading order: `overlay`, `list_overlay`, `text_overlay`, `search_overlay`, `help`,
`glossary`, `comparison`, `table_overlay`, `builders`, `menu_overlay`.
"""

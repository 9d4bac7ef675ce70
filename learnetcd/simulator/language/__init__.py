"""The scene language: the commands and conditions that users type, and scene files.

Modules, in reading order: `conditions`, `v3_acts`, `account_acts`, `acts`, `scene_file`,
`scene_runner`, `library`.
"""

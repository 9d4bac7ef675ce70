"""What the commands on files share: checking their input, and writing their output as a whole.

Modules, in reading order: `snapshot_file`, `staging`.
"""

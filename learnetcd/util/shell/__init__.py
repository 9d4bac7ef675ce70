"""How the prompts of both editions read a command line, which is written in a small part of `sh`.

Modules, in reading order: `syntax`, `parser`, `pasted`.
"""

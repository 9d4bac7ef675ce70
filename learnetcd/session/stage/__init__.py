"""The stage: a run as a sequence of beats, each with one picture and one caption.

Modules, in reading order: `model`.
"""

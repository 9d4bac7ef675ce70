"""What every figure is made with, besides `svg`: its two forms, symbols, and laid-out graphs.

Modules, in reading order: `figure`, `symbols`, `layout`, `graph`.
"""

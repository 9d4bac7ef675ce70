"""The old path of `learnetcd_book.command`."""

import sys
from importlib import import_module

# `import` returns whatever `sys.modules` holds afterward, so both paths give the same module.
sys.modules[__name__] = import_module("learnetcd_book.command")

"""Make `python -m learnetcd` equivalent to the `learnetcd` command."""

import os
import sys

# `-m` puts the current folder first, where a learner's `random.py` would replace Python's own.
if os.path.isdir(sys.path[0]) and os.path.samefile(sys.path[0], os.curdir):
    sys.path.append(sys.path.pop(0))

from learnetcd.cli import main

sys.exit(main())

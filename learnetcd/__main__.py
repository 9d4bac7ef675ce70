"""Make `python -m learnetcd` equivalent to the `learnetcd` command."""

import sys

from learnetcd.cli import main

sys.exit(main())

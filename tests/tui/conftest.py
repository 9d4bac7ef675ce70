"""Lets the tests of this folder import the pages beside them: `screen_helpers`."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

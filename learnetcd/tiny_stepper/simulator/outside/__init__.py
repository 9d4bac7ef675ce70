"""A simulated member's contacts with the outside: output, logging and a debugger.

The simulator runs a student's code more often than the members do. It tries the imports, recovers
from a copy of each disk, and replays the run after a rewind. Such *hidden* runs leave no trace.

Modules, in reading order: `log_handlers`, `interception`, `debugging`.
"""

"""A simulated member's contacts with the outside: output, logging, real files and a debugger.

The simulator runs a student's code more often than the members do. It tries the imports, recovers
from a copy of each disk, and replays the run after a rewind. Such *hidden* runs leave no trace.

Modules, in reading order: `hiding`, `real_files`, `log_handlers`, `interception`, `debugging`.
"""

"""How a client program is checked. The modules that learners import are one level up.

Modules, in reading order: `direct_connection`, `requests`, `faults`, `scenarios`, `watchdog`,
`check`.
"""

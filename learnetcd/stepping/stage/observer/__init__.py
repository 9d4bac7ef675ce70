"""What only an observer of the whole cluster sees: which store lags, and why a request waits.

A scene shows neither, unless it has `stores: shown`: its author chooses what to reveal, and when.

Modules, in reading order: `stores`, `needs`, `frames`, `captions`, `entry_names`.
"""

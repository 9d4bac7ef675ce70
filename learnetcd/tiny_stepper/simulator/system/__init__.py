"""The operating system of a simulated member: its disk, its worker threads and its clock.

It has the calls with which a WAL is ordinarily written. Files outside the data directory are real.
Any other call that would reach the real machine raises `Unsupported`, so that the simulator takes
the blame instead of the student.

Modules, in reading order: `unsupported`, `hiding`, `disk`, `calls`, `routing`, `real_files`,
`files`, `paths`, `threads`, `sockets`, `stand_ins`.
"""

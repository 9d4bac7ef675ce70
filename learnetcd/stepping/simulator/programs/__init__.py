"""What a run knows about the clients of a program, so that it can be shown without the program.

Modules, in reading order: `client_faults` (pauses, crashes and cut links), `writers` (who created
each revision).
"""

"""Describes a `step` of the simulator: what has happened, why, and in which code.

Each folder imports only those above it:

    captions/    says what has happened, and why
    code_view/   chooses the calls that Code shows
    events/      what a hook receives
    beats/       takes the steps of one command, and records their pictures
    inside/      the pictures of one member: a request within it, and its memory and disk
"""

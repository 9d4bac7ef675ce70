"""Reports: the occurrences in a run of the full edition, from its decisions and trace events.

Within a step, each occurrence is caused by the one before it: a vote arrives, so S2 is elected, so
it appends a no-op, which it sends. Causes in earlier steps are found by these names:

    request-7             a client's request        appended-1-5, saved-1-5,   S1 did that to
    campaign-1            S1 started an election    committed-1-5              entry 5
    decided-1-2           S1 decided on S2's        checked-1-2-5              S1 owes S2 a reply
                          vote request                                         with the index 5
    vote-1-2-3, and       S1 counted S2's reply     counted-1-2                S1 counted S2's copy
    rejection-1-2-3       for term 3                confirmed-1-2              or its confirmation
    down-1, network       the latest fault                                     of a read

Modules, in reading order: `report`, `messages`, `members`, `clients`, `span`.
"""

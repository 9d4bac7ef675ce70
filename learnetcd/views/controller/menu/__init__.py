"""The menu: every action that is possible now, in plain words.

    promote the learner S4 to a voter             promote S4
    deliver the vote from S3 to S2                deliver S3>S2 vote
    undo the last action                          z

An item stands for a command or a key, so the menu can do nothing that a user could not type.

Modules, in reading order: `item`, `members`, `network`, `cluster`, `key_groups`, `shortcuts`,
`session_items`, `obstacles`, `common`, `search`.
"""

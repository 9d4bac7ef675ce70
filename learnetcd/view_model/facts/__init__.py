"""Facts that follow from frames alone, so that both editions derive and word them alike.

Modules, in reading order: `members`, `network`, `messages`, `message_rules`, `meters`, `quorum`,
`split_vote`, `losses`, `restarts`, `log_columns`, `timers`, `race`, `partial_beat`,
`boards`, `routes`.
"""

"""The passes that choose what the figure of a run shows.

| module, in reading order | it decides | for example |
|---|---|---|
| `order` | which pass comes when | |
| `repetition`, `summary` | which beats are only counted | "48 more writes succeed." |
| `joining` | which beats keep their captions | a request and its commit, but not its fsyncs |
| `restarts` | what those captions add | "It then learns of term 2." |
| `story` | which occurrences matter | the votes that elect a leader, but no heartbeat |
| `rows` | which rows show those | a note for an fsync, and an arrow for its ack |
| `series` | which rows repeat the one above | nine more requests that time out alike |
| `departures` | which arrows slant, or move up | a message that another has overtaken |
| `waits` | where time passes, and which marks share a row | "1.2 s later" |

All decide by the run's occurrences, and none by a caption's words.
"""

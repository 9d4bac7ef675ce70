"""The map of a member: where each part of Inside's board goes.

     S3                You  put x=1                        ( OK )
     [fsync]<-.   .----|------ inside S1 (leader) -----------^-------------.
              |   | [receive]  HTTP server: its requests [respond]         |
     S2       |   |    |       store: its keys            [apply]------.   |
     [fsync]<-'-----[append]   Raft: its entries             ^         |   |
        '--------------|--------------------------------->[commit]     |   |
                  |- - v - - - memory above, disk below - - -^- - - - -v- -|
                  | [fsync]    WAL: its entries              | snapshot    |
                  |    '-------------------------------------'             |

A request goes down on the left and comes up on the right. No frame moves from beat to beat. The
terminal, SVG and the browser all paint the same plan, and place nothing themselves.

Modules, in reading order: `formats`, `places`, `words`, `plan`.
"""

"""What a program uses: `learnetcd.TinyCluster`.

Modules, in reading order: `cluster`, `handles`, `requests`, `hooks`, `explanations`,
`alternatives`.
"""

"""The content of the course: chapters, their text, and the learning paths.

Modules, in reading order: `merge_sources`, `chapter`, `lesson`, `definitions`,
`markup`, `transcripts`, `claims`, `syntax`, `source_file`, `adaptation`, `answer`,
`splice`, `three_way`, `worked`, `walk`, `editor`, `course`, `unnumbered`, `endings`, `raft_page`,
`offers`, `v2_appendix`, `briefing`, `planted_bugs`.
"""

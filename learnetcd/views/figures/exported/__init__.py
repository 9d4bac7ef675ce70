"""The figures of a session that `exports` offers by name, each as SVG and as text.

Modules, in reading order: `cluster_text`, `cluster_picture`, `disks`, `rows`, `space_time`,
`cause_graph`, `request_path`, `operations`, `v3_operations`, `shiviz`.
"""

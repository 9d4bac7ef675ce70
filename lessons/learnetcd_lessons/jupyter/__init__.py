"""Lessons in Jupyter: the generated notebooks, and the calls in their cells.

Modules, in reading order: `rule_comparison`, `prediction`, `pictures`, `cell_output`,
`cell_source`, `method_cells`, `workspace`, `checker`, `prose`, `layout`, `contents`,
`progress_view`,
`cells`, `control_plane`, `cards`, `host_form`, `notebook`, `notebook_file`, `dot_program`,
`programs`, `lab`, `plot_output`, `plots`, `plot_slider`, `lab_server`, `kernel_specs`,
`snap_browser`, `kernel_startup`, `tasks`.

The package `real_members` runs the cells that start real processes.
"""

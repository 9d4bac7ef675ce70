"""What the terminal and the browser show of a run, and the commands that they share.

    controller/  what each key and command does
    pages/       the contents of the tabs: Why, Code, Store, Disk and More
    widgets/     the player, for notebooks, lectures and the site
    figures/     still pictures, as SVG and text
    data_files/  describes and draws a real member's files

The TUI itself is in the repository's `tui/` folder.
"""

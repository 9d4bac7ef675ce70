r"""The files of a real member: a data directory, a WAL or a snapshot, described and drawn.

    paths = locate("/var/lib/etcd")
    files = read_data_files(paths)
    print("\n".join(report_lines(files)))          `learnetcd replay`
    Browser(files).board(columns=5)                `learnetcd tui --recording`

Nothing is simulated here. The files record neither messages nor the state of other members, so
neither is shown. Files are opened only for reading and are never locked, so etcd may be running.

Modules, in reading order: `paths`, `findings`; `membership`, `log_format`, `wal_index`,
`key_index`, `records`, `database`, `contents`, `consistency` (reading); `redaction`, `entries`,
`verdict`, `report` (describing); `disk_picture`, `store_picture`, `browser` (drawing).
"""

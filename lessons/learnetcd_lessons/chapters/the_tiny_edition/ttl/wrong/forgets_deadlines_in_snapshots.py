# gets: after all members restarted from a snapshot
TtlStore.snapshot = Store.snapshot
TtlStore.restore = Store.restore

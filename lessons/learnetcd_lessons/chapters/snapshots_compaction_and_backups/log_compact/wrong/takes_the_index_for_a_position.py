# gets: an earlier snapshot
def compact(self, snapshot: Snapshot) -> None:
    agrees = self.term_at(snapshot.index) == snapshot.term
    self.entries = self.entries[snapshot.index :] if agrees else []
    self.snapshot = snapshot

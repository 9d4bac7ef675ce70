# gets: but it keeps entries 1, 2, 3, 4
def compact(self, snapshot: Snapshot) -> None:
    self.snapshot = snapshot
    agrees = self.term_at(snapshot.index) == snapshot.term
    self.entries = self.after(snapshot.index) if agrees else []

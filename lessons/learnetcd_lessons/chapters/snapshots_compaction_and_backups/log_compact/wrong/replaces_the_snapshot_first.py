# gets: but it keeps entry 1
def compact(self, snapshot: Snapshot) -> None:
    self.snapshot = snapshot
    agrees = self.term_at(snapshot.index) == snapshot.term
    self.entries = self.after(snapshot.index) if agrees else []

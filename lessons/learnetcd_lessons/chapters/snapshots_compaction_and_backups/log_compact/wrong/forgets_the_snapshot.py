# gets: `self.snapshot`
def compact(self, snapshot: Snapshot) -> None:
    agrees = self.term_at(snapshot.index) == snapshot.term
    self.entries = self.after(snapshot.index) if agrees else []

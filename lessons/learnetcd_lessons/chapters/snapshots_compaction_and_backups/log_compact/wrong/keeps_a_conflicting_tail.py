# gets: Expected it to keep no entries
def compact(self, snapshot: Snapshot) -> None:
    self.entries = self.after(snapshot.index)
    self.snapshot = snapshot

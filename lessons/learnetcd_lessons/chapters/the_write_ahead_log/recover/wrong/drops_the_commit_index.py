# gets: without Commit(index=2)
def recover(self) -> list[Record]:
    data = self.path.read_bytes() if self.path.exists() else b""
    *lines, tail = data.split(b"\n")
    if is_intact(tail[:-1]) or not all(map(is_intact, lines)):
        raise WalError(f"{self.path} is corrupt")
    self.replace(data.removesuffix(tail))
    return [decode(line.partition(b" ")[2]) for line in lines if b'"term"' in line]

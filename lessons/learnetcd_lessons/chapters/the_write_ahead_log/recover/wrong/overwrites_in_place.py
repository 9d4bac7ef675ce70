# gets: without calling `replace`
def recover(self) -> list[Record]:
    data = self.path.read_bytes() if self.path.exists() else b""
    *lines, tail = data.split(b"\n")
    if is_intact(tail[:-1]):
        raise WalError(f"{self.path} is corrupt: the last newline was overwritten")
    for number, line in enumerate(lines, start=1):
        if not is_intact(line):
            raise WalError(f"{self.path} is corrupt: line {number} fails its checksum")
    self.path.write_bytes(data.removesuffix(tail))
    return [decode(line.partition(b" ")[2]) for line in lines]

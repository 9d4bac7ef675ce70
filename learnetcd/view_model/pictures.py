"""The pictures that a view can show: their names, their titles, and the order of Tab."""

from typing import NamedTuple

from learnetcd.view_model.model.board import Board

RAFT = "raft"
"""The picture of the cluster, which is drawn from frames and has no board."""

LOGS = "logs"
"""Another layout of Raft's frames, in which the logs take the whole stage."""

INSIDE = "member"
DATA = "store"
MEMORY = "disk"
REQUESTS = "history"
SIZE = "database"
OBJECTS = "kubernetes"

TITLES = {
    RAFT: "Cluster",
    INSIDE: "Inside",
    LOGS: "Logs",
    DATA: "Data",
    MEMORY: "Memory",
    REQUESTS: "Requests",
    SIZE: "Size",
    OBJECTS: "Kubernetes",
}
"""What the views call them, in the order of the player's list: one word, which no tab has."""

AXIS = "log index"


class PictureCycle(NamedTuple):
    """The pictures that Tab visits, starting with the run's main one."""

    names: tuple[str, ...]
    empty: tuple[str, ...] = ()
    """Those that await a request. They keep their places, but Tab skips them."""
    offered: str = ""
    """One that has something to show just now. It precedes the main one as well."""

    @property
    def main(self) -> str:
        """The picture that Esc returns to."""
        return self.names[0]

    def neighbor(self, picture: str, by: int) -> str:
        """The next (1) or the previous (-1) picture."""
        if self.offered and (picture, by) == (self.main, -1):
            return self.offered
        names = [name for name in self.names if name not in self.empty]
        return names[(names.index(picture) + by) % len(names)]


def is_memory(board: Board) -> bool:
    """Whether a board is one of this picture's."""
    return board.axis == AXIS and any(row.id == "log" for row in board.rows)

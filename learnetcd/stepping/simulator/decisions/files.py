"""An operator's changes to files and command lines (see `stepping.simulator.disks.files`).

Besides its `form`, each has a `sentence` that describes it to users. `{name}` is the member's name.
"""

from typing import TypeAlias, get_args

from learnetcd.stepping.simulator.decisions.decision import Decision, Phrase
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class SaveBackup(Decision):
    """A member's v3 store is saved in a snapshot file."""

    sentence = "{name}'s database is saved in {path}."
    form = "save-backup S{member} {path}"
    member: int
    path: Phrase


@fast_dataclass(frozen=True, slots=True)
class RestoreBackup(Decision):
    """A snapshot file becomes the data directory of one member of a new cluster."""

    sentence = "{source} is restored into {path}, for a new cluster."
    form = "restore-backup S{member} {source} {path} {cluster_id} {voters}[ bump {bump}]"
    member: int
    source: Phrase
    path: Phrase
    cluster_id: int
    voters: int
    """One digit for each member, as in 123."""
    bump: int = 0
    """The number of revisions to skip and mark as compacted."""


@fast_dataclass(frozen=True, slots=True)
class CopyFile(Decision):
    """A backup or a data directory is copied."""

    sentence = "{source} is copied to {path}."
    form = "copy-file {source} {path}"
    source: Phrase
    path: Phrase


@fast_dataclass(frozen=True, slots=True)
class RemoveFile(Decision):
    """A backup or a data directory is removed."""

    sentence = "{path} is removed."
    form = "remove-file {path}"
    path: Phrase


@fast_dataclass(frozen=True, slots=True)
class MoveData(Decision):
    """A data directory is renamed, and its member keeps using it, as behind a bind mount."""

    sentence = "{name}'s data directory is renamed to {path}, and stays in use."
    form = "move-data S{member} {path}"
    member: int
    path: Phrase


@fast_dataclass(frozen=True, slots=True)
class LoseData(Decision):
    """A member stops and loses its data directory, and possibly its machine."""

    sentence = "{name} loses its data directory."
    form = "lose-data S{member}[ machine {is_machine_lost}]"
    member: int
    is_machine_lost: bool = False


@fast_dataclass(frozen=True, slots=True)
class Configure(Decision):
    """A stopped or new member gets the command line for its next start."""

    sentence = "{name} is set up to run on {data_dir}."
    form = "configure S{member} {data_dir}[ flags:{flags}][ settings:{settings}]"
    member: int
    data_dir: Phrase
    flags: Phrase = ""
    """The flags that the operator has typed. Only the prompt reads them."""
    settings: Phrase = ""
    """Their effect on the member's `Config`, as in `tick_ms=50 pre_vote=on`."""


@fast_dataclass(frozen=True, slots=True)
class CreateData(Decision):
    """A member gets an empty data directory, to join a peer's cluster or to found one."""

    sentence = "{name} creates an empty data directory."
    form = (
        "create-data S{member}[ joins S{peer}][ cluster {cluster_id}][ voters {voters}]"
        "[ added {added_at}][ database {keeps_database}]"
    )
    member: int
    peer: int = 0
    cluster_id: int = 0
    voters: int = 0
    """One digit for each member, as in 123."""
    added_at: int = 0
    """The log index at which the member was added to the peer's cluster."""
    keeps_database: bool = False
    """Whether the member adopts a database that was left in the directory without a WAL."""


@fast_dataclass(frozen=True, slots=True)
class CreateDatabase(Decision):
    """A member creates its database, and then fails to start."""

    sentence = "An empty database is left in {path}."
    form = "create-database {path}"
    path: Phrase


@fast_dataclass(frozen=True, slots=True)
class ForceNewCluster(Decision):
    """A stopped member's log gets committed entries that remove all other members."""

    sentence = "{name} removes all other members from its cluster, without a quorum."
    form = "force-new-cluster S{member}"
    member: int


FileDecision: TypeAlias = (
    SaveBackup
    | RestoreBackup
    | CopyFile
    | RemoveFile
    | LoseData
    | Configure
    | CreateData
    | CreateDatabase
    | ForceNewCluster
    | MoveData
)
FILE_KINDS: tuple[type[Decision], ...] = get_args(FileDecision)

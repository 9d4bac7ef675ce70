"""The words of every caption that both editions have. To reword one, edit it here.

>>> compose(VOTE, who=CaptionSubject(1, 3), candidate=CaptionSubject(2), term=1)
'S1 and S3 vote for S2 in term 1.'

Each edition decides by itself which is true: the full one from trace events, and the tiny one by
comparing states. See the `captions` of `stepping/stage` and of `tiny_stepper`.
"""

from collections.abc import Collection, Sequence

from learnetcd.util.text import describe_entries, member_name
from learnetcd.view_model.model.sentence import Actor, Noun, Sentence, compose

# Elections
PAUSED = "{who} is paused, but its clock keeps running."
RESUMES = "{who} resumes, unaware of what happened in the meantime."
DELAYED = "{sender:'s} {message} to {receiver} is delayed."
RELEASED = "{sender:'s} delayed {message} continues to {receiver}."
OPENING = "There is no leader yet. The first timer to run out starts an election."
TIMEOUT = "{who} times out, votes for itself and requests votes for term {term}."
HOPELESS_TIMEOUT = (
    "{who} times out and requests votes for term {term}, but cannot reach a majority."
)
TIMEOUTS = "{who} time out together, and each votes for itself in term {term}."
REQUESTS_RELEASED = "{who:'s} fsync completes, so it now sends its vote requests."
VOTE = "{who} {who:vote} for {candidate} in term {term}."
LATE_VOTE = "{who} {who:vote} for {candidate} too, but term {term} is already decided."
VOTE_FOR_CRASHED = "{who} {who:vote} for {candidate} in term {term}, unaware that it is down."
REJECTS = "{who} {who:reject} {whom}"
WILL_REJECT = "{who} will reject {whom} after an fsync"
LOG_IS_BEHIND = ": the candidate's {log} is behind."
HAS_VOTED = ": {they} {who:have} already voted in term {term}."
SPLIT_VOTE = "The running members have all voted, and the vote is split {split}."
ELECTED = "{who} has {votes} and becomes the leader of term {term}."
MAJORITY_OF_VOTES = "{votes} of {voters} votes, a majority,"
TWO_LEADERS = (
    "{who} wins term {term}, but {rivals} still {rivals:believe} that {they} {rivals:lead}."
)
FOLLOWS = "{who} {who:accept} {leader} as leader."
STEPS_DOWN = "{who} learns of {term} from {sender} and steps down."
HEARTBEATS = "{heartbeats} from {leader} reset the election {timers} of {who}."
HEARTBEATS_REACH = "{heartbeats} from {leader} reach {who}."

# The log
APPENDS = "{who} appends {entries} to its log"
SAVES = "{who} saves {entries} in its log"
AND_SENDS = " and sends {them} to {receivers}."
RECEIVED = "{who} {who:receive} {entries}, in memory only so far."
STORED = "{who} {who:save} {entries} to disk and {who:acknowledge} {them}."
CATCHES_UP = "{who} {who:catch} up: {they} {who:save} {entries} to disk and {who:apply} {them}."
UNACKNOWLEDGED = "{who} sends {entries} to {receivers}, for lack of an acknowledgment."
NOT_COMMITTED = "{who} receives an acknowledgment, but cannot commit {entry} yet."
HELD_BACK = "{who} cannot commit {entry} yet: it is from an earlier term."
COMMITTED = "A majority has {entries} on disk, so {who} commits {them}."
INDIRECT_COMMIT = "{who} commits {own}, which also commits {older} before {them}."
COMMIT_LEARNED = "{who} {who:learn} from {leader} that {entry} is committed."
COMMITS_LEARNED = "{who} {who:learn} that everything up to {entry} is committed."
GAP = "{who} {who:reject} AppendEntries: {they} {who:lack} the previous entry, {entry}."
MISMATCH = "{who} {who:reject} AppendEntries: the previous entry does not match."
RETRY = "{who} retries with {followers}, starting from an earlier entry."
OVERWRITE = "{who} discards {entries} and takes {leader:'s} entries instead."
OVERWRITE_OF_LEADER = "{who} steps down, and the new leader's log overwrites {entries}."
OVERWRITE_BY_SNAPSHOT = "{who} discards {entries} and takes {leader:'s} snapshot instead."
SNAPSHOT_SENT = "{follower} needs compacted entries, so {who} sends a snapshot."
SNAPSHOT_INSTALLED = "{who} installs the snapshot, which replaces its log up to entry {index}."
SNAPSHOT_SAVED = "{who} {who:save} a snapshot of everything up to entry {index}."

# A single step
ARRIVES = "{message} arrives"
ALREADY_WON = ", but {who} has already won."
NO_LONGER_WAITS = ", but {who} no longer waits for it."
NO_LONGER_LEADS = ", but {who} no longer leads."
DECIDING_VOTE = "{trigger} makes a majority, so {who} becomes the leader of term {term}."
DECIDING_COPY = "{trigger} makes a majority, so {who} commits {entries}."
OLD_TERM = "{message} from term {old} reaches {who}, which {verb} it in term {term}."
HEARTBEAT = "{message} resets {who:'s} election timer."
HEARTBEAT_REPLY = "{message} tells {who} that {sender} has heard it."
REPEATED_ENTRY = "{message} brings nothing new: {who} already has {entry}, and says so."
SURPLUS_COPY = "{sender} {acknowledges} {entry}, which {who} has already committed."
FSYNC = "{who} {who:fsync} {entries}."
FSYNC_AND_ACKNOWLEDGE = "{who} {who:fsync} {entries} and {who:acknowledge} {them}."
FSYNC_AND_VOTE = "{who} {who:fsync} and {who:send} {votes}."

# Clients
SENDS = "{client} {client:send} {request} to {member}"
AND_WAITS = " and {client:wait}."
AND_WATCHES = " and {client:wait} for changes."
KNOWS_NO_LEADER = ", which knows of no leader yet."
RESPONDS = "{member} responds to {request}: {response}."
STALE_READ = "{member} returns {result}, which is stale: it misses {change}."
NOTIFIES = "{member} notifies {watcher}: {notification}."
REQUEST = "The request {request}"
READ_TIMES_OUT = " times out without a result."
WRITE_TIMES_OUT = " times out, so {client} cannot know its outcome."

# Faults
CRASH = "{who} crashes. Only the data on its disk survives."
LEADER_CRASH = "The leader {who} crashes, so its heartbeats stop."
CRASH_BEFORE_FSYNC = "{who} {verb} before its fsync, and loses {lost}."
CRASH_OF_MAJORITY = "{who} {verb}. No majority is left"
RESTARTS = "{who} restarts as a {role}, "
LOST = "{sender:'s} {message} to {receivers} is lost."
HEAL = "The network heals, and messages get through again."


def describe_recovery(snapshot_index: int, last_index: int, term: int, *, has_vote: bool) -> str:
    """What follows `RESTARTS`."""
    entries = describe_entries(snapshot_index + 1, last_index)
    if not last_index:
        if not term:
            return "with nothing in its WAL yet."
        return f"with the {'term and vote' if has_vote else 'term'} from its WAL."
    if not snapshot_index:
        return f"and loads {entries} from its WAL."
    if last_index == snapshot_index:
        return f"and loads its snapshot up to entry {snapshot_index}."
    return f"and loads its snapshot and {entries}."


def describe_partition(groups: Sequence[Sequence[int]], cuts: Collection[tuple[int, int]]) -> str:
    """The caption for some cut one-way links. `groups` are the sides, if they separate any."""
    if len(groups) == 2:
        small, large = sorted(groups, key=len)
        template = "A network partition separates {small} from {large}."
        return compose(template, small=CaptionSubject(*small), large=CaptionSubject(*large))
    if groups:
        return f"A network partition splits the cluster into {len(groups)} groups."
    links = {frozenset(link) for link in cuts}
    if len(links) != 1:
        return f"{len(links)} links are down."
    sender, receiver = min(cuts)
    if (receiver, sender) in cuts:
        return compose("The link between {ends} is down.", ends=CaptionSubject(sender, receiver))
    template = "Messages from {sender} no longer reach {receiver}."
    return compose(template, sender=CaptionSubject(sender), receiver=CaptionSubject(receiver))


class CaptionSubject(Actor):
    """Members in a sentence: `S1`, `S1 and S3`, `S1, S2 and S3`, or `4 members`."""

    def __init__(self, *members: int) -> None:
        """The members may come in any order, and more than once."""
        self.members = tuple(sorted(set(members)))
        ids = tuple(f"member-{member}" for member in self.members)
        parts: list[str | Noun] = []
        for member, id_ in zip(self.members, ids, strict=True):
            if parts:
                separator = " and " if member == self.members[-1] else ", "
                parts.append(separator)
            parts.append(Noun(member_name(member), "member", (id_,)))
        if len(ids) > 3:
            parts = [Noun(f"{len(ids)} members", "member", ids)]
        super().__init__(Sentence(*parts), is_plural=len(ids) > 1)

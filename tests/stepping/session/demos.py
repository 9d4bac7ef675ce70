"""Classroom demos 3 and 4, key by key: once for simulated members, once for real ones.

keys      what follows must be seen; "..." stands for anything

P is a client who asks, from another terminal if the members are real; G is one who reads.
"""

import re
from abc import ABC, abstractmethod
from dataclasses import replace

from learnetcd.stepping.session.real.live import LiveSession
from learnetcd.stepping.session.real.real_scene import real_scene
from learnetcd.stepping.session.session import Session, StepSize
from tests.stepping.session.live import WALL_MS, choose_ports
from tests.support.waiting import wait_until

SUCCESSFUL_WRITE = """
    P 1 x=1         || F t1 ... [] · L t1 v2 c0 [] · ...
    .               || ... · L t1 v2 c0 [x=1@1] · ...
    .; .            || F t1 v2 c0 [x=1@1] · L t1 v2 c1 [x=1@1] · F t1 v2 c0 []
    n               || ... c1 [x=1@1] · ... c1 [x=1@1] · ... c1 [x=1@1]
"""
WRITE_WITH_ONE_MEMBER_DOWN = """
    K 3; P 2 x=2; n; n || ... c2 [x=1@1 x=2@1] · ... c2 [x=1@1 x=2@1] · - t1 ...
"""
WRITE_TIMES_OUT = """
    K 1; P 2 x=3    || - ... · L t1 v2 c2 [x=1@1 x=2@1 x=3@1] · ...
    space 8         || - ... · L t1 v2 c2 [x=1@1 x=2@1 x=3@1] · ...
"""
TIMED_OUT_WRITE_COMMITS = """
    U 1     || F t1 v2 cSTORED [x=1@1 x=2@1] · ...
    n; n    || ... · L t1 v2 c3 [x=1@1 x=2@1 x=3@1] · ...
    U 3; n  || ... · ... · F t1 v2 c3 [x=1@1 x=2@1 x=3@1]
"""
TWO_LEADERS = """
    C 1|23; P 1 x=A     || L t1 v1 c1 [x=1@1 x=A@1] · ...
    n; n                || L t1 ... · L t2 v2 c1 [x=1@1] · F t2 v2 c1 [x=1@1]
    P 2 x=B; n; n       || ... · ... c2 [x=1@1 x=B@2] · ... c2 [x=1@1 x=B@2]
    G 1 x; G 2 x; G 3 x || L t1 v1 c1 [x=1@1 x=A@1] · ...
"""
QUORUM_READ = """
    G 1 x quorum        || L t1 v1 c1 [x=1@1 x=A@1 get x@1] · ...
    space 8             || L t1 v1 c1 [x=1@1 x=A@1 get x@1] · ...
"""
HEAL = """
    H; until S1 is follower     || F t2 v. c1 [x=1@1 x=A@1 get x@1] · ...
    until all committed 2       || F t2 v. c2 [x=1@1 x=B@2] · ... c2 ... · ... c2 ...
"""
ETCD_3_3 = """
    G 1 x watch; C 1|23; P 1 x=A    || L t1 v1 c... x=1@1 x=A@1] · ...
    until S2 leads                  || L t1 v1 c... x=1@1 x=A@1] · L t2 v2 ... · F t2 v2 ...
    P 2 x=B; until S3 committed 4   || ... x=1@1 x=A@1] · L t2 v2 ... x=B@2] · F t2 v2 ... x=B@2]
    until S1 is follower            || F t1 v1 c... x=1@1 x=A@1] · L t2 v2 ... · F t2 v2 ...
    G 1 x; G 2 x                    || F t1 v1 c... x=1@1 x=A@1] · ...
"""


class Demo(ABC):
    """Somebody who presses the keys of a demo."""

    extra_presses = 0
    """How often `n` may be pressed besides."""
    stored_commit_index = "0"
    """A pattern for what S1 finds when it restarts in demo 3. The paper does not store it."""

    def __init__(self, session: Session) -> None:
        self.session = session

    def play(self, script: str) -> None:
        """Press the keys of each line, and compare the state lines after the `||`."""
        for line in filter(None, map(str.strip, script.splitlines())):
            keys, _, expected = line.partition("|| ")
            for key in keys.split(";"):
                self.press(*key.split())
            for _ in range(self.extra_presses if key.strip() == "n" else 0):
                if not self.matches(expected):
                    self.press("n")
            assert self.matches(expected), f"after {keys}\n{self.state_summary()}\n{expected}"

    def state_summary(self) -> str:
        """The state lines in one."""
        return " · ".join(state[3:] for state in self.state_lines())

    def matches(self, expected: str) -> bool:
        """Whether that is seen; nothing is always seen."""
        pattern = ".*".join(map(re.escape, expected.split("...")))
        pattern = pattern.replace("STORED", self.stored_commit_index)
        return not expected or re.fullmatch(pattern, self.state_summary()) is not None

    def press(self, key: str, *args: str) -> None:
        """One key."""
        session = self.session
        match key:
            case ".":
                session.forward(StepSize.MESSAGE)
            case "n":
                session.forward(StepSize.CHANGE)
            case "K":
                session.crash(int(args[0]))
            case "U":
                session.restart(int(args[0]))
            case "C":
                session.cut(args[0])
            case "H":
                session.heal()
            case "space":
                for _ in range(int(args[0]) * 10):
                    session.advance(100)
            case "until":
                assert session.run_until(self.adjust_condition(" ".join(args))).came_true
            case "P":
                self.put(int(args[0]), *args[1].split("="))
            case "G":
                self.get(int(args[0]), *args[1:])

    def client(self, text: str):
        """What is seen of the client who asked this: `put x=3 → S2`."""
        return next(item for item in reversed(self.session.view().clients) if item.text == text)

    @abstractmethod
    def state_lines(self) -> tuple[str, ...]:
        """A line for each member, counted from where the demo begins."""

    @abstractmethod
    def adjust_condition(self, condition: str) -> str:
        """The same condition in the numbers of this session."""

    @abstractmethod
    def put(self, member: int, key: str, value: str) -> None:
        """A client writes."""

    @abstractmethod
    def get(self, member: int, key: str, read: str = "local") -> None:
        """A client reads."""


class SimulatedDemo(Demo):
    """In front of simulated members."""

    def __init__(self, scene: str, profile: str = "paper") -> None:
        super().__init__(Session.open(scene, profile=profile))

    def state_lines(self):
        return self.session.state_lines()

    def adjust_condition(self, condition):
        return condition

    def put(self, member, key, value):
        self.session.put(member, key, value)

    def get(self, member, key, read="local"):
        if read == "watch":
            self.session.watch(member, key)
        else:
            self.session.get(member, key, read)


class LiveDemo(Demo):
    """In front of real members.

    They have a past of their own, entries and terms, from which is counted on. And one that starts
    again lets the others know where it is found, as etcd does: these entries are left out, and
    since more happens than in the scene, `n` may have to be pressed more often.
    """

    extra_presses = 5
    stored_commit_index = "[12]"
    """A server stores it in every profile: 1 with x=2, and 2 a moment later in real time."""

    session: LiveSession

    def __init__(self, scene: str, folder, start_client, profile: str = "paper") -> None:
        """`start_client(url, key, value, read)` starts a client such as `Curl`. None reads."""
        choose_ports(folder, 3)
        written = real_scene(scene)
        on_v2 = replace(written, setup=replace(written.setup, api="v2"))  # as the clients are
        session = LiveSession(folder=folder, profile=profile, scene=on_v2, wall_ms=WALL_MS)
        super().__init__(session)
        self.start_client = start_client
        self.clients = {}
        """Those outside, by what they asked: `P 1 x=1`."""
        try:
            session.make_ready()
            (self.terms, self.entries) = self.initial_offsets(Session.open(scene, profile=profile))
        except BaseException:
            session.close()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.session.close()

    def initial_offsets(self, simulated: Session) -> tuple[int, int]:
        """How many terms and entries the real members had before the demo begins."""
        ours, theirs = self.session.view().members, simulated.view().members
        real = max(ours, key=lambda member: member.term)
        pure = max(theirs, key=lambda member: member.term)
        return real.term - pure.term, real.last_index - pure.last_index

    def state_lines(self):
        return tuple(map(self.relative_state_line, self.session.state_lines()))

    def relative_state_line(self, line: str) -> str:
        name, role, term, vote, commit, log = line.split(" ", 5)
        row, committed = [], 0
        entries = re.findall(r"(.+?)@(\d+)(?: |$)", log[1:-1])
        for index, (text, entry_term) in enumerate(entries, start=1):
            if index > self.entries and not text.startswith("0/"):
                row.append(f"{text}@{int(entry_term) - self.terms}")
                committed += index <= int(commit[1:])
        return f"{name} {role} t{int(term[1:]) - self.terms} {vote} c{committed} [{' '.join(row)}]"

    def adjust_condition(self, condition):
        return re.sub(r"\d+$", lambda found: str(int(found[0]) + self.entries), condition)

    def put(self, member, key, value):
        self.admit_request(f"P {member} {key}={value}", member, key, value)

    def get(self, member, key, read="local"):
        self.admit_request(
            f"G {member} {key} {read}".removesuffix(" local"), member, key, None, read
        )

    def admit_request(self, name: str, member: int, *request: str | None) -> None:
        """A client asks from outside, and hangs; then a step takes it in."""
        client = self.start_client(self.session.client_urls[member - 1], *request)
        wait_until(self.session.waiting_requests)
        assert client.is_pending
        self.clients[name] = client
        self.session.forward(StepSize.MESSAGE)

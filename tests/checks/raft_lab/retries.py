"""Correct designs and planted mistakes for the stage on retries, as edits to its solution."""

from pathlib import Path

from learnetcd.checks.raft_lab import rules
from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.retries.runner import CLASSES
from learnetcd_lessons.content.chapter import chapter_by_number
from tests.checks.raft_lab.designs import edit

SOLUTION = chapter_by_number(18).text("retries/solution.py")
LOOKUP = 'serial, response = self.sessions.get(request.client, (0, ""))'
IS_NEW = "if request.serial > serial:"
RECORD = "self.sessions[request.client] = request.serial, response"
RECEIVE, RESPOND, COUNT = "        return None", "        return response", "self.serial += 1"
RETRY = 'now."""\n        return self.latest'
SAVE = "json.dumps([self.values, self.sessions])"
RESTORE = "self.values, self.sessions = json.loads(data)"


def receive(*lines: str) -> dict[str, str]:
    return {RECEIVE: "\n".join(f"        {line}" for line in lines)}


def expires(imports: str, now: str) -> dict[str, str]:
    return {
        "import json": f"import json\n{imports}",
        RECORD: f"{RECORD}, {now}",
        LOOKUP: f"""serial, response, at = self.sessions.get(request.client, (0, "", 0))
        if {now} - at > 3600: serial = 0""",
    }


def keeps_last(count: int) -> dict[str, str]:
    evict = f"if len(self.sessions) > {count}: del self.sessions[next(iter(self.sessions))]"
    return {RESPOND: f"        {evict}\n{RESPOND}"}


SHORTCUT = receive(LOOKUP, "return response if request.serial <= serial else None")
EVERY_REQUEST = {
    LOOKUP: 'key = f"{request.client} {request.serial}"; response = self.sessions.get(key)',
    IS_NEW: "if response is None:",
    RECORD: "self.sessions[key] = response",
}
DESIGNS = {
    "retries": {},
    "retries_shortcut": SHORTCUT,
    "every request is remembered": EVERY_REQUEST,
    "random IDs": EVERY_REQUEST | {COUNT: "import uuid; self.serial = uuid.uuid4().int"},
    "numbers from the clock": {
        COUNT: "import time; self.serial = max(self.serial + 1, time.time_ns())"
    },
    "numbers from zero, with gaps": {
        "name, 0": "name, -7",
        COUNT: "self.serial += 7",
        '(0, "")': '(-1, "")',
    },
    "the response is stored as a length": {
        RECORD: "self.sessions[request.client] = request.serial, len(response)",
        RESPOND: "        return self.get(request.key)[: self.sessions[request.client][1]]",
    },
    "an older request gets no response": {
        RESPOND: f"{RESPOND} if request.serial >= serial else None"
    },
    "the snapshot is a repr": {
        SAVE: "repr(vars(self))",
        RESTORE: "vars(self).update(__import__('ast').literal_eval(data))",
    },
}
MISTAKES = {
    "rows expire": (rules.NO_CLOCK, expires("import time", "time.time()")),
    "rows expire by an alias": (rules.NO_CLOCK, expires("from time import monotonic as t", "t()")),
    "rows expire by the date": (
        rules.NO_CLOCK,
        expires("from datetime import datetime", "datetime.now().timestamp()"),
    ),
    "only 100 requests are remembered": (rules.KEEP_ROWS, EVERY_REQUEST | keeps_last(100)),
    "only 1024 clients are remembered": (rules.KEEP_ROWS, keeps_last(1024)),
    "only the last 100 numbers are duplicates": (
        rules.KEEP_ROWS,
        {IS_NEW: "if not serial - 100 < request.serial <= serial:"},
    ),
    "a retry gets a new number": (
        rules.SAME_SERIAL,
        {RETRY: '"""\n        return self.append(self.latest.key, self.latest.value)'},
    ),
    "the number never rises": (rules.NEW_SERIAL, {COUNT: "self.serial = 1"}),
    "all clients have one name": (rules.NEW_SERIAL, {"Request(self.name,": 'Request("c",'}),
    "the first number counts as seen": (rules.FIRST_REQUEST, {"name, 0": "name, -1"}),
    "equal content counts as a duplicate": (
        rules.EXECUTE_NEW,
        {IS_NEW: "if not self.get(request.key).endswith(request.value):"},
    ),
    "the response is the old value": (
        rules.EXECUTE_NEW,
        {"response = self.values[": "response = self.get(request.key); self.values["},
    ),
    "an equal number counts as new": (rules.DETECT_IN_APPLY, {"l > serial": "l >= serial"}),
    "only the leader checks": (rules.DETECT_IN_APPLY, SHORTCUT | {IS_NEW: "if True:"}),
    "only the latest number is a duplicate": (rules.OLDER_REQUEST, {"l > serial": "l != serial"}),
    "only the last ten numbers are duplicates": (
        rules.OLDER_REQUEST,
        {IS_NEW: "if not serial - 10 < request.serial <= serial:"},
    ),
    "numbers are compared as text": (
        rules.EXECUTE_NEW,
        {IS_NEW: "if str(request.serial) > str(serial):"},
    ),
    "an older request lowers the number": (rules.SKIP_DUPLICATE, {f"    {RECORD}": RECORD}),
    "all clients share a row": (
        rules.PER_CLIENT,
        {"get(request.client,": 'get("",', "sessions[request.client]": 'sessions[""]'},
    ),
    "there is a row for each key": (
        rules.PER_CLIENT,
        {"get(request.client,": "get(request.key,", "ns[request.client]": "ns[request.key]"},
    ),
    "only the last client is remembered": (
        rules.PER_CLIENT,
        {RECORD: f"self.sessions = {{}}; {RECORD}"},
    ),
    "a duplicate gets the current value": (
        rules.STORED_RESPONSE,
        {RESPOND: "        return self.get(request.key)"},
    ),
    "a duplicate gets no response": (
        rules.STORED_RESPONSE,
        {RESPOND: f"{RESPOND} if request.serial > serial else None"},
    ),
    "the shortcut returns the current value": (
        rules.STORED_RESPONSE,
        receive(LOOKUP, "return self.get(request.key) if request.serial <= serial else None"),
    ),
    "the leader answers a request that it has only proposed": (
        rules.ONLY_APPLY,
        {"# the latest": "; self.proposed = set()  #"}
        | receive(
            "if request in self.proposed: return self.get(request.key)",
            "self.proposed.add(request)",
        ),
    ),
    "the leader executes on arrival": (rules.ONLY_APPLY, receive("self.apply(request)")),
    "the shortcut answers a new request": (
        rules.RESPOND_LATER,
        receive(LOOKUP, "return response or None"),
    ),
    "the snapshot lacks the table": (rules.SAVE_TABLE, {SAVE: "json.dumps([self.values, {}])"}),
    "the snapshot lacks the values": (rules.SAVE_TABLE, {SAVE: "json.dumps([{}, self.sessions])"}),
    "the snapshot lacks the responses": (
        rules.SAVE_TABLE,
        {SAVE: 'json.dumps([self.values, {c: (s[0], "") for c, s in self.sessions.items()}])'},
    ),
    "a follower keeps its own rows": (
        rules.RESTORE_TABLE,
        {RESTORE: "self.values, rows = json.loads(data); self.sessions = rows | self.sessions"},
    ),
}


def design(name: str) -> str:
    return edit(SOLUTION, DESIGNS[name])


def load(folder: Path, source: str) -> Program:
    (folder / "retries.py").write_text(source, "utf-8")
    return Program.load(folder / "retries.py", names=CLASSES)

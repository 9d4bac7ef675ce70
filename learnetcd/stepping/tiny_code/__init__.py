"""One step of the full edition, repeated in the tiny edition, whose code the course teaches.

    the member before the step  ->  a tiny copy  ->  the same input, traced  ->  the same outcome?

If the outcomes agree, Code shows the tiny edition's call. If not, `CannotRepeatError` says why.
The copy is thrown away, so no run changes.

Modules, in reading order: `counterparts` (which function does a step's work), `real_step` (what the
full edition did), `raft_copy` (translates and compares Raft's state), `outbox` (which messages have
really left), `raft` and `store` (their steps), `member` and `wal` (the steps that need trio).
"""

from learnetcd.stepping.tiny_code.counterparts import raft_method, repeat
from learnetcd.stepping.tiny_code.real_step import CannotRepeatError

__all__ = ["CannotRepeatError", "raft_method", "repeat"]

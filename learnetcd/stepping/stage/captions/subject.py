"""The members that a caption is about, as the subject of its sentence."""

from __future__ import annotations

from learnetcd.etcd.tracing import member_name
from learnetcd.view_model.model.sentence import Actor, Noun, Sentence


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

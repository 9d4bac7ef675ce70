"""Entries that are written as a group of a term, an index and a command, in any order.

    (1, 'x=1')   t1:add   1(x=1)   <2,1,add>   {term: 1, index: 2}      as people write them
    ⟦x=1@1⟧      ⟦add@t1⟧ ⟦x=1@1⟧  ⟦add@2.1⟧   ⟦2.t1⟧                   as single words

Groups are replaced before the text is split, because their commas and colons would otherwise
separate rows, names and entries. `entries` decides which of two plain numbers is the index.
"""

import re

from learnetcd.stepping.simulator.log_tables.notation.entries import is_entry

GROUP = re.compile(
    r"""[(\[{<⟨] (?P<fields> (?:[^()\[\]{}<>⟨⟩|\n]|<-)+ ) [)\]}>⟩] (?![ ]*:)
      | (?<![\w=.@←-]) (?![tT][0-9]:[0-9]) (?P<term> [tT]?[0-9]{1,2} ) (?:
            [ ]?\( (?P<call> (?<![ ]\()[^\W\d][^(),\n]* | [^\W\d]\w*(?:=|←|<-)\w+ ) \) (?![ ]*:)
          | : (?P<after_colon> [^\s,|;/()\[\]]+ )
          | :?[ ] (?P<assignment> \w+(?:←|<-)\w+ ) (?![\w@])
        )""",
    re.VERBOSE,
)
NUMBER = re.compile(r"(?:(?P<label>term|t|index|idx|i) *[=:]? *)?(?P<digits>[0-9]+)", re.IGNORECASE)
REMARK = re.compile(r"(?i)(leader|follower|candidate|down|crashed|dead|commit\w*|voted\w*|term)\b")
CERTAIN = re.compile(r"\[\(|\b[0-9]+ ?\([^\W\d]\w*(?:=|←|<-)\w+\)")
"""Groups that cannot be anything else: `[(1, 2)]` and `3(x=1)`."""


def replace_groups(text: str) -> str:
    """Write each group as one word. In `S1: (1, 2)`, where no row has two, it is a whole log."""
    replaced = GROUP.sub(_replace, text)
    has_rows = re.search(r"[\n/;:]", text.strip())  # `(1, 2), (1, 3)` could be one row or two
    if CERTAIN.search(text) or (has_rows and re.search(r"⟧[ ,|\t]*⟦", replaced)):
        return replaced
    return text


def _replace(group: re.Match[str]) -> str:
    if not group["fields"]:
        rest = group["call"] or group["after_colon"] or group["assignment"]
        word = _as_word([group["term"], *rest.split(":")])
        return f"⟦{word}⟧" if word else group[0]
    word = _as_word(group["fields"].split(","))
    if "@" in word or (word and not group[0].startswith("[")):  # `[1, 2]` is a log
        return f" ⟦{word}⟧"
    return group[0][0] + GROUP.sub(_replace, group[0][1:])  # it may be a list of groups


def _as_word(fields: list[str]) -> str:
    """The word for a group's fields, or "" if they are not one entry."""
    terms, others, commands = [], [], []
    for field in (field.strip(" '") for field in fields):
        if number := NUMBER.fullmatch(field):
            if (number["label"] or "").lower().startswith("t"):
                terms.append(f"t{number['digits']}")
            else:
                others.append(number["digits"])
        elif not field or is_entry(field) or REMARK.match(field):
            return ""
        else:
            commands.append(re.sub(r" *(=|←|<-) *", r"\1", field))
    if len(fields) < 2 or len(terms) > 1 or len(others + terms) not in (1, 2):
        return ""
    command = re.sub(r"[^\w=←<+-]+", "_", " ".join(commands))
    return f"{command}@{'.'.join(others + terms)}".removeprefix("@")

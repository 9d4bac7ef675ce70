"""Select the blocks that fit in a lecture's time, beginning with those that it needs most."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence

from learnetcd_lectures.draft.blocks import Block, is_attempt
from learnetcd_lectures.draft.excerpts import defines_term, is_rule

MEMBER = re.compile(r"\bS\d\b")


def select_blocks(
    blocks: Sequence[Block], key_scenes: Collection[str], seconds: int
) -> list[Block]:
    """Return blocks in their order. `key_scenes` are those on which the summary rests."""
    selected: set[Block] = set()
    for block in _by_priority(blocks, key_scenes):
        larger = selected | {block, *_context(block, blocks)}
        if sum(one.seconds for one in larger) <= seconds:
            selected = larger
    return [block for block in blocks if block in selected]


def _by_priority(blocks: Sequence[Block], key_scenes: Collection[str]) -> Iterator[Block]:
    """Yield the candidates, some of them more than once."""
    main = [block for block in blocks if not block.is_side_topic]
    scenes = [block for block in main if block.scene]
    # A quiz is best if a scene then shows its answer.
    quizzes = [block for block in dict.fromkeys((*scenes, *main)) if block.quiz]
    listings = [block for block in main if block.kind == "listing" and any(block.paragraphs)]
    tables = [block for block in main if block.kind == "table" and _leads_on(block, main)]
    texts = [block for block in main if block.kind == "text" and _leads_on(block, main)]

    yield from (block for block in blocks if block.heading == blocks[0].heading)
    yield from quizzes[:1] or [block for block in blocks if block.quiz][:1]
    yield from scenes[:1]
    yield from (block for block in main if block.kind == "diagram")
    yield from (block for block in scenes if block.scene in key_scenes)
    yield from (block for block in main if is_attempt(block.heading) and _opens(block, main))
    yield from (block for block in texts if _opens(block, main) and _has_definition(block))
    yield from (block for block in main if _has_rule(block))
    yield from (block for block in blocks if block.kind == "plot")
    yield from quizzes[:2]
    yield from (block for block in texts if _has_definition(block))
    yield from tables[:2]
    yield from listings[:1]
    yield from scenes
    yield from quizzes[:3]
    yield from (block for block in texts if _opens(block, main))


def _context(block: Block, blocks: Sequence[Block]) -> Iterator[Block]:
    """The blocks that one depends on: the start of its section, and its earlier rules.

    Words about particular members also need the table or the sketch that introduces them.
    """
    is_example = any(map(MEMBER.search, block.paragraphs))
    for earlier in blocks[: blocks.index(block)]:
        if earlier.heading != block.heading:
            continue
        shows_example = is_example and MEMBER.search(earlier.figure)
        if _opens(earlier, blocks) or _has_rule(earlier) or shows_example:
            yield earlier


def _leads_on(block: Block, blocks: Sequence[Block]) -> bool:
    """Whether more than words follow it. A lecture should not trail off in a list of details."""
    return any(later.kind not in ("text", "table") for later in blocks[blocks.index(block) :])


def _opens(block: Block, blocks: Sequence[Block]) -> bool:
    """Whether it is the first of its section."""
    return block is next(one for one in blocks if one.heading == block.heading)


def _has_rule(block: Block) -> bool:
    return any(map(is_rule, block.paragraphs))


def _has_definition(block: Block) -> bool:
    return any(map(defines_term, block.paragraphs))

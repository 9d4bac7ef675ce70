"""Queries: views of the cluster, its narration, and explanations of why things happened.

None of these methods moves the session except `predict`, which runs until the outcome is known.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from pathlib import Path

from learnetcd.core.raft.broken_rules import BROKEN_RULES
from learnetcd.errors import UserError
from learnetcd.old_names.scenes import current_scene_name
from learnetcd.session import (
    class_votes,
    client_histories,
    next_steps,
    predictions,
    reads,
    spans,
)
from learnetcd.session.branching import Branching
from learnetcd.session.build_views.cluster_view import ClusterViewBuilder
from learnetcd.session.explain import origins, why
from learnetcd.session.explain.subjects import Explanation, Subject
from learnetcd.session.lock import locked
from learnetcd.session.navigation import STOPPED
from learnetcd.session.predictions import Prediction, PredictionResult
from learnetcd.session.run_tree import History
from learnetcd.session.sources import source_of
from learnetcd.session.views import (
    CauseView,
    Choice,
    ClusterView,
    InvariantView,
    LandmarkView,
    Narration,
    RuleView,
    SpanView,
)
from learnetcd.simulator.class_vote import ClassVote
from learnetcd.simulator.histories.history import KeyVerdict
from learnetcd.simulator.language import conditions, library
from learnetcd.simulator.language.conditions import FORMS, Condition
from learnetcd.simulator.network import describe_cut
from learnetcd.simulator.statelines import state_lines
from learnetcd.simulator.world import World


class Queries(Branching):
    """The query interface that views use."""

    def __init__(self, history: History) -> None:
        """Start with one history."""
        super().__init__(history)
        self._cached_view: tuple[object, ClusterView] | None = None
        """The cached view, together with its cache key."""

    # -- inspection -----------------------------------------------------------------------------

    @locked
    def view(self) -> ClusterView:
        """The whole cluster, now."""
        cache_key = (self._position, self._timeline.length, self._before)
        if self._cached_view is None or self._cached_view[0] != cache_key:
            self._cached_view = (cache_key, self._build_current_view())
        return self._cached_view[1]

    @locked
    def view_at(self, step: int) -> ClusterView:
        """The whole cluster at another step of this branch; the session does not move."""
        timeline = self._timeline
        before = timeline.world_at(step - 1) if step > 0 else None
        return self._build_view(timeline.world_at(step), before)

    def _build_current_view(self) -> ClusterView:
        return self._build_view(self._world.fork(), self._before, self._later_ms)

    def _build_view(self, world: World, before: World | None, later_ms: int = 0) -> ClusterView:
        timeline = self._timeline
        builder = ClusterViewBuilder(world, before, later_ms)
        checker = world.judge
        return ClusterView(
            scene=self._history.origin.title,
            profile=world.setup.profile,
            seed=world.setup.seed,
            now_ms=builder.now,
            step=world.step,
            length=timeline.length,
            branch=timeline.branch,
            members=builder.members(),
            packets=builder.packets(),
            clients=builder.clients(),
            cuts=tuple(sorted(world.cuts)),
            walls=describe_cut(world.cuts, world.member_ids),
            broken_rules=self._visible_disabled_rules(world),
            safe=checker.holding_count if checker else 0,
            invariants=len(checker.invariants) if checker else 0,
            violated=tuple(v.name for v in checker.violations) if checker else (),
            is_part=world.setup.others_outside,
            api=self.user_api,
        )

    @locked
    def state_lines(self) -> tuple[str, ...]:
        """Summarize the cluster in one line per member."""
        return state_lines(self._world)

    @locked
    def evaluate(self, expression: str) -> str:
        """The value of an expression or a condition now, as Python prints it."""
        return repr(conditions.evaluate(self._world, expression))

    @locked
    def digest(self) -> str:
        """A checksum of this state: equal states have equal digests."""
        return self._world.digest()

    @locked
    def choices(self) -> tuple[Choice, ...]:
        """What can happen next, the earliest first."""
        return next_steps.choices(self._world, self._later_ms)

    @locked
    def narration(self, first_step: int, last_step: int) -> tuple[Narration, ...]:
        """Narrate a range of steps on this branch, with one sentence per event."""
        sentences = self._history.narrator.narration(first_step, last_step)
        return class_votes.merge_into_narration(sentences, self._history, first_step, last_step)

    @locked
    def landmarks(self) -> tuple[LandmarkView, ...]:
        """The marks of this branch's timeline."""
        return class_votes.merge_into_landmarks(self._history.narrator.landmarks(), self._history)

    @locked
    def set_class_votes(self, votes: Iterable[ClassVote]) -> None:
        """Store a class's votes on this run, for inclusion in the narration and in recordings."""
        self._history.class_votes = tuple(votes)

    @locked
    def span(self, first: int, last: int) -> SpanView:
        """A single view of a range of steps, showing each message's journey and each role."""
        title = self._history.origin.title or "A run"
        return spans.span(self._timeline, self._history.narrator, title, first, last)

    @locked
    def invariants(self) -> tuple[InvariantView, ...]:
        """The invariants, with their violations in this run."""
        return next_steps.invariants(self._world)

    @locked
    def rules(self) -> tuple[RuleView, ...]:
        """The safety rules that can be switched off."""
        broken = self._visible_disabled_rules(self._world)
        return tuple(
            RuleView(rule.name, rule.sentence, rule.name not in broken, rule.breaks)
            for rule in BROKEN_RULES.values()
        )

    def _visible_disabled_rules(self, world: World) -> tuple[str, ...]:
        """The rules that views should show as disabled."""
        return () if self._history.origin.hides_rules else _broken_rules(world)

    @staticmethod
    def source(symbol: str) -> tuple[str, int, tuple[str, ...]]:
        """The source of a learnetcd symbol, as (path, first line number, lines)."""
        return source_of(symbol)

    @staticmethod
    def scenes() -> tuple[tuple[str, str], ...]:
        """The scenes that can be opened: name and claim."""
        return tuple((scene.name, scene.claim) for scene in library.scenes())

    @locked
    def script(self) -> tuple[str, ...]:
        """The commands of the open scene, which can be run one at a time with `act`."""
        title = current_scene_name(self._history.origin.title)
        is_file = title.endswith(".txt") and Path(title).is_file()
        if title not in library.scene_names() and not is_file:
            return ()
        return tuple(command.line for command in library.load_scene(title).commands)

    @staticmethod
    def conditions() -> tuple[tuple[str, str], ...]:
        """The conditions of `run_until`: an example of each, and its meaning."""
        return tuple((form.example, form.meaning) for form in FORMS)

    # -- predicting -----------------------------------------------------------------------------

    @locked
    def prediction(self, known: Collection[str] = ()) -> Prediction | None:
        """A question about what happens next, unless its key is `known`; None if there is none."""
        return predictions.next_question(self._world, known)

    @locked
    def next_event(self) -> Prediction | None:
        """The fallback question "What comes next?", or None if all members are down."""
        return predictions.next_event_question(self._world) if self._world.alive_ids else None

    def predict(self, question: Prediction, answer: int) -> PredictionResult:
        """Run until one of the options comes true, then grade `answer`, an option's index."""
        if not 0 <= answer < len(question.options):
            raise UserError(f"Choose one of the {len(question.options)} answers.")
        is_decided = Condition(question.question, lambda now: question.outcome(now) is not None)
        if self._run_to(is_decided, predictions.LIMIT_S * 1000) is STOPPED:
            raise UserError(
                "The question cannot be decided, because another view moved this session."
            )
        with self.lock:
            return predictions.grade_prediction(
                question, answer, self._timeline, self._history.narrator
            )

    # -- asking why -----------------------------------------------------------------------------

    @locked
    def why(self, subject: Subject) -> Explanation:
        """Explain how the subject reached its current state."""
        vote_explanation = class_votes.explain_vote(self._history, subject)
        return vote_explanation or why.why(self._timeline, self._history.narrator, subject)

    @locked
    def why_not(self, subject: Subject) -> Explanation:
        """Answer why something has not happened, and what it would take."""
        return why.why_not(self._timeline, self._history.narrator, subject)

    @locked
    def compare_reads(self, member: int, key: str, *, api: str = "") -> Explanation:
        """Read a key in each read mode of an API, without affecting the run."""
        return reads.compare_reads(self._world, member, key, api or self.api_for(key))

    @locked
    def causes(self, event_id: tuple[int, int, int]) -> tuple[CauseView, ...]:
        """The steps that led to a sentence of the narration, the earliest first."""
        return origins.origins(self._timeline, self._history.narrator, event_id)

    @locked
    def histories(self, last_step: int) -> tuple[KeyVerdict, ...]:
        """The operations of clients on each key up to a step, and whether they are linearizable."""
        timeline = self._timeline
        return client_histories.check_client_histories(
            timeline.setup, map(timeline.decision, range(1, last_step + 1))
        )


def _broken_rules(world: World) -> tuple[str, ...]:
    broken = {rule for member in world.member_ids for rule in world.config(member).rules.broken}
    return tuple(sorted(broken))

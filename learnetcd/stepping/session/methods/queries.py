"""What a view can ask of a session: its state, narration, predictions and explanations."""

from collections.abc import Collection

from learnetcd.errors import UserError
from learnetcd.stepping.session import (
    class_votes,
    free_run,
    next_steps,
    predictions,
    spans,
)
from learnetcd.stepping.session.build_views import history_view
from learnetcd.stepping.session.client_histories import ClientHistories, Verdict
from learnetcd.stepping.session.explain import origins, why
from learnetcd.stepping.session.explain.subjects import Explanation, Subject
from learnetcd.stepping.session.free_run import STOPPED
from learnetcd.stepping.session.lock import locked
from learnetcd.stepping.session.methods.state import SessionState
from learnetcd.stepping.session.predictions import Prediction, PredictionResult
from learnetcd.stepping.session.views import (
    CauseView,
    Choice,
    ClusterView,
    InvariantView,
    LandmarkView,
    Narration,
    RuleView,
    SpanView,
)
from learnetcd.stepping.simulator.language import conditions
from learnetcd.stepping.simulator.language.conditions import Condition
from learnetcd.stepping.simulator.statelines import state_lines


class QueryMethods(SessionState):
    """The methods that describe the run."""

    # -- views ------------------------------------------------------------------------------------

    @locked
    def view(self) -> ClusterView:
        """The whole cluster, now."""
        cache_key = (self._cursor.position, self._timeline.length, self._cursor.before)
        if self._cached_view is None or self._cached_view_key != cache_key:
            self._cached_view = self._build_current_view()
            self._cached_view_key = cache_key
        return self._cached_view

    @locked
    def view_at(self, step: int) -> ClusterView:
        """The whole cluster at another step of this branch; the session does not move."""
        timeline = self._timeline
        before = timeline.world_at(step - 1) if step > 0 else None
        return history_view.cluster_view(self.history, timeline.world_at(step), before)

    def _build_current_view(self) -> ClusterView:
        cursor = self._cursor
        world = self._world.fork()
        return history_view.cluster_view(cursor.history, world, cursor.before, cursor.later_ms)

    @locked
    def state_lines(self) -> tuple[str, ...]:
        """Summarize the cluster in one line per member."""
        return state_lines(self._world)

    @locked
    def holds(self, condition_text: str) -> bool:
        """Evaluate a condition at the current position, without advancing."""
        return conditions.parse_for_world(self._world, condition_text).holds(self._world)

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
        return next_steps.choices(self._world, self._cursor.later_ms)

    @locked
    def narration(self, first_step: int, last_step: int) -> tuple[Narration, ...]:
        """Narrate a range of steps on this branch, with one sentence per event."""
        sentences = self.history.narrator.narration(first_step, last_step)
        return class_votes.merge_into_narration(sentences, self.history, first_step, last_step)

    @locked
    def landmarks(self) -> tuple[LandmarkView, ...]:
        """The marks of this branch's timeline."""
        return class_votes.merge_into_landmarks(self.history.narrator.landmarks(), self.history)

    @locked
    def span(self, first: int, last: int) -> SpanView:
        """A single view of a range of steps, showing each message's journey and each role."""
        title = self.history.origin.title or "A run"
        return spans.span(self._timeline, self.history.narrator, title, first, last)

    @locked
    def invariants(self) -> tuple[InvariantView, ...]:
        """The invariants, with their violations in this run."""
        return history_view.invariant_views(self._world)

    @locked
    def rules(self) -> tuple[RuleView, ...]:
        """The safety rules that can be switched off."""
        return history_view.rule_views(self.history)

    # -- predictions and explanations -------------------------------------------------------------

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
        limit_ms = predictions.LIMIT_S * 1000
        if free_run.run_until(self._stepper, self.lock, is_decided, limit_ms) is STOPPED:
            raise UserError(
                "The question cannot be decided, because another view moved this session."
            )
        with self.lock:
            return predictions.grade_prediction(
                question, answer, self._timeline, self.history.narrator
            )

    @locked
    def why(self, subject: Subject) -> Explanation:
        """Explain how `subject`, such as an entry or a vote, reached its current state."""
        vote_explanation = class_votes.explain_vote(self.history, subject)
        return vote_explanation or why.why(self._timeline, self.history.narrator, subject)

    @locked
    def why_not(self, subject: Subject) -> Explanation:
        """Answer why something has not happened, and what it would take."""
        return why.why_not(self._timeline, self.history.narrator, subject)

    @locked
    def causes(self, event_id: tuple[int, int, int]) -> tuple[CauseView, ...]:
        """The steps that led to a sentence of the narration, the earliest first."""
        return origins.origins(self._timeline, self.history.narrator, event_id)

    def histories(self, last_step: int) -> tuple[Verdict, ...]:
        """The operations of clients on each key up to a step, and whether they are linearizable."""
        return self.client_histories(last_step).by_key()

    @locked
    def client_histories(self, last_step: int) -> ClientHistories:
        """The operations of clients up to a step, to be checked by key or as a whole."""
        timeline = self._timeline
        return ClientHistories(timeline.setup, map(timeline.decision, range(1, last_step + 1)))

"""The causes of a selected row or message, as a list."""

from learnetcd.view_model.labels import Label
from learnetcd.view_model.layout.diagram.history import History
from learnetcd.view_model.layout.diagram.model import Arrow, Divider, Note
from learnetcd.view_model.model.occurrences import Party
from learnetcd.view_model.target import Target
from learnetcd.views.pages.page import Heading, Page, TableRow
from learnetcd.views.pages.subject import Subject


def add_causes(subject: Subject, selected: Target, page: Page) -> None:
    """The chain that the diagram lights, from its start to the selection."""

    def name(party: Party) -> str:
        return party if isinstance(party, str) else subject.name_of(party)

    step = subject.selected_index("row") or subject.view.beat.last
    diagram = History(subject.run, subject.view).diagram(0, step)
    chain = diagram.chain(selected.mark)
    marks = [mark for row in diagram.rows for mark in row.marks if mark.id in chain]
    if marks:
        page.add(Heading("What led to it"))
    for mark in marks:
        match mark:
            case Arrow():
                text = _with_fate(mark)
                page.add(TableRow(text, label=f"{name(mark.sender)} → {name(mark.receiver)}"))
            case Note():
                page.add(TableRow(mark.text, label=name(mark.party)))
            case Divider():
                page.add(TableRow(mark.text, label="network"))


def _with_fate(arrow: Arrow) -> str:
    if arrow.delay:
        return Label(arrow.label, ", ", arrow.delay)
    if arrow.ending != "lost":
        return arrow.label
    if isinstance(arrow.sender, str):
        return Label(arrow.label, ", not delivered")  # unlike a member, a client notices that
    return Label(arrow.label, ", lost")

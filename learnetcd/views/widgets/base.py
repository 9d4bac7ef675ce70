"""The base class of our widgets."""

from uuid import uuid4

import anywidget
import traitlets

from learnetcd.views.widgets import output_scroller


class Widget(anywidget.AnyWidget):
    """A widget whose script can find Jupyter's model of it (`player/kernel.js`)."""

    _comm_id = traitlets.Unicode().tag(sync=True)

    def __init__(self, **state: object) -> None:
        """Open the connection to the browser, with the initial values of the traits."""
        output_scroller.install()
        # Choose the model's ID here, so that the initial state can already tell it to the script.
        comm_id = uuid4().hex
        super().__init__(model_id=comm_id, _comm_id=comm_id, **state)

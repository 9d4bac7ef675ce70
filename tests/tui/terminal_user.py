"""A user at a terminal, played through Textual's pilot.

async def scenario(user):
    await user.type("P", "x=1", "enter", "right")
    assert "x=1" in user.screen

use(app, scenario, size=(80, 24))
"""

import asyncio

from textual import events
from textual._xterm_parser import XTermParser

KEY_NAMES = {
    *("enter", "escape", "tab", "space", "backspace", "delete"),
    *("up", "down", "left", "right", "home", "end", "pageup", "pagedown"),
    *(f"f{number}" for number in range(1, 13)),
}
CHARACTERS = {"enter": "\r", "tab": "\t", "space": " "}


class User:
    def __init__(self, pilot):
        self.pilot = pilot
        self.app = pilot.app

    async def type(self, *items):
        """Send one burst. Each item is the name of a key, or text to type."""
        for item in items:
            for event in key_events(item):
                self.app.post_message(event)
        await self.wait()

    async def paste(self, text):
        self.app.post_message(events.Paste(text))
        await self.wait()

    async def click(self, text):
        """Click on the last occurrence of a text on the screen."""
        rows = self.screen.splitlines()
        y = max(y for y, row in enumerate(rows) if text in row)
        await self.pilot.click(offset=(rows[y].rindex(text), y))
        await self.wait()

    async def wait(self):
        """Wait until all input has been handled and drawn."""
        await self.pilot.pause(0)
        handled = asyncio.create_task(self.app.type_ahead.wait_until_handled())
        await asyncio.wait([handled, self.app.task], return_when=asyncio.FIRST_COMPLETED)
        handled.cancel()
        previous = None
        while self.app.is_running and not self.app._exit and self.screen != previous:
            previous = self.screen
            await self.pilot.pause(0)
            await self.pilot.pause(1 / 50)  # Textual lays out and paints 60 times a second

    @property
    def screen(self):
        """The words on the screen."""
        strips = self.app.screen._compositor.render_strips()
        return "\n".join(strip.text.rstrip() for strip in strips) + "\n"


def key_events(item):
    if item in KEY_NAMES or item.startswith(("ctrl+", "shift+", "alt+")):
        return [events.Key(item, CHARACTERS.get(item))]
    return list(XTermParser().feed(item))


def use(app, scenario, size=(120, 40)):
    """Run an application, and return the result of `await scenario(user)`."""

    async def run():
        async with app.run_test(size=size) as pilot:
            user = User(pilot)
            await user.wait()
            return await scenario(user)

    return asyncio.run(run())


def screen_after(app, *items, size=(120, 40)):
    """Type, and return the words on the screen."""

    async def scenario(user):
        await user.type(*items)
        return user.screen

    return use(app, scenario, size)

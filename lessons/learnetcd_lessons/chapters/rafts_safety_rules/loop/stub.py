import trio


async def run(self):
    """Handle inputs until cancelled."""
    async with trio.open_nursery() as nursery:
        nursery.start_soon(self.run_timer)
        async for item in self.inputs:
            self.step(item)
            self.send_messages()
            await self.save_records()
            self.apply_committed()

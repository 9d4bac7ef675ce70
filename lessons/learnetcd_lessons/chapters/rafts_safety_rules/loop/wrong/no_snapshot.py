# gets: without a snapshot
async def run(self) -> None:
    async with trio.open_nursery() as nursery:
        nursery.start_soon(self.run_timer)
        async for item in self.inputs:
            self.step(item)
            await self.save_records()
            self.send_messages()
            self.apply_committed()
            self.stepped.set()
            self.stepped = trio.Event()

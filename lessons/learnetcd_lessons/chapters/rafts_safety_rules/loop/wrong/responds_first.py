# gets: before x=1 is on the disk
async def run(self) -> None:
    async with trio.open_nursery() as nursery:
        nursery.start_soon(self.run_timer)
        async for item in self.inputs:
            self.step(item)
            self.apply_committed()
            await self.save_records()
            self.send_messages()
            self.take_snapshot()
            self.stepped.set()
            self.stepped = trio.Event()

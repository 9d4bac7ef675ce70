# gets: saves its commit index there
async def run(self) -> None:
    async with trio.open_nursery() as nursery:
        nursery.start_soon(self.run_timer)
        async for item in self.inputs:
            self.step(item)
            if self.raft.unsaved:
                await self.save_records()
            self.send_messages()
            self.apply_committed()
            self.take_snapshot()
            self.stepped.set()
            self.stepped = trio.Event()

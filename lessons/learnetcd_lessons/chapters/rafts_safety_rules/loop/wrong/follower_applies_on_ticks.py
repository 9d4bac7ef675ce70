# gets: committed, but not applied
async def run(self) -> None:
    async with trio.open_nursery() as nursery:
        nursery.start_soon(self.run_timer)
        async for item in self.inputs:
            self.step(item)
            await self.save_records()
            self.send_messages()
            if self.raft.role == "leader" or isinstance(item, Tick):
                self.apply_committed()
            self.take_snapshot()
            self.stepped.set()
            self.stepped = trio.Event()

# gets: a follower acknowledges
async def run(self) -> None:
    async with trio.open_nursery() as nursery:
        nursery.start_soon(self.run_timer)
        async for item in self.inputs:
            self.step(item)
            try:
                await self.save_records()
            finally:
                self.send_messages()
            self.apply_committed()
            self.take_snapshot()
            self.stepped.set()
            self.stepped = trio.Event()

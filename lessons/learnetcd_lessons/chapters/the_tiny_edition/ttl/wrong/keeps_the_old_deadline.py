# gets: overwritten without a TTL
class TtlStore(TtlStore):
    def apply(self, request):
        deadline = self.deadlines.get(request.key)
        event = super().apply(request)
        if deadline and request.method == "PUT" and event.previous:
            self.deadlines[request.key] = deadline
        return event

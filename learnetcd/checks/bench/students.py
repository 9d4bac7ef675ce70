"""Simulated students: many browsers that follow a lecture, run in a separate process.

    python -m learnetcd.checks.bench.students STUDENTS

The process reads one command per line, and replies with the time at which the last student
finished, measured on a clock that all processes share:

    come 8000      all browsers open the page at this port
    news 12        all of them have received twelve updates
    vote 1         all of them vote in question 1
"""

import selectors
import sys
import time
import zlib

from learnetcd.checks.bench.load import TIMEOUT_S, connect, read_more


class StudentPage:
    """The page of one student."""

    def __init__(self, port: int) -> None:
        """Open the event stream, using HTTP/1.0 so that the response is not chunked."""
        self.socket = connect(port)
        self.socket.send(b"GET /news HTTP/1.0\r\n\r\n")
        head = b""
        while b"\r\n\r\n" not in head:
            head += read_more(self.socket)
        self._inflate = zlib.decompressobj(wbits=16 + zlib.MAX_WBITS)  # adding 16 selects gzip
        self.updates = 0
        _, _, start_of_body = head.partition(b"\r\n\r\n")
        self._count(start_of_body)

    def read(self) -> None:
        """Read what has arrived."""
        self._count(read_more(self.socket))

    def _count(self, data: bytes) -> None:
        self.updates += self._inflate.decompress(data).count(b"event: message\n")


def wait_for_updates(pages: list[StudentPage], number: int) -> None:
    """Read until every page has received this many updates."""
    with selectors.DefaultSelector() as selector:
        for page in pages:
            if page.updates < number:
                selector.register(page.socket, selectors.EVENT_READ, page)
        while selector.get_map():
            ready = selector.select(TIMEOUT_S)
            assert ready, "no news arrive"
            for key, _ in ready:
                page = key.data
                page.read()
                if page.updates >= number:
                    selector.unregister(key.fileobj)


def vote(port: int, question: int, students: int) -> None:
    """Have all students vote at once: every tenth for option B, and the rest for A."""
    connections = [connect(port) for _ in range(students)]
    for number, connection in enumerate(connections):
        option = "1" if number % 10 == 0 else "0"
        lines = [
            f"PUT /votes/{question} HTTP/1.1",
            "Host: 127.0.0.1",
            "Content-Length: 1",
            f"Cookie: learnetcd-room={number:022}",  # tells the students apart
            "",
            option,
        ]
        connection.send("\r\n".join(lines).encode())
    for connection in connections:
        response = read_more(connection)
        assert response.startswith(b"HTTP/1.1 204"), f"this vote did not count: {response!r}"
        connection.close()


def main(students: int) -> None:
    """Execute the commands."""
    port = 0
    pages: list[StudentPage] = []
    for line in sys.stdin:
        command, argument = line.split()
        number = int(argument)
        if command == "come":
            port = number
            pages = [StudentPage(port) for _ in range(students)]
        elif command == "news":
            wait_for_updates(pages, number)
        else:
            vote(port, number, students)
        print(time.monotonic(), flush=True)


if __name__ == "__main__":
    main(int(sys.argv[1]))

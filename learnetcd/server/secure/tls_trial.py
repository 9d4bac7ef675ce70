"""A trial handshake: would a client accept our certificate?

    s.pem has expired                  each client will refuse it: certificate has expired
    s.pem is for clients only          ... unsuitable certificate purpose
    s.pem has a key on a rare curve    ... TLS has no cipher for a key of its kind

OpenSSL loads such files without a word. Then each client breaks off, and only the clients know why.
So the server plays a client of its own before the start, in memory.

It only warns, because a clock may be wrong, and because etcd serves such certificates, too.
"""

from __future__ import annotations

import ssl
from contextlib import suppress

from learnetcd.server.secure.tls_errors import why

ROUNDS = 3
"""A handshake takes two turns of each side; a third one shows a refusal."""
NO_CIPHER = "NO_SHARED_CIPHER"


def clients_refusal(cert_file: str, key_file: str) -> str:
    """Why each client will refuse the certificate; empty if none has to."""
    server, client = (
        ssl.SSLContext(kind) for kind in (ssl.PROTOCOL_TLS_SERVER, ssl.PROTOCOL_TLS_CLIENT)
    )
    server.load_cert_chain(cert_file, key_file)
    client.check_hostname = False
    client.load_verify_locations(cert_file)
    client.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN  # our certificate needs no authority here
    to_server, to_client = ssl.MemoryBIO(), ssl.MemoryBIO()
    sides = (
        client.wrap_bio(to_client, to_server),
        server.wrap_bio(to_server, to_client, server_side=True),
    )
    try:
        for side in sides * ROUNDS:
            with suppress(ssl.SSLWantReadError):
                side.do_handshake()
    except ssl.SSLCertVerificationError as error:
        return error.verify_message
    except ssl.SSLError as error:
        return (
            "TLS has no cipher for a key of its kind" if error.reason == NO_CIPHER else why(error)
        )
    return ""

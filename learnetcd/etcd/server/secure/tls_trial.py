"""A trial handshake: would a client accept our certificate?

    s.pem has expired                  each client will refuse it: certificate has expired
    s.pem is for clients only          ... unsuitable certificate purpose
    s.pem has a key on a rare curve    ... no cipher suite supports its key type

OpenSSL loads such files without complaint. Every client then aborts its handshake, and only the
clients know why. The server therefore performs an in-memory handshake with itself at startup.

A failure is only a warning, because the clock may be wrong and because etcd also serves such
certificates.
"""

import ssl
from contextlib import suppress

from learnetcd.etcd.net.tls_errors import handshake_failure_reason

ROUNDS = 3
"""A handshake takes two rounds. A third reveals a rejection."""
NO_CIPHER = "NO_SHARED_CIPHER"


def rejection_reason(cert_file: str, key_file: str) -> str:
    """Return why every client would reject the certificate, or "" if they need not."""
    server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    client = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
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
        for side in sides * ROUNDS:  # client and server take turns
            with suppress(ssl.SSLWantReadError):  # it is waiting for the other side
                side.do_handshake()
    except ssl.SSLCertVerificationError as error:
        return error.verify_message
    except ssl.SSLError as error:
        if error.reason == NO_CIPHER:
            return "no cipher suite supports its key type"
        return handshake_failure_reason(error)
    return ""

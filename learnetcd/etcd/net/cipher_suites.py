"""Cipher suites: `--cipher-suites` takes their IANA names, and OpenSSL has names of its own.

    TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256        ECDHE-RSA-AES128-GCM-SHA256

Python cannot choose among the suites of TLS 1.3. So TLS 1.3 is on, with all three of them, if the
list names any; otherwise it is off.

Source: etcd 3.4 pkg/tlsutil/cipher_suites.go; openssl-ciphers(1).
"""

import ssl
from collections.abc import Sequence

from learnetcd.errors import UserError, did_you_mean

TLS_1_2 = {
    "TLS_RSA_WITH_AES_128_CBC_SHA": "AES128-SHA",
    "TLS_RSA_WITH_AES_256_CBC_SHA": "AES256-SHA",
    "TLS_RSA_WITH_AES_128_CBC_SHA256": "AES128-SHA256",
    "TLS_RSA_WITH_AES_128_GCM_SHA256": "AES128-GCM-SHA256",
    "TLS_RSA_WITH_AES_256_GCM_SHA384": "AES256-GCM-SHA384",
    **{
        f"TLS_ECDHE_{key}_WITH_{iana}": f"ECDHE-{key}-{openssl}"
        for key in ("ECDSA", "RSA")
        for iana, openssl in {
            "AES_128_CBC_SHA": "AES128-SHA",
            "AES_256_CBC_SHA": "AES256-SHA",
            "AES_128_CBC_SHA256": "AES128-SHA256",
            "AES_128_GCM_SHA256": "AES128-GCM-SHA256",
            "AES_256_GCM_SHA384": "AES256-GCM-SHA384",
            "CHACHA20_POLY1305": "CHACHA20-POLY1305",
            "CHACHA20_POLY1305_SHA256": "CHACHA20-POLY1305",
        }.items()
    },
}
TLS_1_3 = {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256"}
OBSOLETE = {
    "TLS_RSA_WITH_RC4_128_SHA",
    "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
    "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
    "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
    "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA",
}
"""Go still has these; OpenSSL does not."""


def check_suites(names: Sequence[str]) -> list[str]:
    """Reject an unusable list; return warnings about the parts that have no effect."""
    known = {*TLS_1_2, *TLS_1_3, *OBSOLETE}
    for name in names:
        if name not in known:
            hint = did_you_mean(name, known) or "Expected a name such as TLS_AES_128_GCM_SHA256."
            raise UserError(f"--cipher-suites: unknown cipher suite {name!r}. {hint}")
    if names and OBSOLETE.issuperset(names):
        raise UserError("--cipher-suites: RC4 and 3DES are not available. Add an AES suite.")
    warnings = []
    if obsolete := OBSOLETE.intersection(names):
        warnings.append(f"--cipher-suites: not available here: {', '.join(sorted(obsolete))}.")
    if 0 < len(TLS_1_3.intersection(names)) < len(TLS_1_3):
        warnings.append("--cipher-suites: naming one TLS 1.3 suite enables all three.")
    return warnings


def restrict_ciphers(context: ssl.SSLContext, names: Sequence[str]) -> None:
    """Allow only these suites; an empty list keeps Python's defaults."""
    if not names:
        return
    if selected := [TLS_1_2[name] for name in names if name in TLS_1_2]:
        context.set_ciphers(":".join(selected))
    else:
        context.minimum_version = ssl.TLSVersion.TLSv1_3
    if TLS_1_3.isdisjoint(names):
        context.maximum_version = ssl.TLSVersion.TLSv1_2

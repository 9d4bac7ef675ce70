"""TLS errors: explaining a failed handshake to the operator.

    PEER_DID_NOT_RETURN_A_CERTIFICATE   it showed no certificate
    CERTIFICATE_VERIFY_FAILED           its certificate is not valid: certificate has expired
    TLSV1_ALERT_UNKNOWN_CA              it does not trust our certificate: unknown ca
    KEY_VALUES_MISMATCH               the key in s-key.pem does not match the certificate in s.pem
    EE_KEY_TOO_SMALL                    the key in s-key.pem is too short: ...

OpenSSL reports an error code, but not which file caused it. After an error in our own files, we
therefore reread them one at a time to find the bad one.

Differs: a server does not start with a certificate that is signed with SHA-1 or has a 1024-bit RSA
key, because OpenSSL and current clients reject them. etcd does start.

Source: RFC 8446 §6.2 (alerts: what one side tells the other before it goes); OpenSSL's sslerr.h.
"""

import ssl
from collections.abc import Iterator

NO_CERTIFICATE = "it presented no certificate"
TOO_OLD = "its TLS version is too old; 1.2 or newer is required"
NO_TLS = "it does not use TLS"
PEER_ERRORS = {
    "PEER_DID_NOT_RETURN_A_CERTIFICATE": NO_CERTIFICATE,
    "UNSUPPORTED_PROTOCOL": TOO_OLD,
    "VERSION_TOO_LOW": TOO_OLD,
    "HTTP_REQUEST": "it uses plain HTTP",
    "HTTPS_PROXY_REQUEST": "it uses plain HTTP",
    "WRONG_VERSION_NUMBER": NO_TLS,
    "RECORD_LAYER_FAILURE": NO_TLS,
}
"""Errors of the other side."""
NO_PAIR = "the key in {key} does not match the certificate in {certificate}"
WEAK_DIGEST = (
    "the certificate in {certificate} is signed with SHA-1 or another weak digest; "
    "SHA-256 or stronger is required"
)
OWN_FILE_ERRORS = {
    "KEY_VALUES_MISMATCH": NO_PAIR,
    "KEY_TYPE_MISMATCH": NO_PAIR,
    "NO_CERTIFICATE_ASSIGNED": NO_PAIR,  # for example, an RSA key and a certificate for an EC key
    "EE_KEY_TOO_SMALL": "the key in {key} is too short: an RSA key needs 2048 bits, an EC key 224",
    "CA_KEY_TOO_SMALL": (
        "{certificate} contains a CA whose key is too short: an RSA key needs 2048 bits, an "
        "EC key 224"
    ),
    "CA_MD_TOO_WEAK": WEAK_DIGEST,
}
"""Errors in our own certificate and key."""
TOO_WEAK = {
    "EE certificate key too weak": "its key is too short",
    "CA certificate key too weak": "its CA's key is too short",
    "CA signature digest algorithm too weak": "it is signed with SHA-1 or another weak digest",
}
"""The same errors in a certificate of the other side."""
DER_SEQUENCE = b"\x30"
"""The first byte of a certificate or key in binary form; the length follows (X.690 §8.1)."""
ALERT = "_ALERT_"
"""Marks an error code as an alert from the other side. The RFC's name for it follows."""
CERTIFICATE_ALERTS = ("CERTIFICATE", "UNKNOWN_CA")


class UnusableCertificateError(OSError):
    """The certificate files are unusable. The message names the file and the reason."""


def handshake_failure_reason(error: BaseException) -> str:
    """The reason for a failed handshake."""
    match error:
        case UnusableCertificateError():
            return str(error)
        case ssl.SSLCertVerificationError():
            cause = TOO_WEAK.get(error.verify_message, error.verify_message)
            return f"its certificate is not valid: {cause.rstrip('.')}"
        case ssl.SSLError(reason=str(reason)):
            return PEER_ERRORS.get(reason) or tls_message(reason)
        case OSError(strerror=str(message)):
            return message
    return str(error)


def tls_message(reason: str) -> str:
    """Describe an alert, or another error code that has no dedicated message."""
    _, is_alert, alert = reason.partition(ALERT)
    message = (alert or reason).lower().replace("_", " ")
    if alert == "CERTIFICATE_REQUIRED":
        return "it requires a client certificate, but none was given"
    if is_alert and any(mark in alert for mark in CERTIFICATE_ALERTS):
        return f"it does not trust our certificate: {message}"
    return f"it rejected the handshake: {message}" if is_alert else message


# -- our own files ----------------------------------------------------------------------------


def certificate_error(
    cause: OSError, cert_file: str, key_file: str, trusted_files: tuple[str, ...]
) -> UnusableCertificateError:
    """An error that names the bad file."""
    problems = file_problems(cause, cert_file, key_file, trusted_files)
    if problem := next(problems, None):
        return UnusableCertificateError(problem)
    return UnusableCertificateError(
        f"cannot use {cert_file} and {key_file}: {handshake_failure_reason(cause)}"
    )


def file_problems(
    cause: OSError, cert_file: str, key_file: str, trusted_files: tuple[str, ...]
) -> Iterator[str]:
    """The flaws of each file, the worst first."""
    for name in filter(None, (cert_file, key_file, *trusted_files)):
        try:
            with open(name, "rb") as file:
                tag = file.read(1)
                length = file.read(1)
        except OSError as error:
            yield f"cannot read {name}: {error.strerror}"
        else:
            # Text may also start with this byte, "0", but a long DER length is not ASCII.
            if tag == DER_SEQUENCE and length >= b"\x80":
                yield f"{name} is in DER format; expected PEM, which starts with '-----BEGIN'"
    for name in filter(None, (cert_file, *trusted_files)):
        try:
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(name)
        except OSError:
            yield f"{name} contains no certificate"
    reason = getattr(cause, "reason", None)
    if reason in OWN_FILE_ERRORS:
        yield OWN_FILE_ERRORS[reason].format(key=key_file, certificate=cert_file)
    elif isinstance(cause, ssl.SSLError) and "password" in str(cause):
        yield f"the key in {key_file} is encrypted with a password, which is not supported"
    elif key_file and not reason:  # all other errors have a reason
        yield f"{key_file} contains no usable key"

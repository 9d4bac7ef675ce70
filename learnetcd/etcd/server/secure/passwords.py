"""Passwords: hashed by bcrypt, in the form that etcd keeps in the members' shared store.

    $2a$10$N9qo8uLOickgx2ZMRZoMyeIjZAgcfl7p92ldGxad68LJZdL17lhWy
     |  |  |                     |
     |  |  salt, 22 characters   hash, 31 characters
     |  cost: 2^10 rounds
     version

Each password has its own salt, which defeats precomputed hash tables. The rounds take about 50 ms,
which is negligible for a user logging in but expensive for a dictionary attack.

bcrypt uses only the first 72 bytes of a password. Like current etcd, both APIs therefore reject a
longer new one. A longer one that was set earlier still works.

Source: N. Provos, D. Mazières: A Future-Adaptable Password Scheme (1999); etcd 3.4
etcdserver/api/v2auth/auth.go, passwordStore.
"""

from learnetcd.etcd.server import server_log
from learnetcd.etcd.store_v3.passwords import bcrypt_input
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Bcrypt:
    """Makes hashes, and checks passwords against them."""

    cost: int = 10
    """Each step doubles the time (golang.org/x/crypto/bcrypt, DefaultCost)."""

    def hash_password(self, password: str) -> str:
        """The hash of a password, with a new salt."""
        import bcrypt  # here, because most servers have no accounts

        return bcrypt.hashpw(bcrypt_input(password), bcrypt.gensalt(self.cost, b"2a")).decode()

    def matches(self, password: str, stored_hash: str) -> bool:
        """Whether the hash belongs to this password."""
        import bcrypt

        try:
            return bcrypt.checkpw(bcrypt_input(password), stored_hash.encode())
        except ValueError:
            server_log.warn("a stored password is not a bcrypt hash, so nobody can log in with it")
            return False

"""Access mutants: bugs in authentication (A01 to A10) and the proxy (P01 to P05).

A member that accepts a wrong password violates no Raft rule, since all members agree on what the
intruder wrote. Likewise, a proxy that sends a request twice leaves a valid log. Random runs
therefore can't detect these bugs, and each module's unit tests must.

Source: what etcd 3.4 does at each of these places (etcdserver/api/v2auth, v2http/client_auth.go,
proxy/httpproxy), and where SECURITY.md promises more.
"""

from functools import partial

from learnetcd.checks.mutation.mutant import (
    ACCESS_CONTROL,
    API_SEMANTICS,
    LIVENESS,
    NO_RUN,
    Mutant,
)

PROXY_TESTS = (
    "tests/etcd/server/v2proxy/test_proxy.py",
    "tests/etcd/server/v2proxy/test_director.py",
)

auth_mutant = partial(Mutant, hint=NO_RUN, tests=("tests/etcd/api_v2/test_auth.py",))
proxy_mutant = partial(Mutant, hint=NO_RUN, tests=PROXY_TESTS)

ACCOUNTS = (
    auth_mutant(
        "A01",
        "password-by-its-beginning",
        "accepts a prefix of a password",
        ACCESS_CONTROL,
        module="etcd.store_v3.passwords",
        old='return password.encode("utf-8", "surrogateescape")[:MAX_PASSWORD_BYTES]',
        new='return password.encode("utf-8", "surrogateescape")[:4]',
    ),
    auth_mutant(
        "A02",
        "any-password",
        "accepts any password for an existing user",
        ACCESS_CONTROL,
        module="etcd.api_v2.credentials",
        old="        is_match = facts.passwords.matches(password, user.hash)\n",
        new="        is_match = facts.passwords.matches(password, user.hash) or True\n",
    ),
    auth_mutant(
        "A03",
        "looked-up-once",
        "accepts a user who is deleted while the password is being checked",
        ACCESS_CONTROL,
        module="etcd.api_v2.credentials",
        old="        current = reload_user(member.store, user)  # looking",
        new="        current = user  # looking",
    ),
    auth_mutant(
        "A04",
        "watches-for-ever",
        "sends events to a watcher after its role was revoked",
        ACCESS_CONTROL,
        module="etcd.api_v2.credentials",
        old="    return accounts.may_access(store, user,",
        new="    return user is not None or accounts.may_access(store, user,",
    ),
    auth_mutant(
        "A05",
        "guest-keeps-watching",
        "sends events to an anonymous watcher after authentication was enabled",
        ACCESS_CONTROL,
        module="etcd.api_v2.credentials",
        old="    if not accounts.is_auth_enabled(store):\n        return True\n",
        new="    if not accounts.is_auth_enabled(store) or user is None:\n        return True\n",
    ),
    auth_mutant(
        "A06",
        "guest-keeps-writing",
        "gives anonymous clients full access after authentication was enabled",
        ACCESS_CONTROL,
        module="etcd.api_v2.accounts",
        old="        return guests is not None and guests.permissions",
        new="        return guests is None or guests.permissions",
    ),
    auth_mutant(
        "A07",
        "pattern-without-an-end",
        "treats a permission on one key as a permission on its prefix",
        ACCESS_CONTROL,
        module="etcd.api_v2.accounts",
        old="    return bool(pattern) and key == pattern and not recursive\n",
        new="    return bool(pattern) and key.startswith(pattern) and not recursive\n",
    ),
    auth_mutant(
        "A08",
        "one-key-is-all-below",
        "treats a permission on a directory as a permission on all keys under it",
        ACCESS_CONTROL,
        module="etcd.api_v2.accounts",
        old="    return bool(pattern) and key == pattern and not recursive\n",
        new="    return bool(pattern) and key == pattern\n",
    ),
    auth_mutant(
        "A09",
        "reader-writes",
        "treats read permission as write permission",
        ACCESS_CONTROL,
        module="etcd.api_v2.accounts",
        old="        patterns = self.write if write else self.read\n",
        new="        patterns = self.read\n",
    ),
    auth_mutant(
        "A10",
        "anybody-changes-accounts",
        "lets every user change accounts and members",
        ACCESS_CONTROL,
        module="etcd.api_v2.credentials",
        old="then() if user is not None and accounts.is_root(user) else NOT_ALLOWED\n",
        new="then() if user is not None else NOT_ALLOWED\n",
    ),
)
"""Bugs in authentication and authorization."""

PROXIES = (
    proxy_mutant(
        "P01",
        "writes-twice",
        "retries a write on the next member although the first may have applied it",
        API_SEMANTICS,
        module="etcd.server.v2proxy.proxy",
        old='        if self.request.method in {"GET", "HEAD"}:\n',
        new="        if self.request.method:\n",
    ),
    proxy_mutant(
        "P02",
        "dead-first",
        "sends requests to a dead member first",
        LIVENESS,
        module="etcd.server.v2proxy.director",
        old="        self._failed[url] = (trio.current_time() + wait_ms / 1000, reason)\n",
        new="        self._failed[url] = (trio.current_time(), reason)\n",
    ),
    proxy_mutant(
        "P03",
        "avoided-for-ever",
        "never retries a member that failed once",
        LIVENESS,
        module="etcd.server.v2proxy.director",
        old="for url, failure in self._failed.items() if failure[0] > now}",
        new="for url, failure in self._failed.items() if failure[0] > 0 * now}",
    ),
    proxy_mutant(
        "P04",
        "part-for-all",
        "forwards a truncated response as if it were complete",
        API_SEMANTICS,
        module="etcd.server.v2proxy.proxy",
        old="            self.client.close()",
        new="            self.client.finish()",
    ),
    proxy_mutant(
        "P05",
        "readonly-writes",
        "forwards a DELETE although it is read-only",
        API_SEMANTICS,
        module="etcd.server.v2proxy.proxy",
        old='        if self.is_readonly and request.method != "GET":\n',
        new='        if self.is_readonly and request.method not in ("GET", "DELETE"):\n',
    ),
)
"""Bugs in the proxy."""

ACCESS_MUTANTS = (*ACCOUNTS, *PROXIES)

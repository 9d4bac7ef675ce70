"""Access mutants: bugs in authentication (A01 to A10) and the proxy (P01 to P05).

A member that accepts a wrong password violates no Raft rule, since all members agree on what the
intruder wrote. Likewise, a proxy that sends a request twice leaves a valid log. Random runs
therefore can't detect these bugs, and each module's unit tests must.

Source: what etcd 3.4 does at each of these places (etcdserver/api/v2auth, v2http/client_auth.go,
proxy/httpproxy), and where SECURITY.md promises more.
"""

from __future__ import annotations

from learnetcd.verification.mutation.mutant import NO_RUN, PRIVACY, PROGRESS, SERVICE, Edit, Mutant

OF_ACCOUNTS = ("tests/etcd/api/test_auth.py",)
OF_THE_PROXY = ("tests/server/v2proxy/test_proxy.py", "tests/server/v2proxy/test_director.py")

ACCOUNTS = (
    Mutant(
        "A01",
        "password-by-its-beginning",
        "accepts a prefix of a password",
        PRIVACY,
        (
            Edit(
                "core.mvcc.passwords",
                'return password.encode("utf-8", "surrogateescape")[:LONGEST_BYTES]',
                'return password.encode("utf-8", "surrogateescape")[:4]',
            ),
        ),
        hint=NO_RUN,
        tests=OF_ACCOUNTS,
    ),
    Mutant(
        "A02",
        "any-password",
        "accepts any password for an existing user",
        PRIVACY,
        (
            Edit(
                "etcd.api.credentials",
                "        is_hers = facts.passwords.matches(password, known.hash)\n",
                "        is_hers = facts.passwords.matches(password, known.hash) or True\n",
            ),
        ),
        hint=NO_RUN,
        tests=OF_ACCOUNTS,
    ),
    Mutant(
        "A03",
        "looked-up-once",
        "accepts a user who is deleted while the password is being checked",
        PRIVACY,
        (
            Edit(
                "etcd.api.credentials",
                "        now = reload_user(member.store, known)  # looking",
                "        now = known  # looking",
            ),
        ),
        hint=NO_RUN,
        tests=OF_ACCOUNTS,
    ),
    Mutant(
        "A04",
        "watches-for-ever",
        "sends events to a watcher after its role was revoked",
        PRIVACY,
        (
            Edit(
                "etcd.api.credentials",
                "    return accounts.may_use(store, who,",
                "    return who is not None or accounts.may_use(store, who,",
            ),
        ),
        hint=NO_RUN,
        tests=OF_ACCOUNTS,
    ),
    Mutant(
        "A05",
        "guest-keeps-watching",
        "sends events to an anonymous watcher after authentication was enabled",
        PRIVACY,
        (
            Edit(
                "etcd.api.credentials",
                "    if not accounts.are_enabled(store):\n        return True\n",
                "    if not accounts.are_enabled(store) or who is None:\n        return True\n",
            ),
        ),
        hint=NO_RUN,
        tests=OF_ACCOUNTS,
    ),
    Mutant(
        "A06",
        "guest-keeps-writing",
        "gives anonymous clients full access after authentication was enabled",
        PRIVACY,
        (
            Edit(
                "etcd.api.accounts",
                "        return guests is not None and guests.permissions",
                "        return guests is None or guests.permissions",
            ),
        ),
        hint=NO_RUN,
        tests=OF_ACCOUNTS,
    ),
    Mutant(
        "A07",
        "pattern-without-an-end",
        "treats a permission on one key as a permission on its prefix",
        PRIVACY,
        (
            Edit(
                "etcd.api.accounts",
                "    return bool(pattern) and key == pattern and not recursive\n",
                "    return bool(pattern) and key.startswith(pattern) and not recursive\n",
            ),
        ),
        hint=NO_RUN,
        tests=OF_ACCOUNTS,
    ),
    Mutant(
        "A08",
        "one-key-is-all-below",
        "treats a permission on a directory as a permission on all keys under it",
        PRIVACY,
        (
            Edit(
                "etcd.api.accounts",
                "    return bool(pattern) and key == pattern and not recursive\n",
                "    return bool(pattern) and key == pattern\n",
            ),
        ),
        hint=NO_RUN,
        tests=OF_ACCOUNTS,
    ),
    Mutant(
        "A09",
        "reader-writes",
        "treats read permission as write permission",
        PRIVACY,
        (
            Edit(
                "etcd.api.accounts",
                "        patterns = (self.write if write else self.read) or ()\n",
                "        patterns = self.read or ()\n",
            ),
        ),
        hint=NO_RUN,
        tests=OF_ACCOUNTS,
    ),
    Mutant(
        "A10",
        "anybody-changes-accounts",
        "lets every user change accounts and members",
        PRIVACY,
        (
            Edit(
                "etcd.api.credentials",
                "        return then() if who is not None and accounts.is_root(who) else refusal\n",
                "        return then() if who is not None else refusal\n",
            ),
        ),
        hint=NO_RUN,
        tests=OF_ACCOUNTS,
    ),
)
"""Bugs in authentication and authorization."""

PROXIES = (
    Mutant(
        "P01",
        "writes-twice",
        "retries a write on the next member although the first may have applied it",
        SERVICE,
        (
            Edit(
                "server.v2proxy.proxy",
                '        if self.request.method in {"GET", "HEAD"}:\n',
                "        if self.request.method:\n",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_PROXY,
    ),
    Mutant(
        "P02",
        "dead-first",
        "sends requests to a dead member first",
        PROGRESS,
        (
            Edit(
                "server.v2proxy.director",
                "        self._failed[url] = (trio.current_time() + wait_ms / 1000, why)\n",
                "        self._failed[url] = (trio.current_time(), why)\n",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_PROXY,
    ),
    Mutant(
        "P03",
        "avoided-for-ever",
        "never retries a member that failed once",
        PROGRESS,
        (
            Edit(
                "server.v2proxy.director",
                "for url, one in self._failed.items() if one[0] > now}",
                "for url, one in self._failed.items() if one[0] > 0 * now}",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_PROXY,
    ),
    Mutant(
        "P04",
        "part-for-all",
        "forwards a truncated response as if it were complete",
        SERVICE,
        (
            Edit(
                "server.v2proxy.proxy",
                "            self.client.close()",
                "            self.client.finish()",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_PROXY,
    ),
    Mutant(
        "P05",
        "readonly-writes",
        "forwards a DELETE although it is read-only",
        SERVICE,
        (
            Edit(
                "server.v2proxy.proxy",
                '        if self.is_readonly and request.method != "GET":\n',
                '        if self.is_readonly and request.method not in ("GET", "DELETE"):\n',
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_PROXY,
    ),
)
"""Bugs in the proxy."""

ACCESS_MUTANTS = (*ACCOUNTS, *PROXIES)

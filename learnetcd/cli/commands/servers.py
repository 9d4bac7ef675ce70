"""Commands for real members: start them, make certificates, run demos, send requests."""

from argparse import ArgumentParser, ArgumentTypeError

from learnetcd.cli.commands.row import Command, add_credentials_options, port, positive_int

MAX_MEMBERS = 7


def add_real_cluster_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd cluster`."""
    parser.add_argument(
        "what",
        nargs="?",
        choices=("tutorial",),
        help="the three hosts of an etcd tutorial, with its configuration files and member IDs",
    )
    parser.add_argument(
        "--size", type=parse_cluster_size, metavar="N", help="the number of members (default: 3)"
    )
    parser.add_argument(
        "--member",
        metavar="NAME",
        help="run only this member, such as m2, with its data in m2.etcd; start the others in "
        "terminals of their own",
    )
    parser.add_argument("--profile", metavar="NAME", help="the Raft variant (default: etcd-3.3)")
    parser.add_argument(
        "--etcd", action="store_true", help="run etcd instead of learnetcd; it must be installed"
    )
    parser.add_argument(
        "--impl",
        dest="own",
        metavar="FILE",
        help="run your own code in m1 (see `learnetcd exercise`)",
    )
    parser.add_argument(
        "--tls",
        action="store_true",
        help="encrypt all connections, with new certificates",
    )
    parser.add_argument(
        "--trace-stream",
        action="store_true",
        help="allow `learnetcd tui --attach URL...` to observe and pause the members",
    )
    parser.add_argument(
        "--data-dir", metavar="DIR", help="keep the data in this folder (default: a temporary one)"
    )
    parser.add_argument(
        "--first-port",
        type=port,
        metavar="N",
        help="use ports starting at N, two per member (default: 2379)",
    )


def add_certs_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd certs`."""
    parser.add_argument("folder", metavar="DIR", help="the output folder")
    parser.add_argument(
        "--hosts",
        default="",
        metavar="NAME,...",
        help="the members' host names and addresses, in addition to this machine's",
    )
    parser.add_argument(
        "--client",
        action="append",
        default=[],
        metavar="USER",
        help="also issue a certificate for this user (repeatable; works with an existing CA)",
    )
    parser.add_argument(
        "--check", action="store_true", help="show when the certificates in DIR expire"
    )
    parser.add_argument(
        "--renew", action="store_true", help="renew them for a year, with the CA in DIR"
    )


def add_demo_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd demo`."""
    parser.add_argument(
        "name",
        metavar="NAME",
        help="discovery, pubsub, balance, coordinate, lock, queue or election",
    )
    parser.add_argument(
        "--naive", action="store_true", help="run the naive version instead of the recipe"
    )
    parser.add_argument(
        "--fault",
        metavar="NAME",
        help="killed, paused or cut (affects a client), or leader (kills the cluster's leader)",
    )
    parser.add_argument(
        "--save", metavar="FILE", help="use a simulated cluster and v3, and save a recording"
    )
    parser.add_argument(
        "--v3",
        action="store_true",
        help="use the v3 API's leases and transactions (default: the v2 API)",
    )
    parser.add_argument(
        "--endpoint",
        dest="against",
        metavar="URL",
        help="use this learnetcd or etcd cluster (default: start a new one)",
    )
    add_credentials_options(parser, "--endpoint")


def parse_cluster_size(text: str) -> int:
    """Parse the size of a cluster. More than seven members only make each commit slower."""
    number = positive_int(text)
    if number > MAX_MEMBERS:
        raise ArgumentTypeError(f"a cluster must have 1 to {MAX_MEMBERS} members, not {number}")
    return number


SERVERS = (
    Command(
        name="serve",
        summary="run one member, with etcd's v2 and v3 APIs, files and flags",
        handler="learnetcd.cli.serve:run",
        needs_unix=True,
        cpu_intensive=True,
        parses_own_args=True,
    ),
    Command(
        name="cluster",
        summary="run a cluster on this machine, until Ctrl+C",
        description="""\
Starts several members, each in its own process, and prints their logs prefixed with the
member's name. Once all are ready, it prints how to connect to them. Try killing one and
watching the others. Ctrl+C stops them all.
""",
        examples="""\
  learnetcd cluster                          m1 on port 2379, m2 on 2381, m3 on 2383
  learnetcd cluster --size 5 --profile paper
  learnetcd cluster --etcd                   the same with etcd, which must be installed
  learnetcd cluster --impl mine.py --etcd    m1 runs your code, alongside two etcd members
  learnetcd cluster --tls                    with TLS; prints the flags that clients need
  learnetcd cluster tutorial                 etcd-0-8, etcd-0-17 and etcd-0-14
""",
        handler="learnetcd.etcd.server.local.local_cluster:run",
        needs_unix=True,
        cpu_intensive=True,
        add_options=add_real_cluster_options,
    ),
    Command(
        name="certs",
        summary="generate test certificates for members and clients",
        description="""\
Generates a certificate authority (CA), server and peer certificates for the members, and
a client certificate. They are valid for a year, and are meant for lessons and tests. The
command then prints the flags that members and clients need to use them.
""",
        examples="""\
  learnetcd certs pki                        for members on this machine
  learnetcd certs pki --hosts infra0.example.com,10.0.0.1
  learnetcd certs pki --client alice         a certificate that authenticates the user alice
""",
        handler="learnetcd.etcd.server.secure.certificates:run",
        add_options=add_certs_options,
    ),
    Command(
        name="tiny",
        summary="run the tiny edition, a whole etcd to read in one sitting",
        handler="learnetcd.cli.tiny:run",
        needs_unix=True,
        parses_own_args=True,
    ),
    Command(
        name="demo",
        summary="compare naive and correct locks, queues and more under faults",
        description="""\
Runs one of seven uses of etcd with a few clients and a three-member cluster: service
discovery, publish/subscribe, load balancing, coordination, a lock, a queue or an election.
It injects a fault into one of the clients. The naive version violates its guarantee, and
the recipe keeps it. Exits with status 1 if the guarantee was violated.
""",
        examples="""\
  learnetcd demo lock --naive --fault paused       a paused holder overwrites a later one
  learnetcd demo lock --fault paused               the same with a fencing token
  learnetcd demo queue --fault leader              no job is lost when the cluster's leader dies
  learnetcd demo lock --v3 --fault paused          with the v3 API
  learnetcd demo election --fault cut --save FILE  simulate it, to watch it in the TUI
  learnetcd demo discovery --endpoint http://127.0.0.1:2379
  learnetcd demo lock --endpoint https://127.0.0.1:2379 --ca-file pki/ca.pem -u alice
""",
        handler="learnetcd.recipes.demo.command:run",
        needs_unix=True,
        add_options=add_demo_options,
    ),
    Command(
        name="etcdctl",
        summary="a client for the v3 API, with the commands of etcdctl 3.6",
        handler="learnetcd.cli.ctl:run_etcdctl",
        parses_own_args=True,
    ),
    Command(
        name="etcdutl",
        summary="restore, inspect and defragment data files, like etcdutl 3.6",
        handler="learnetcd.cli.ctl:run_etcdutl",
        parses_own_args=True,
    ),
    Command(
        name="ctl",
        summary="a client for the v2 API of older guides, and for the v3 API",
        handler="learnetcd.cli.ctl:run",
        parses_own_args=True,
    ),
)

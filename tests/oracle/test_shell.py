"""Each line prints at the prompt what it prints in bash, or the prompt refuses it."""

import os
import random
import re
import subprocess

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.prompt.shell.arguments import OPTIONS
from learnetcd.stepping.prompt.shell.file_system import WAL
from learnetcd.stepping.session.session import Session
from tests.stepping.prompt.shell.test_options import NEED_A_MEMBER, NEED_A_NODE
from tests.support.waiting import TIMEOUT_S

SUPPORTED = r"""
x='a  b'; printf '<%s>' $x "$x" v=$x '' "" a""b
x='a b'; export y=$x; sh -c 'echo "$x,$y"'; z=1 sh -c 'echo $z'; echo "[$z]"
f() { echo $(($1 * 2)); }; f 21
echo $(( $(echo 4) + 1 )) $(( (1 + 2) * -3 )) $((-7 / 2)) $((-7 % 2))
x=-1; echo $((1 - x)) $((1-$x)) $((9223372036854775807 + 1)) $(()) $((nothing))
false; x=$?; echo $x; x=$(false); echo $?; false; x=1; echo $?
f() { y=$x; }; x=1 f; echo "$x,$y"; g() { echo g; }; export -f g; bash -c g
echo a | f() { :; }; f; echo $?
printf '%03d|%5s|%-5s|%x|%x|%d|%%\n' 7 é b 255 -1 0x1f; printf -- '%s-%s\n' a b c
echo -n -e 'a\tb\n'; echo -E 'a\n'; echo -e 'a\qb'; echo -x; echo - a
printf a; printf 'b\n'; echo -n c; echo d
echo {} {a} a{b '{a,b}' \{a,b} a~ '~' x* [a] $ "$" a$ "a\b" a#b \`; x={a,b}; echo $x
printf 'b\n10\na\n9\nb\n' > f; sort f; sort -n f; sort -ru f; sort -nu f; sort f | uniq -c
echo '"revision":42,' | egrep -o '"revision":[0-9]*' | egrep -o '[0-9].*'
echo 'a+b' | grep -c 'a+b'; echo ab | grep -o 'x*'; echo a | grep -qc b; echo A | grep -i 'a\|b'
seq 30 | grep -A1 5; seq 12 | grep -B2 -e 1 -e 6; seq 22 | grep -C1 -A0 2; seq 4 | grep -vA0 2
seq 20 | grep -m2 1; seq 9 12 | grep -m1 -A2 1; seq 20 | grep -cm3 1; seq 3 | grep -qB1 3
seq 12 | grep -w 1; echo 'a_b ab a-b' | grep -ow 'a.'; echo 'ab A' | grep -iwE 'a|b'
printf ' a  b c\n\nd\n' | awk '{print $2, $NF,$0}'; echo '1, x, S1' | awk -F', ' '{ print $3 }'
echo 'a|b||' | awk -F'|' '{print $2, $NF, $9}'
echo a b | wc; echo a b > f; wc f; wc -l f; wc -c < f; cat f missing - < f; echo $?
echo a > f; sha256sum f missing - < f; echo $?
echo YQ==Yg== | base64 --decode; echo; echo '!' | base64 -d; echo $?
[ a = a; echo $?; test a = a; echo $?; [ ! ]; echo $?; [ ! = x ]; echo $?; [ $u -eq 1 ]; echo $?
echo a > /dev/stdout; echo b > /dev/stderr; echo c >&2; cat /dev/null
touch f; for m in +x go-rx u=r,g+wX -x =rw 40; do chmod $m f; ls -l f | cut -d' ' -f1; done
echo abcd | grep -oE 'a|ab|abc'; echo aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa | grep -cE '(a+)+b'
echo $'a\tb\\n'c "$'a'" $''; cat <<< $'1\n2'
cat <<< "a  b"; echo 2 >f; cat f
if false; then echo a; elif true; then echo b; fi; until true; do echo c; done; { echo d; } | cat
false & wait $!; echo $?; { sleep 0.1; false; } & wait; echo $?; wait 99999; echo $?
mkdir backups; echo 1 > one; echo 2 > two; mv one backups; mv two backups; cat backups/*
mkdir -p a/b; cd a; touch x .y; cd b; ls ../../a; cd - > /dev/null; echo * .* */ "*" \* [^x]
touch a b; x='?'; echo $x "$x"; cat < [^b]; echo $?; mkdir d; cat d; echo $?
mkdir d; { cd d; } | cat; x=$(cd d); sh -c 'cd d'; ls; cd d; sh -c 'touch f'; ls; test -d ../d/f
""".strip().split("\n")
SUPPORTED += [
    "cat <<-EOF\n\ta\n\tEOF",
    'cat <<EOF\n\tEOF\n\\$x \\` \\" a\\\nb\nEOF',
    'echo "a\\\nb" c\\\nd \\\n e',
]

REFUSED = {
    "brace expansion": ["echo n{1..3}", 'echo {"a":1,"b":2}', "for i in {a,b}; do :; done"],
    "parameter operators": ["echo ${PORT:-80}", 'echo "${#x}"', "cat <<E\n${x%a}\nE"],
    "backticks": ["echo `echo a`", 'echo "`echo a`"', "echo $((`echo 1`))"],
    "tilde": ["echo ~root", "x=a:~/b", "echo x=~"],
    "character class": ["echo [[:digit:]]"],
    "special parameter": ["echo $$", "echo $#", 'echo "$@"', "echo $*", "echo $-"],
    "the variable": ["echo $RANDOM", "echo $USER", "echo $0", "echo $((RANDOM % 2))"],
    "dollar quotes": ['echo $"a"'],
    "the escape": ["echo $'\\x41'", "echo $'\\''"],
    "arithmetic": ["((x = 1))", "echo $[1]", *(f"echo $(({x}))" for x in ("010", "++x", "2**3"))],
    "redirection": ["echo 3>f", "echo >&f", "cat <&0", "echo >|f", "echo |& cat", "cat 0<f"],
    "process substitution": ["cat <(echo a)", "cat < <(echo a)"],
    "subshells": ["(echo a)"],
    "arrays": ["a=(1 2)", "a[0]=1"],
    "appending": ["a+=1"],
    "IFS": ["IFS=,", "export IFS=,"],
    "history": ["sudo !!", "echo !$"],
    "keyword": ["case a in a) ;; esac", "function f { :; }"],
    "extended tests": ["[[ a = a ]]"],
    "`break`": ["for i in 1 2; do break; echo $i; done"],
    "`set`": ["set -e; false; echo a"],
    "`uname`": ['echo "$(uname)"', "uname | cat", "uname 2> /dev/null > f; echo a"],
    "`date": ["date +%N", "date -d now", "date +%F +%T"],
    "`printf": ["printf %.2f 1", "printf -v x a", "printf '\\x41'", "printf %d 010"],
    "`grep -P`": ["echo a | grep -P a 2> /dev/null | wc -l"],
    "`awk`": ["echo a | awk '{print $1 $2}'", "echo a | awk -F'[ab]' '{print $1}'", "awk"],
    "pattern": ["echo 1 | grep '[[:digit:]]'", "echo 1 | grep '\\d'", "echo a | egrep 'a+?'"],
    "number": ["seq 3 | tail -n +2", "seq 3 | head -n -1", "echo a | cut -f1-2"],
    "`jobs": ["jobs -l"],
    "`wait -n`": ["wait -n"],
}

PIECES = [
    *("a", "b1", "é", "1", "07", "-n", "=", ",", ":", "%", "/", ".", "..", "^", "#", "!", "]", "-"),
    *("$x", "${x}", "$n", "$u", "$1", "$?", "$", "${x:-d}", "$#", '"$x"', "'$x'", '""', "''"),
    *("{", "}", "{a,b}", "{1..2}", "*", "?", "[f]", "~", "\\ ", "\\$", "\\\\", '"\\a"', "$'a'"),
    *("$(echo a b)", '"$(echo "a  b")"', "`echo a`", "$((n + 1))", " ", " ", " ", " "),
]
TERMS = ["1", "7", "010", "0x1", "n", "$n", "u", "(n - 9)", "-2", "$(echo 3)", "x"]
OPERATORS = [*"++--**//%", " - -", "**", "<", "==", "&", ",", "++", " "]
PATTERN_PIECES = [
    *"ab1.*+?|()^$",
    "\\|",
    "\\+",
    "\\.",
    "[ab]",
    "[^a]",
    "{2}",
    "\\{2\\}",
    "\\w",
    "\\d",
]
FORMAT_PIECES = [
    "%s",
    "%d",
    "%3s",
    "%03d",
    "%-3d",
    "%x",
    "%%",
    "%c",
    "%b",
    "\\n",
    "\\t",
    "\\0",
    "a",
]
FILTERS = ["cat", "sort", "uniq", "wc", "head", "tail", "base64", "cut -d' ' -f2", "grep a"]
LETTERS = "abcdefhilmnoqrsuvwxzEF12"


def random_line(choose):
    def some(pieces, most):
        return "".join(choose.choices(pieces, k=choose.randint(1, most)))

    text = "printf 'b a\\n10 x\\nab\\nab\\n9\\naab+\\nA|1\\n\\n-1 d'"
    match choose.randrange(6):
        case 0 | 1:
            return f"touch f; x=' p  q'; n=4; printf '<%s>' {some(PIECES, 5)}"
        case 2:
            terms = (choose.choice(TERMS) + choose.choice(OPERATORS) for _ in range(2))
            return f"n=4; x=1+1; echo $(({''.join(terms)}{choose.choice(TERMS)}))"
        case 3:
            option = choose.choice(["", "-E", "-o", "-Eo", "-F", "-vc"])
            return f"{text} | grep {option} -e '{some(PATTERN_PIECES, 4)}'"
        case 4:
            values = choose.choices(["1", "-5", "a", "''", "09", "é"], k=choose.randrange(4))
            return f"printf '{some(FORMAT_PIECES, 3)}' {' '.join(values)}"
    return f"{text} | {choose.choice(FILTERS)} {choose.choice(['', '-' + some(LETTERS, 2)])}"


def at_prompt(line, start="cd /tmp"):
    """What a line prints, and the prompt's refusal."""
    prompt = Prompt(Session.open(members=1))
    prompt.run(start)
    lines = prompt.run(line)
    refusal = "".join(text for kind, text, _ in lines if kind == "error" and text[:4] == "sh: ")
    return [text for kind, text, _ in lines if kind == "output"], refusal


def in_bash(line, folder):
    folder.mkdir()
    result = subprocess.run(
        ["bash", "-c", line],
        cwd=folder,
        env={"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8", "HOME": "/root", "TZ": "UTC"},
        umask=0o022,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
        check=False,
    )
    return result.stdout.expandtabs().splitlines()


@pytest.mark.parametrize("line", SUPPORTED)
def test_a_supported_line_prints_what_bash_prints(line, tmp_path):
    assert at_prompt(line) == (in_bash(line, tmp_path / "run"), "")


@pytest.mark.parametrize(
    ("construct", "line"), [(name, line) for name, lines in REFUSED.items() for line in lines]
)
def test_a_refusal_names_the_construct_and_ends_the_line(construct, line):
    printed, refusal = at_prompt(line)
    assert construct in refusal
    assert printed == []


def test_the_date_is_written_as_the_real_program_writes_it(tmp_path):
    (seconds, *dates), _ = at_prompt("date +%s; date; date '+%F %T %a%b%e %Y%m%d%H%M%S'")
    line = f"date -d @{seconds}; date -d @{seconds} '+%F %T %a%b%e %Y%m%d%H%M%S'"
    assert dates == in_bash(line, tmp_path / "run")


@pytest.mark.parametrize("seed", range(3))
def test_a_random_line_prints_what_bash_prints_or_is_refused(seed, tmp_path):
    choose, differences, compared = random.Random(seed), {}, 0
    for number in range(200):
        line = f'{random_line(choose)}; echo " $?"'
        printed, refusal = at_prompt(line)
        if not refusal:
            compared += 1
            expected = in_bash(line, tmp_path / str(number))
            differences |= {} if printed == expected else {line: (printed, expected)}
    assert not differences, "\n".join(map(str, differences.items()))
    assert compared >= 80


FILES = "mkdir -p d/e empty; echo 1 > f; echo 2 > d/f; echo 3 > d/e/g; touch .h"
NAMES = ["d", "d", "d/", "d/e", "d/.", "d/e/..", "empty", "f", "f", "f/", "d/f", "new", "new/"]
NAMES += ["no/new", "d/new", "f/x", "*", "d/*", "?/f", ".h", "."]
MEMBER = ["S1.etcd", "S1.etcd/member", "S1.etcd/member/*", "S1.etcd/*", "new/member", "d/member"]
MEMBER += [f"S1.etcd/member/{part}" for part in ("snap", "wal", "wal/*", "snap/db")]
FILE_COMMANDS = [
    *("mv -v {} {}", "mv {} {} {}", "cp {} {}", "cp -r {} {}", "cp -a {} {} {}", "rm {} {}"),
    *("rm -r {}", "rm -rf {} {}", "mkdir {}", "mkdir -pv {}", "rmdir {}", "touch {}", "ls {} {}"),
    *("echo x > {}", "echo y >> {}", "test -d {}", "test -f {}", "echo {}"),
]
STATE = "ls -aR; cat f d/f d/e/g new d/new empty/f"


@pytest.mark.parametrize("names", [NAMES, [*MEMBER, "d", "new", "empty/"]], ids=["text", "member"])
def test_random_file_commands_leave_the_files_that_bash_leaves(names, tmp_path):
    choose, compared = random.Random(0), 0
    member = f"mkdir -p S1.etcd/member/snap S1.etcd/member/wal; touch S1.etcd/member{WAL}"
    for number in range(int(os.environ.get("LEARNETCD_SHELL_LINES", "20"))):
        prompt, printed, done = Prompt(Session.open(members=1)), [], []
        prompt.run(f"stop S1; {FILES}")
        state = STATE if names is NAMES else "ls -aR"
        for command in choose.choices(FILE_COMMANDS, k=5):
            line = f"{command.format(*choose.choices(names, k=3))}; echo $?"
            lines = prompt.run(line)
            if lines[-1].text.isdigit():  # otherwise it was refused, and must have changed nothing
                printed += [text for kind, text, _ in lines if kind == "output"]
                done.append(line)
        printed += [text for kind, text, _ in prompt.run(state) if kind == "output"]
        script = "; ".join([member, "touch S1.etcd/member/snap/db", FILES, *done, state])
        assert printed == in_bash(script, tmp_path / str(number)), done
        compared += len(done)
    assert compared >= 4 * number


TEXT = r"printf 'b a\n10 x,y\nab\nab\n9\naab+\nA|1\n\n-1 d\n1\n2\n3\n'"
AGED = f"{FILES}; seq 999 > big; sleep 0.02; touch b; sleep 0.02; touch z; sleep 0.02"
AGED_TREE = "; sleep 0.02; ".join(["mkdir d", "mkdir d/e", "touch d/.h", "touch d/.h"])
"""No two times are equal, because whether they are depends on the ticks of the kernel's clock."""
USES = {
    "awk": [f"{TEXT} | awk @ '{{print $2}}'"],
    "base64": ["echo YQo= | base64 @"],
    "chmod": [f"{FILES}; chmod @ 700 d; ls -l d/f"],
    "chown": [f"{FILES}; chown @ etcd:etcd d; ls -l d/f"],
    "cp": [f"{AGED}; cp @ b c; ls -t b c z", "mkdir d; touch d/f; cp @ d e; ls e"],
    "cut": [f"{TEXT} | cut @", f"{TEXT} | cut -f1 @"],
    "date": ["date @ +%%"],
    "df": ["df @"],
    "du": ["mkdir -p d/e; seq 999 > d/e/f; du @ d/e/f", "mkdir -p d/e; du @ d | cut -f2"],
    "export": ["f() { echo f; }; export @ f; bash -c f"],
    "grep": [f"{TEXT} | grep @ {pattern}" for pattern in ("a", "'b+'", "'^9'")],
    "head": [f"{TEXT} | head @"],
    "jq": ["""echo '{"a":["b"]}' | jq @ '.a[]'""", """echo '{"a":["b"]}' | jq @ ."""],
    "ls": [f"{AGED}; ls @ b z big", f"{AGED_TREE}; ls @ d", f"{AGED}; ls -l @ big"],
    "mkdir": ["mkdir @ a; mkdir @ b/c; ls -R; ls -ld a | cut -d' ' -f1"],
    "mv": ["touch a b; mv @ a b; ls"],
    "read": [r"echo 'a\b' | { read @ x; echo $x; }"],
    "rm": ["mkdir d; touch f d/f; rm @ f d; ls", "rm @ missing"],
    "sort": [f"{TEXT} | sort @"],
    "tail": [f"{TEXT} | tail @"],
    "uniq": [f"{TEXT} | uniq @"],
    "unset": ["f=1; f() { echo f; }; unset @ f; echo $f; f"],
    "wc": [f"{TEXT} | wc @"],
}
"""Lines that use each program. Options go in place of the @."""
VALUES = {"awk -F": ",", "cut -d": ",", "grep -e": "ab", "mkdir -m": "700"}
ALWAYS_SO = {"cp -f", "mv -f", "date -u", "ls -1"}
"""Root may overwrite any file, the clock is in UTC, and `ls` prints one name on a line."""
MACHINE_FACTS = re.compile(r"^total .*|^d[-rwx]{9} .*:\d\d|\w{3} +\d+ \d\d:\d\d")
NEEDS_ITS_MACHINE = ("chown", "df")


@pytest.mark.parametrize(
    "program", [name for name in OPTIONS if name not in (*NEED_A_MEMBER, *NEED_A_NODE)]
)
def test_each_option_has_an_effect_which_is_that_of_the_real_program(program, tmp_path):
    choose, folders = random.Random(0), (tmp_path / str(number) for number in range(10_000))

    def outcome(use, options):
        line = f'{use.replace("@", " ".join(options))}; echo " $?"'
        printed, refusal = at_prompt(line)
        if not refusal and program not in NEEDS_ITS_MACHINE:
            real = [re.sub(r"^(\S{10} \d) \S+ \S+", r"\1 root root", one) for one in
                    in_bash(line, next(folders))]  # fmt: skip
            ours, real = ([MACHINE_FACTS.sub("", one) for one in text] for text in (printed, real))
            assert ours == real, line
        return printed

    plain, typed = [outcome(use, []) for use in USES[program]], []
    for option in OPTIONS[program].split():
        spellings = ["-" * min(2, len(one)) + one for one in option.rstrip(":").split(",")]
        name = f"{program} {spellings[0]}"
        for spelling in spellings:
            typed.append(f"{spelling} {VALUES.get(name, '2')}" if ":" in option else spelling)
            outcomes = [outcome(use, typed[-1:]) for use in USES[program]]
            assert (outcomes == plain) == (name in ALWAYS_SO), spelling
    for _ in range(len(typed) * int(os.environ.get("LEARNETCD_SHELL_LINES", "20")) // 20):
        outcome(choose.choice(USES[program]), choose.choices(typed, k=choose.randint(2, 4)))

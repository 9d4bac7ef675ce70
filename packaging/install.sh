#!/bin/sh
# Makes sure that a virtual environment works and has this clone installed. The Makefile runs it
# before every command, so nothing that an earlier run left behind is taken on trust.
#
#   packaging/install.sh .venv          the base install
#   packaging/install.sh .venv lab      with an extra
#
# PYTHON chooses the interpreter, and CONSTRAINTS names a file of pinned versions. uv is used if it
# is installed, because it is faster than pip. This is a shell script because `python3` may be too old.
set -e

venv=$1
extra=$2
stamp=$venv/installed${extra:+-$extra} # holds the `fingerprint` of a finished installation
in_progress=$venv/installing           # holds the ID of the process that is installing

# A quoted ~ is not expanded, and in some shells, neither is one after `PYTHON=`.
case $PYTHON in \~/*) PYTHON=$HOME/${PYTHON#*/} ;; esac

fail() {
    echo "$*" >&2
    exit 1
}

has_uv() { command -v uv >/dev/null; }

# Prints a Python's version and location. Fails if it is too old or does not run.
describe() {
    "$1" -I -c 'import os, sys
assert sys.version_info >= (3, 14)
print(sys.version_info[:2], os.path.realpath(sys.base_prefix))' 2>/dev/null
}

# Prints the Python for a new environment, preferring the one that the old environment had.
find_python() {
    previous=$("$venv/bin/python" -I -c 'import os, sys
print(os.path.realpath(sys._base_executable))' 2>/dev/null) || true
    for candidate in "$PYTHON" "$previous" python3 python3.15 python3.14; do
        if describe "$candidate" >/dev/null; then
            echo "$candidate"
            return
        fi
    done
    fail "learnetcd needs Python 3.14 or newer, but found none on the PATH." \
        "Install one, or name it once, as in: make tui PYTHON=/opt/python/bin/python3.15"
}

# An environment's scripts contain its absolute path, so it cannot be moved or copied.
is_in_place() {
    [ -d "$venv/conda-meta" ] || (. "$venv/bin/activate" && [ "$VIRTUAL_ENV" -ef "$venv" ]) 2>/dev/null
}

# After the system's Python is upgraded, the folder of packages belongs to the old version.
has_packages_folder() {
    "$venv/bin/python" -I -c 'import os, sysconfig; os.stat(sysconfig.get_path("purelib"))' 2>/dev/null
}

# Prints why the environment cannot be used, or nothing if it can.
find_problem() {
    if ! current=$(describe "$venv/bin/python") || ! has_packages_folder; then
        echo "its Python is missing or has changed"
    elif ! is_in_place; then
        echo "it is incomplete or was moved"
    elif [ -n "$PYTHON" ] && [ "$current" != "$(describe "$PYTHON")" ]; then
        echo "it has another Python than $PYTHON"
    fi
}

# The same, for what matters only when there is something to install.
find_installation_problem() {
    if [ -e "$in_progress" ]; then
        echo "an installation was interrupted"
    elif ! has_uv && ! "$venv/bin/python" -I -m pip --version >/dev/null 2>&1; then
        echo "it has no pip"
    fi
}

fingerprint() { cat pyproject.toml ${CONSTRAINTS:+"$CONSTRAINTS"} | cksum; }

is_installed() {
    [ -x "$venv/bin/learnetcd" ] && [ "$(cat "$stamp" 2>/dev/null)" = "$(fingerprint)" ]
}

create_environment() {
    python=$(find_python)
    if ! has_uv && ! "$python" -I -c 'import ensurepip, venv' 2>/dev/null; then
        package=$("$python" -I -c 'import sys; print("python%d.%d-venv" % sys.version_info[:2])')
        fail "$python cannot create virtual environments." \
            "On Debian and Ubuntu, run this and try again: sudo apt-get install $package"
    fi
    if [ -e "$venv" ] || [ -L "$venv" ]; then
        case $venv in
        .venv | .venv-*) echo "Rebuilding $venv, because $problem." ;;
        *) fail "Cannot use $venv, because $problem. Delete it, or choose another VENV." ;;
        esac
        rm -f "$venv/bin/activate" # first, so that a half-deleted environment counts as incomplete
        rm -rf "$venv"
    fi
    if has_uv; then
        uv venv --quiet --seed --python "$(command -v "$python")" "$venv"
    else
        "$python" -I -m venv "$venv"
    fi
}

run_installer() {
    set -- --quiet ${CONSTRAINTS:+--constraint "$CONSTRAINTS"} --editable ".${extra:+[$extra]}"
    if has_uv; then
        uv pip install --python "$venv/bin/python" "$@"
    else
        # Python compiles each module at its first import, so pip need not compile all of them.
        "$venv/bin/python" -I -m pip install --prefer-binary --no-compile "$@"
    fi
}

install_packages() {
    duration="about 20 seconds" # see "The first run" in docs/performance.md
    if [ -n "$extra" ]; then duration="up to a few minutes"; fi
    if [ "$extra" = lab ]; then duration="about a minute"; fi
    echo "Installing learnetcd${extra:+ with the extra '$extra'} into $venv. This takes $duration, plus the download."
    echo $$ >"$in_progress"
    trap 'exit 130' INT # pip handles Ctrl+C and exits with 1, after which bash would continue
    status=0
    run_installer || status=$?
    # An installer that fails by itself, as without a network, leaves the environment intact.
    if [ $status -lt 128 ]; then rm "$in_progress"; fi
    if [ $status -ne 0 ]; then fail "The installation failed. Fix the error above, and try again."; fi
    fingerprint | tee "$venv/installed" >"$stamp"
    if [ "$extra" = dev ]; then fingerprint | tee "$venv/installed-lab" "$venv/installed-pdf" >"$venv/installed-test"; fi
    if ! command -v learnetcd >/dev/null; then
        echo "To run learnetcd's other commands, first type: source $venv/bin/activate"
    fi
}

if [ -n "$PYTHON" ] && ! describe "$PYTHON" >/dev/null; then
    fail "PYTHON is $PYTHON, which is missing or older than 3.14. Name a newer Python, or unset PYTHON."
fi
problem=$(find_problem)
if [ -z "$problem" ] && is_installed; then exit 0; fi
if installer=$(cat "$in_progress" 2>/dev/null) && kill -0 "$installer" 2>/dev/null; then
    fail "Process $installer is installing into $venv. Wait for it, or, if it is not, delete $venv."
fi
problem=${problem:-$(find_installation_problem)}
if [ -n "$problem" ]; then create_environment; fi
install_packages

#!/usr/bin/env bash
# Runs Windows' Python under Wine, with this clone on its path. The first run installs it.
#
#   tests/platforms/wine.sh -m learnetcd simulate split
set -euo pipefail
cd "$(dirname "$0")/../.."

python=$PWD/build/wine/python
packages=$python/Lib/site-packages
export PATH=$PATH:/usr/lib/wine # Debian's folder for wine64
export WINEPREFIX=$PWD/build/wine/prefix WINEPATH="Z:$python;Z:$python/Library/bin"
export WINEDEBUG=-all WINEDLLOVERRIDES=mscoree,mshtml,winedbg.exe= LC_ALL=C.UTF-8

if [[ ! build/wine/installed -nt pyproject.toml ]]; then
    micromamba create -y -q -p "$python" --platform win-64 -c conda-forge python=3.14
    # Later versions of bcrypt, numpy and rpds-py call functions that Wine 8 lacks.
    uv pip install --quiet --target "$packages" --python-platform windows --python-version 3.14 \
        --requirements pyproject.toml --extra lab pytest bcrypt==4.1.2 numpy==1.26.4 rpds-py==0.18.0
    printf 'Z:%s\n' "$PWD"/{,tui,lessons,lectures,book} >"$packages/learnetcd.pth"
    wine64 wineboot --init
    wine64 winecfg -v win10
    touch build/wine/installed
fi

# Python cannot start on Wine's handles for a file or a terminal, so it gets pipes.
true | wine64 "$python/python.exe" "$@" 2>&1 | cat

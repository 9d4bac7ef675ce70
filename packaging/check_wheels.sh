#!/bin/sh
# Checks that installing learnetcd needs no compiler: for each platform, the versions that an
# installer would choose today for the extra `lab`, which includes the base install, all have wheels.
#
# If a package stops publishing a wheel, cap it for that platform in pyproject.toml.
set -eu
cd "$(dirname "$0")/.."
mkdir -p build/wheels

# check PLATFORM PYTHON_VERSION...
check() {
    platform=$1
    shift
    for version; do
        echo "Python $version on $platform"
        chosen=build/wheels/$platform-$version.txt
        compile="uv pip compile --quiet --python-platform $platform --python-version $version"
        # With --only-binary from the start, uv would fall back to older versions, which users do not get.
        $compile pyproject.toml --extra lab >"$chosen"
        $compile "$chosen" --only-binary :all: >/dev/null
    done
}

check x86_64-manylinux_2_28 3.14 3.15
check aarch64-manylinux_2_28 3.14 3.15
check x86_64-apple-darwin 3.14 3.15
check aarch64-apple-darwin 3.14 3.15
check x86_64-pc-windows-msvc 3.14 3.15
check aarch64-pc-windows-msvc 3.14 3.15

# shellcheck shell=sh
# Sourced by ./check and .ci/: finds test classes. Each function prints paths of source files, from the root of the
# checkout, in an order that is the same on every machine.

weirlog_test_files() { # prints all test classes
    find . \( -name target -o -name node_modules -o -name .git \) -prune -o \
        -path '*/src/test/java/*Test.java' -print | sed 's#^\./##' | LC_ALL=C sort
}

weirlog_long_test_files() { # prints the classes that have tests of the long tier
    weirlog_test_files | xargs grep -l '^ *@Tag("long")' || true
}

weirlog_part() { # prints part $1 of $2; long classes are dealt first, so that each part gets as many of them
    { weirlog_long_test_files && weirlog_test_files; } |
        awk -v part="$1" -v parts="$2" '!seen[$0]++ && dealt++ % parts == part - 1'
}

weirlog_modules_of() { # prints the modules of the paths that it reads, separated by commas
    sed 's#/src/test/java/.*##' | LC_ALL=C sort -u | paste -s -d, -
}

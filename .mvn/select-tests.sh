# shellcheck shell=sh
# Sourced by ./check and .ci/: chooses test classes and seeds. A class is the path of its source file from the root of
# the checkout. Lists have an order that is the same on every machine.

weirlog_test_files() { # prints all test classes
    find . \( -name target -o -name node_modules -o -name .git \) -prune -o \
        -path '*/src/test/java/*Test.java' -print | sed 's#^\./##' | LC_ALL=C sort
}

weirlog_tagged_test_files() { # prints the classes that have tests with the tag $1
    weirlog_test_files | xargs grep -l "^ *@Tag(\"$1\")" || true
}

weirlog_long_test_files() { # prints the classes that have tests of the long tier
    weirlog_tagged_test_files long
}

# A class that reads a page names the page's file, its folder, or the whole manual.
weirlog_page_test_files() { # prints the classes that read the pages whose paths it reads
    page_words=$(awk -F/ '{ print $NF } $1 == "docs" { print "/" $(NF - 1) "\"\n" $(NF - 1) "/\"" }')
    weirlog_test_files | xargs grep -lF -e 'docs"' -e 'docs/"' -e "$page_words"
}

weirlog_part() { # prints part $1 of $2; long classes are dealt first, so that each part gets as many of them
    { weirlog_long_test_files && weirlog_test_files; } |
        awk -v part="$1" -v parts="$2" '!seen[$0]++ && dealt++ % parts == part - 1'
}

weirlog_modules_of() { # prints the modules of the paths that it reads, separated by commas
    sed 's#/src/test/java/.*##' | LC_ALL=C sort -u | paste -s -d, -
}

weirlog_seed_of_the_day() { # prints the first of the million seeds that belong to today, in UTC
    date -u +%Y%m%d000000
}

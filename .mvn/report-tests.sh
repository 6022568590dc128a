# shellcheck shell=sh disable=SC2016  # The dollars are those of awk.
# Sourced by ./check and .ci/: reads test reports. Most functions take those that are newer than the file $1.

weirlog_test_reports() {
    started=$1
    shift
    find . -path '*/target/surefire-reports/TEST-*.xml' -newer "$started" -exec "$@" {} +
}

weirlog_name_repeated() { # prints a line for each test that failed at first and passed when it was repeated
    weirlog_test_reports "$1" awk '
        /<testcase / {
            name = $0; sub(/.* name="/, "", name); sub(/".*/, "", name)
            class = $0; sub(/.* classname="/, "", class); sub(/".*/, "", class); sub(/.*\./, "", class)
        }
        /<flaky(Failure|Error)/ {
            reason = $0; if (!sub(/.*message="/, "", reason)) reason = "no reason given"; sub(/".*/, "", reason)
            print "passed only when repeated: " class "." name ": " reason
        }' | sort
}

weirlog_name_skipped() { # prints each skipped test with the reason; reads reports of Surefire or of JUnit's launcher
    awk '
        /<testcase / { test = $0 }
        /<skipped/ {
            name = test; sub(/.* name="/, "", name); sub(/".*/, "", name)
            class = test; sub(/.* classname="/, "", class); sub(/".*/, "", class); sub(/.*\./, "", class)
            reason = $0
            if (sub(/.*<skipped message="/, "", reason)) sub(/".*/, "", reason)
            else if (sub(/.*<!\[CDATA\[([a-z0-9.]+TestAbortedException: )?/, "", reason)) sub(/\]\]>.*/, "", reason)
            else reason = "no reason given"
            gsub(/&quot;/, "\"", reason); gsub(/&apos;/, "\047", reason); gsub(/&amp;/, "\\&", reason)
            print "skipped " class (name == "" || name == class ? "" : "." name) ": " reason
        }' | sort
}

weirlog_name_slowest() { # prints the ten classes that took longest
    weirlog_test_reports "$1" grep -h '<testsuite ' | awk '
        {
            name = $0; sub(/.* name="/, "", name); sub(/".*/, "", name); sub(/.*\./, "", name)
            time = $0; sub(/.* time="/, "", time); sub(/".*/, "", time); gsub(/,/, "", time)
            seconds[name] += time
        }
        END { for (name in seconds) printf "%6.0f s  %s\n", seconds[name], name }' | sort -rn | head -n 10
}

weirlog_count_tests() { # prints "N passed, M failed, K skipped"
    weirlog_test_reports "$1" grep -h '<testsuite ' | awk '
        function count(name,    found) {
            if (!match($0, " " name "=\"[0-9]+\"")) return 0
            found = substr($0, RSTART, RLENGTH)
            gsub(/[^0-9]/, "", found)
            return found + 0
        }
        { tests += count("tests"); failed += count("failures") + count("errors"); skipped += count("skipped") }
        END { printf "%d passed, %d failed, %d skipped\n", tests - failed - skipped, failed, skipped }'
}

weirlog_commit() { # prints the commit of the checkout, with "-dirty" if files have changed since
    git describe --always --dirty --exclude='*' 2>/dev/null || echo unknown
}

# Prints a line of a ledger, with tabs between its fields: the class $1, its result $2, its seconds $3, its number of
# passed tests $4, the commit, the time, and a field for each line that it reads, which names a skipped test.
weirlog_record() {
    printf '%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$@" "$(weirlog_commit)" "$(date -u +%FT%TZ)" "$(tr '\t\n' ' \t')"
}

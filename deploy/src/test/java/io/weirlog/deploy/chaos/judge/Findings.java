package io.weirlog.deploy.chaos.judge;

import com.google.errorprone.annotations.FormatMethod;
import io.weirlog.deploy.chaos.judge.Finding.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Adds the findings and counts of one subject to those of the run.
record Findings(String subject, List<Finding> all, Map<String, Long> counts) {
    Findings(String subject) {
        this(subject, new ArrayList<>(), new HashMap<>());
    }

    @FormatMethod
    void add(Kind kind, String message, Object... arguments) {
        all.add(new Finding(kind, subject, String.format(Locale.ROOT, message, arguments)));
    }

    void count(String what, long number) {
        counts.merge(what, number, Long::sum);
    }
}

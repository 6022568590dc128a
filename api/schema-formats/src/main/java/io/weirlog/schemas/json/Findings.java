package io.weirlog.schemas.json;

import io.weirlog.schemas.Incompatibility;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The obstacles at one place of a record, with paths that are relative to it.
final class Findings {
    private static final int COUNT_MAX = 20;
    private static final int PATH_CHARS_MAX = 500;

    private final Set<Incompatibility> found = new LinkedHashSet<>();

    Findings add(String path, String rule, String detail) {
        if (found.size() < COUNT_MAX) {
            found.add(new Incompatibility(JsonText.brief(path, PATH_CHARS_MAX), rule, detail));
        }
        return this;
    }

    Findings add(String rule, String detail) {
        return add("", rule, detail);
    }

    void addAll(String step, Findings inner) {
        inner.found.forEach(finding -> add(step + finding.path(), finding.rule(), finding.detail()));
    }

    void notJudged(String keyword) {
        add(
                "NOT_JUDGED",
                "the reader's " + keyword + " differs from the writer's, and only an unchanged one can be judged");
    }

    boolean isEmpty() {
        return found.isEmpty();
    }

    List<Incompatibility> list() {
        return List.copyOf(found);
    }
}

package io.weirlog.client;

import java.util.List;

/// The result of a diagnosis.
///
/// @param summary the subject's state in one sentence
/// @param findings the problems found, most severe first
/// @param leftOut the number of findings omitted because there are too many
public record Explanation(String summary, List<Finding> findings, int leftOut) {
    public Explanation {
        findings = List.copyOf(findings);
    }
}

package io.weirlog.schemas;

import java.util.ArrayList;
import java.util.List;

/// The findings and the remaining work of one comparison of two schemas.
public final class Comparison {
    private static final int FINDINGS_MAX = 20;

    private final List<Incompatibility> findings = new ArrayList<>();
    private long steps;

    /// Counts work before it is done.
    public void spend(long count) throws SchemaException {
        steps += count;
        if (steps > SchemaLimits.COMPARISON_STEPS_MAX) {
            throw new SchemaException("the schemas are too complex to compare: the limit is "
                    + SchemaLimits.COMPARISON_STEPS_MAX + " steps");
        }
    }

    public void add(String path, String rule, String detail) {
        if (findings.size() < FINDINGS_MAX) {
            findings.add(new Incompatibility(path, rule, detail));
        }
    }

    public List<Incompatibility> findings() {
        return List.copyOf(findings);
    }
}

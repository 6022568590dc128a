package io.weirlog.server.schema;

import io.weirlog.v1.RegisterSchemaRequest;
import java.util.List;

/// Relates subjects to topics.
public final class Subjects {
    private static final List<String> SUFFIXES = List.of("-key", "-value");

    private Subjects() {}

    /// Returns whether a registration needs WRITE even if it changes nothing: it names an id, or `T-key` or `T-value`.
    public static boolean alwaysNeedsWrite(RegisterSchemaRequest request) {
        return request.hasId() || !resource(request.getSubject()).equals(request.getSubject());
    }

    /// Returns whether the subject has the name that serializers give to the schemas of a topic's keys.
    static boolean isForKeys(String subject) {
        return subject.endsWith("-key");
    }

    /// Returns the topic name whose access rules apply: `T` for `T-key` and `T-value`, and otherwise the subject.
    public static String resource(String subject) {
        for (var suffix : SUFFIXES) {
            if (subject.endsWith(suffix) && subject.length() > suffix.length()) {
                return subject.substring(0, subject.length() - suffix.length());
            }
        }
        return subject;
    }
}

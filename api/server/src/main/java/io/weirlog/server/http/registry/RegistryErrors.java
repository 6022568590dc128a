package io.weirlog.server.http.registry;

import com.google.gson.JsonObject;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.http.HttpAnswer;
import io.weirlog.server.http.HttpRefusal;
import io.weirlog.server.schema.SchemaProblems;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.SchemaError;

/// Errors as `{"error_code", "message"}`. The first three digits of a code are its HTTP status.
final class RegistryErrors {
    static final int NO_OWN_LEVEL = 40408;
    static final int NO_OWN_MODE = 40409;

    private static final int TIMED_OUT = 50002;
    private static final int UNREACHABLE = 50003;

    private static final String CODE_KEY = "error_code";

    private RegistryErrors() {}

    static HttpRefusal of(int code, String message) {
        var problem = ServerProblems.invalidRequest(message).toBuilder().putMetadata(CODE_KEY, Integer.toString(code));
        return new HttpRefusal(code / 100, problem.build());
    }

    static HttpRefusal of(SchemaError error, String message) {
        return of(error.getNumber(), message);
    }

    /// @param features a plural, such as "contexts"
    static HttpRefusal unsupported(String features) {
        return of(SchemaError.SCHEMA_ERROR_NOT_PERMITTED, "this registry does not support " + features);
    }

    static HttpAnswer answer(HttpRefusal refusal) {
        int code = code(refusal);
        var body = new JsonObject();
        body.addProperty(CODE_KEY, code);
        body.addProperty("message", refusal.problem().getMessage());
        return HttpAnswer.of(refusal, code < 1000 ? code : code / 100, body);
    }

    private static int code(HttpRefusal refusal) {
        var problem = refusal.problem();
        if (problem.containsMetadata(CODE_KEY)) {
            return Integer.parseInt(problem.getMetadataOrThrow(CODE_KEY));
        }
        var own = SchemaProblems.error(problem);
        if (own.isPresent()) {
            return own.get().getNumber();
        }
        int status = refusal.status();
        return switch (status) {
            case 401, 403, 429, 500, 501 -> status * 100 + 1;
            case 503 -> problem.getReason() == ErrorReason.ERROR_REASON_TIMED_OUT ? TIMED_OUT : UNREACHABLE;
            case 504 -> TIMED_OUT;
            default -> status;
        };
    }
}

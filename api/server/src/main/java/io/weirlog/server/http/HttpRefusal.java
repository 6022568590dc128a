package io.weirlog.server.http;

import io.weirlog.server.ServerProblems;
import io.weirlog.v1.Problem;
import java.util.List;

/// Rejects an HTTP request with a status and a problem.
public final class HttpRefusal extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Problem problem;
    private final int status;
    private final transient List<String> allowed;

    private HttpRefusal(int status, Problem problem, List<String> allowed) {
        super(problem.getMessage(), null, false, false);
        this.status = status;
        this.problem = problem;
        this.allowed = allowed;
    }

    public HttpRefusal(int status, Problem problem) {
        this(status, problem, List.of());
    }

    HttpRefusal(Problem problem) {
        this(HttpErrors.status(problem), problem);
    }

    /// Returns an invalid-request error with the given status.
    public static HttpRefusal of(int status, String message) {
        return new HttpRefusal(status, ServerProblems.invalidRequest(message));
    }

    public static HttpRefusal notAllowed(String... methods) {
        var message = "this address takes " + String.join(" and ", methods) + " only";
        return new HttpRefusal(405, ServerProblems.invalidRequest(message), List.of(methods));
    }

    public static HttpRefusal of(String message) {
        return of(400, message);
    }

    /// Returns the methods for the `Allow` header of a 405 response; empty for other errors.
    List<String> allowed() {
        return allowed;
    }

    public Problem problem() {
        return problem;
    }

    public int status() {
        return status;
    }
}

package io.weirlog.server.explain.finding;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A quota has delayed the requests of a user's clients in the last minutes.
public record ThrottleFinding(
        String principal, List<String> clientIds, String quota, Duration longestWait, Optional<Since> since)
        implements Finding {}

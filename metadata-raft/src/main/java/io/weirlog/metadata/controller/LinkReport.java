package io.weirlog.metadata.controller;

import java.util.List;
import java.util.Optional;

/// The part of a heartbeat that is about links.
///
/// @param delays leaves out the good links
/// @param demotion the verdict that the broker heard last, so that it outlasts a change of the active controller
public record LinkReport(List<LinkDelay> delays, Optional<Demotion> demotion) {
    public LinkReport {
        delays = List.copyOf(delays);
    }
}

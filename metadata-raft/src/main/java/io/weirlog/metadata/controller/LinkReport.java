package io.weirlog.metadata.controller;

import java.util.List;

/// The part of a heartbeat that is about links.
///
/// @param delays leaves out the good links
/// @param demotions the verdict that the broker heard last, so that it outlasts a change of the active controller
public record LinkReport(List<LinkDelay> delays, List<Demotion> demotions) {
    public LinkReport {
        delays = List.copyOf(delays);
        demotions = List.copyOf(demotions);
    }
}

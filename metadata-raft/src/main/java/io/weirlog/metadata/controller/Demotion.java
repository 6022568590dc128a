package io.weirlog.metadata.controller;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;

/// The active controller's verdict that a broker in service should not be relied on (ADR 70).
///
/// @param holdMillis the demotion ends once the broker's links have been good for this long
/// @param flaps whether the cause is a second fencing within the hold time. Otherwise the broker is slow, or at one end
///     of a broken link
public record Demotion(BrokerId broker, BrokerEpoch epoch, long holdMillis, boolean flaps) {}

/// The active controller's decisions outside the state machine: fencing brokers, balancing leaders, and moving replicas
/// off slow disks. Pure: events and times go in, effects come out. Begin with [BrokerLiveness].
@NullMarked
package io.weirlog.metadata.controller;

import org.jspecify.annotations.NullMarked;

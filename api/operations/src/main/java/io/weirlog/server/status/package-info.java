/// The reports that brokers give each other about their replicas, disks and clients. Begin with [BrokerReport].
/// [BrokerApi] serves them, and [BrokerReports] collects them.
@NullMarked
package io.weirlog.server.status;

import org.jspecify.annotations.NullMarked;

package io.weirlog.server.controller;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.BarredReplicas;
import io.weirlog.internal.v1.DemotedBroker;
import io.weirlog.internal.v1.HeartbeatRequest;
import io.weirlog.internal.v1.LateLink;
import io.weirlog.internal.v1.MeasuredLinks;
import io.weirlog.metadata.controller.Demotion;
import io.weirlog.metadata.controller.LinkDelay;
import io.weirlog.metadata.controller.LinkReport;
import io.weirlog.metadata.core.MetadataLimits;
import java.util.Optional;

/// Converts the fields about links of heartbeats and their responses. Invalid entries are skipped.
final class LinkMessages {
    private LinkMessages() {}

    static MeasuredLinks message(LinkReport report) {
        var message = MeasuredLinks.newBuilder();
        report.delays()
                .forEach(delay -> message.addLateBuilder()
                        .setBrokerId(delay.to().value())
                        .setBrokerEpoch(delay.epoch().value())
                        .setWaitMillis(delay.waitMillis())
                        .setUsualMillis(delay.usualMillis()));
        report.demotion().map(LinkMessages::message).ifPresent(message::setDemoted);
        return message.build();
    }

    static Optional<LinkReport> report(HeartbeatRequest request) {
        var links = request.getLinks();
        var delays = links.getLateList().stream()
                .filter(link -> link.getBrokerId() >= 0 && link.getBrokerEpoch() >= 0)
                .limit(MetadataLimits.BROKERS_MAX)
                .map(LinkMessages::delay)
                .toList();
        return request.hasLinks()
                ? Optional.of(new LinkReport(delays, demotion(links.hasDemoted(), links.getDemoted())))
                : Optional.empty();
    }

    private static LinkDelay delay(LateLink link) {
        return new LinkDelay(
                new BrokerId(link.getBrokerId()),
                new BrokerEpoch(link.getBrokerEpoch()),
                link.getWaitMillis(),
                link.getUsualMillis());
    }

    static DemotedBroker message(Demotion demotion) {
        return DemotedBroker.newBuilder()
                .setBrokerId(demotion.broker().value())
                .setBrokerEpoch(demotion.epoch().value())
                .setHoldMillis(demotion.holdMillis())
                .build();
    }

    static Optional<Demotion> demotion(BarredReplicas message) {
        return demotion(message.hasDemoted(), message.getDemoted());
    }

    private static Optional<Demotion> demotion(boolean present, DemotedBroker message) {
        return present && message.getBrokerId() >= 0 && message.getBrokerEpoch() >= 0
                ? Optional.of(new Demotion(
                        new BrokerId(message.getBrokerId()),
                        new BrokerEpoch(message.getBrokerEpoch()),
                        message.getHoldMillis()))
                : Optional.empty();
    }
}

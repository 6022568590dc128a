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
import io.weirlog.server.peer.BrokerLinks;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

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
        write(report.demotions(), message::setDemoted, message::addAlsoDemoted);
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
                ? Optional.of(new LinkReport(
                        delays, demotions(links.hasDemoted(), links.getDemoted(), links.getAlsoDemotedList())))
                : Optional.empty();
    }

    private static LinkDelay delay(LateLink link) {
        return new LinkDelay(
                new BrokerId(link.getBrokerId()),
                new BrokerEpoch(link.getBrokerEpoch()),
                link.getWaitMillis(),
                link.getUsualMillis());
    }

    static void write(List<Demotion> demotions, BarredReplicas.Builder message) {
        write(demotions, message::setDemoted, message::addAlsoDemoted);
    }

    private static void write(
            List<Demotion> demotions, Consumer<DemotedBroker> first, Consumer<DemotedBroker> further) {
        demotions.stream().limit(1).map(BrokerLinks::message).forEach(first);
        demotions.stream().skip(1).map(BrokerLinks::message).forEach(further);
    }

    static List<Demotion> demotions(BarredReplicas message) {
        return demotions(message.hasDemoted(), message.getDemoted(), message.getAlsoDemotedList());
    }

    private static List<Demotion> demotions(boolean hasFirst, DemotedBroker first, List<DemotedBroker> further) {
        return Stream.concat(Stream.of(first).filter(_ -> hasFirst), further.stream())
                .filter(one -> one.getBrokerId() >= 0 && one.getBrokerEpoch() >= 0)
                .limit(MetadataLimits.BROKERS_MAX)
                .map(one -> new Demotion(
                        new BrokerId(one.getBrokerId()),
                        new BrokerEpoch(one.getBrokerEpoch()),
                        one.getHoldMillis(),
                        one.getFlaps()))
                .toList();
    }
}

package io.weirlog.cli.archive;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
import io.weirlog.server.config.Units;
import io.weirlog.server.status.ArchiveLosses;
import io.weirlog.v1.BrokerArchiveStatus;
import io.weirlog.v1.DescribeArchiveResponse;
import io.weirlog.v1.PartitionArchiveStatus;
import io.weirlog.v1.TopicArchiveStatus;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(name = "status", description = "Show whether the brokers reach the store, and how far each topic is archived.")
final class ArchiveStatusCommand extends ClientCommand {
    @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "Show only this topic, with its partitions.")
    private Optional<String> topic = Optional.empty();

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var archive = client.admin().describeArchive(topic);
            if (topic.isPresent() && archive.getTopicsCount() == 0) {
                // Describe the topic, so that an unknown name fails with the usual error.
                var name = client.admin().describeTopic(topic.get()).name();
                throw new CommandFailed("topic " + name + " is not archived: set remote.storage.enable=true");
            }
            print(() -> text(archive), () -> json(archive));
        }
        return ExitCode.OK;
    }

    private String text(DescribeArchiveResponse archive) {
        var parts = new StringJoiner(System.lineSeparator().repeat(2));
        if (archive.getFolder().isEmpty()) {
            parts.add(
                    "The cluster has no archive. It needs feature level 3, and a working archive.url on each broker.");
            return parts.add(brokers(archive.getBrokersList())).toString();
        }
        parts.add("The cluster's folder in the store is " + archive.getFolder() + ".");
        if (archive.hasAtRiskRecords()) {
            parts.add(atRisk(archive));
        }
        parts.add(brokers(archive.getBrokersList()));
        parts.add(
                archive.getTopicsCount() == 0
                        ? "No topic has remote.storage.enable=true."
                        : topics(archive.getTopicsList()));
        archive.getBrokersList().stream()
                .filter(broker -> broker.getDownloadRecords() > 0)
                .forEach(broker -> parts.add(downloads(broker)));
        archive.getTopicsList().stream()
                .filter(TopicArchiveStatus::getSwitchingOff)
                .forEach(one -> parts.add("Topic " + one.getTopic() + " is switching its archive off. That waits until"
                        + " all replicas are present and complete, and no recovery is open."));
        if (archive.getOmittedTopics() > 0) {
            parts.add("Not shown: " + Quantities.count(archive.getOmittedTopics(), "topic") + " with less lag.");
        }
        topic.ifPresent(_ -> parts.add(partitions(archive.getTopics(0))));
        return parts.toString();
    }

    private static String atRisk(DescribeArchiveResponse archive) {
        int unknown = archive.getAtRiskUnknownPartitions();
        return "If the cluster vanished now, its archived topics would lose at most "
                + Quantities.count(archive.getAtRiskRecords(), "record")
                + (unknown == 0 ? "." : ", and an unknown number in " + Quantities.count(unknown, "partition") + ".");
    }

    private static String downloads(BrokerArchiveStatus broker) {
        return "Broker " + broker.getBrokerId() + " has up to "
                + Quantities.count(broker.getDownloadRecords(), "record") + " left to download"
                + (broker.getDownloadProblem().isEmpty() ? "." : ": " + broker.getDownloadProblem());
    }

    private static String brokers(List<BrokerArchiveStatus> brokers) {
        var table = new TextTable("BROKER", "STORE", "CACHE", "STATE");
        for (var broker : brokers) {
            table.row(
                    broker.getBrokerId(),
                    broker.getUrl().isEmpty() ? "-" : broker.getUrl(),
                    Units.showSize(broker.getCacheBytes()),
                    state(broker));
        }
        return table.toString();
    }

    private static String topics(List<TopicArchiveStatus> topics) {
        var table = new TextTable("TOPIC", "ARCHIVED", "WAITING", "RECORDS", "FOR", "VERIFIED", "STATE");
        for (var one : topics) {
            table.row(
                    one.getTopic(),
                    Units.showSize(one.getSizeBytes()),
                    Units.showSize(one.getLagBytes()),
                    one.getLagRecords(),
                    one.getLag().getSeconds() + " s",
                    one.hasVerificationAge() ? one.getVerificationAge().getSeconds() + " s ago" : "-",
                    state(one));
        }
        return table.toString();
    }

    private static String partitions(TopicArchiveStatus topic) {
        var table = new TextTable("PARTITION", "START", "END", "ARCHIVED");
        for (var one : topic.getPartitionsList()) {
            table.row(one.getPartition(), one.getStartOffset(), one.getEndOffset(), Units.showSize(one.getSizeBytes()));
        }
        return table.toString();
    }

    private static String state(BrokerArchiveStatus broker) {
        if (!broker.getProblem().isEmpty()) {
            return broker.getProblem();
        }
        if (broker.getCheckpointOverdue()) {
            return "no checkpoint for " + broker.getCheckpointAge().getSeconds() + " s";
        }
        return broker.getUrl().isEmpty() ? "off" : "ok";
    }

    private static String state(TopicArchiveStatus topic) {
        if (topic.getLossesCount() > 0) {
            return "lost " + ArchiveLosses.place(topic.getLosses(0)) + (topic.getLossesCount() > 1 ? ", and more" : "");
        }
        if (!topic.getProblem().isEmpty()) {
            return topic.getProblem();
        }
        if (topic.getOverduePartitions() > 0) {
            return Quantities.count(topic.getOverduePartitions(), "partition") + " overdue";
        }
        if (!topic.getVerificationProblem().isEmpty()) {
            return "not verified: " + topic.getVerificationProblem();
        }
        var ok = topic.getGivenUpRecords() == 0 ? "ok" : "ok; " + topic.getGivenUpRecords() + " given up";
        int unknown = topic.getPartitionCount() - topic.getReportedPartitions();
        return unknown > 0 ? "no report for " + Quantities.count(unknown, "partition") : ok;
    }

    private static JsonObject json(DescribeArchiveResponse archive) {
        var json = Json.object("folder", archive.getFolder());
        json.add("brokers", Json.array(archive.getBrokersList(), ArchiveStatusCommand::json));
        json.add("topics", Json.array(archive.getTopicsList(), ArchiveStatusCommand::json));
        json.addProperty("omitted_topics", archive.getOmittedTopics());
        if (archive.hasAtRiskRecords()) {
            json.addProperty("at_risk_records", archive.getAtRiskRecords());
            json.addProperty("at_risk_unknown_partitions", archive.getAtRiskUnknownPartitions());
        }
        return json;
    }

    private static JsonObject json(BrokerArchiveStatus broker) {
        var json = new JsonObject();
        json.addProperty("broker_id", broker.getBrokerId());
        json.addProperty("url", broker.getUrl());
        json.addProperty("cache_bytes", broker.getCacheBytes());
        json.addProperty("download_records", broker.getDownloadRecords());
        json.addProperty("download_problem", broker.getDownloadProblem());
        json.addProperty("state", state(broker));
        return json;
    }

    private static JsonObject json(TopicArchiveStatus topic) {
        var json = Json.object("topic", topic.getTopic());
        json.addProperty("size_bytes", topic.getSizeBytes());
        json.addProperty("lag_records", topic.getLagRecords());
        json.addProperty("lag_bytes", topic.getLagBytes());
        json.addProperty("lag_seconds", topic.getLag().getSeconds());
        json.addProperty("state", state(topic));
        json.addProperty("switching_off", topic.getSwitchingOff());
        json.addProperty("verification_age_seconds", topic.getVerificationAge().getSeconds());
        json.addProperty("given_up_records", topic.getGivenUpRecords());
        json.add("losses", Json.array(topic.getLossesList(), ArchiveRepairCommand::lossJson));
        json.add("partitions", Json.array(topic.getPartitionsList(), ArchiveStatusCommand::json));
        return json;
    }

    private static JsonObject json(PartitionArchiveStatus partition) {
        var json = new JsonObject();
        json.addProperty("partition", partition.getPartition());
        json.addProperty("start_offset", partition.getStartOffset());
        json.addProperty("end_offset", partition.getEndOffset());
        json.addProperty("size_bytes", partition.getSizeBytes());
        return json;
    }
}

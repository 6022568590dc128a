package io.weirlog.server.trash;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand.AlterSettings;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.TrashRules;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.metadata.image.TrashEntry;
import io.weirlog.metadata.image.TrashTable;
import io.weirlog.server.ProtoTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Names what a change would take from the undo, before it happens.
public record TrashWarnings(TrashHolders holders) {
    private static final int NAMED_MAX = 20;

    /// What ends within this time ends too soon for a person to react.
    private static final long SOON_MILLIS = 60_000;

    /// Blocks if the change shortens `trash.keep.ms`, because only the brokers know their deleted records.
    public List<String> of(MetadataImage image, AlterSettings command, Predicate<String> seesTopic) {
        var after =
                MetadataMachine.apply(image.state(), image.index() + 1, command).state();
        long keepMillis = after.trash().keepMillis();
        boolean isShorter = keepMillis < image.trash().keepMillis();
        long endedUpToMillis = isShorter ? holders.clock().millis() + SOON_MILLIS - keepMillis : Long.MIN_VALUE;
        var warnings = new ArrayList<String>();
        if (0 < keepMillis
                && keepMillis < SOON_MILLIS
                && keepMillis != image.trash().keepMillis()) {
            warnings.add(
                    "the trash would keep deletions for only %s milliseconds: for longer, give a unit, such as 12h or 7d"
                            .formatted(keepMillis));
        }
        if (isShorter) {
            var survey = TrashSurvey.take(holders, image, "", _ -> true, true);
            var ended = survey.entries().stream()
                    .filter(entry ->
                            ProtoTimes.instant(entry.describe(false).getSince()).toEpochMilli() <= endedUpToMillis)
                    .map(TrashedTopic::topic);
            naming("deletions of these topics are erased from the trash: ", ended, seesTopic)
                    .ifPresent(warnings::add);
            if (!survey.holdings().absent().isEmpty()) {
                warnings.add("brokers %s did not answer, and may hold deleted records that are erased too"
                        .formatted(survey.holdings().absent()));
            }
        }
        var begun = image.topics().stream()
                .filter(topic -> TrashRules.awaitsCompaction(image.state(), topic))
                .filter(topic -> lastChangeMillis(image.trash(), topic) <= endedUpToMillis
                        || after.topics().byId(topic.id()).stream()
                                .noneMatch(then -> TrashRules.defersCompaction(after, then)));
        ofCompactions(begun, seesTopic).ifPresent(warnings::add);
        return warnings;
    }

    private long lastChangeMillis(TrashTable trash, TopicImage topic) {
        long nowMillis = holders.clock().millis();
        return trash.entry(topic.id()).stream()
                .flatMap(TrashEntry::stamps)
                .mapToLong(stamp -> stamp.millis().orElse(nowMillis))
                .max()
                .orElse(nowMillis);
    }

    /// Names what the emptying of these topics takes besides their entries.
    ///
    /// @param compacted the topics whose postponed compaction it lets begin
    public static List<String> ofEmptying(TrashSurvey survey, List<TopicImage> compacted) {
        var withJobs = survey.topics().stream()
                .map(TrashedTopic::topic)
                .filter(topic -> survey.omitted().containsKey(topic.id()));
        var emptied = survey.topics().stream().map(one -> one.topic().id()).collect(Collectors.toSet());
        var copies = survey.topics().stream()
                .filter(one ->
                        one.copyOf().filter(source -> !emptied.contains(source)).isPresent())
                .map(TrashedTopic::topic);
        var unlisted = survey.topics().stream()
                .filter(one -> !one.isEntry() && one.mayHaveEarlierArchives())
                .map(TrashedTopic::topic);
        return Stream.of(
                        naming(
                                "the archive may have deleted records of these topics, which the trash then no longer"
                                        + " restores: ",
                                unlisted,
                                _ -> true),
                        naming(
                                "these unfinished copies may have records that their restore has freed in its source: ",
                                copies,
                                _ -> true),
                        naming("the finished jobs of these topics are erased: ", withJobs, _ -> true),
                        ofCompactions(compacted.stream(), _ -> true))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> ofCompactions(Stream<TopicImage> topics, Predicate<String> seesTopic) {
        return naming("the postponed compaction of these topics begins: ", topics, seesTopic);
    }

    /// Topics that the caller may not see are only counted.
    private static Optional<String> naming(String start, Stream<TopicImage> topics, Predicate<String> seesTopic) {
        var all = topics.map(TopicImage::name).distinct().toList();
        var named = all.stream().filter(seesTopic).limit(NAMED_MAX).toList();
        int others = all.size() - named.size();
        var rest = Stream.of(others + (named.isEmpty() ? " that you may not see" : " more"))
                .filter(_ -> others > 0);
        return Optional.of(start + Stream.concat(named.stream(), rest).collect(Collectors.joining(", ")))
                .filter(_ -> !all.isEmpty());
    }
}

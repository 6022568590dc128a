package io.weirlog.server.queue;

import io.weirlog.coordinator.queue.KickRange;
import io.weirlog.coordinator.queue.LetterState;
import io.weirlog.coordinator.queue.message.Configurer;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.storage.v1.QueueConfigurerRecord;
import io.weirlog.storage.v1.QueueCursorRecord;
import io.weirlog.storage.v1.QueueMetaRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Encodes the parts of a queue's records that concern dead letters. Empty parts add no bytes.
public final class LetterCodec {
    private LetterCodec() {}

    static void add(LetterState state, QueueMetaRecord.Builder record) {
        record.setLettersCounted(state.counted()).setOwedRedrives(state.owed().redrives());
        record.setLettersDeleted(state.deleted()).setLettersTrimmed(state.trimmed());
        state.former().forEach(each -> record.addFormerPositions(position(each)));
        state.owed().ends().forEach(each -> record.addOwedEnds(position(each)));
        state.redriver().ifPresent(who -> record.setRedriver(value(who)));
    }

    private static QueueMetaRecord.LetterPosition.Builder position(LetterState.Place place) {
        return QueueMetaRecord.LetterPosition.newBuilder()
                .setPartition(SlotCodec.value(place.partition()))
                .setOffset(place.offset());
    }

    static LetterState state(QueueMetaRecord record) throws MalformedRecordException {
        return new LetterState(
                record.getLettersCounted(),
                places(record.getFormerPositionsList()),
                new LetterState.Owed(record.getOwedRedrives(), places(record.getOwedEndsList())),
                record.hasRedriver() ? Optional.of(configurer(record.getRedriver())) : Optional.empty(),
                record.getLettersDeleted(),
                record.getLettersTrimmed());
    }

    private static List<LetterState.Place> places(List<QueueMetaRecord.LetterPosition> positions)
            throws MalformedRecordException {
        var places = new ArrayList<LetterState.Place>();
        for (var each : positions) {
            places.add(new LetterState.Place(SlotCodec.partition(each.getPartition()), each.getOffset()));
        }
        return places;
    }

    static void add(KickRange kick, QueueCursorRecord.Builder record) {
        if (kick.letters() > 0) {
            record.getKickBuilder()
                    .setEndOffset(kick.end())
                    .setLetters(kick.letters())
                    .setRedrives(kick.redrives())
                    .setTrimmed(kick.trimmed())
                    .setTruncated(kick.truncated());
        }
    }

    static KickRange kick(QueueCursorRecord.Kick kick) {
        return kick.getLetters() > 0
                ? new KickRange(
                        kick.getEndOffset(),
                        kick.getLetters(),
                        kick.getRedrives(),
                        kick.getTrimmed(),
                        kick.getTruncated())
                : KickRange.NONE;
    }

    /// Writes each configurer once, with all of its topics.
    public static List<QueueConfigurerRecord> values(Map<String, Configurer> configurers) {
        var records = new LinkedHashMap<Configurer, QueueConfigurerRecord.Builder>();
        configurers.forEach(
                (topic, who) -> records.computeIfAbsent(who, LetterCodec::value).addTopics(topic));
        return records.values().stream()
                .map(QueueConfigurerRecord.Builder::build)
                .toList();
    }

    static Map<String, Configurer> configurers(List<QueueConfigurerRecord> records) {
        var configurers = new HashMap<String, Configurer>();
        for (var record : records) {
            var who = configurer(record);
            record.getTopicsList().forEach(topic -> configurers.put(topic, who));
        }
        return configurers;
    }

    public static QueueConfigurerRecord.Builder value(Configurer who) {
        return QueueConfigurerRecord.newBuilder()
                .setUser(who.user())
                .setLoggedIn(who.login() != Configurer.Login.UNKNOWN)
                .setAdminToken(who.login() == Configurer.Login.ADMIN_TOKEN)
                .addAllClaimedRoles(who.roles())
                .setHost(who.host());
    }

    public static Configurer configurer(QueueConfigurerRecord record) {
        var login = record.getAdminToken() ? Configurer.Login.ADMIN_TOKEN : Configurer.Login.USER;
        return new Configurer(
                record.getUser(),
                record.getLoggedIn() ? login : Configurer.Login.UNKNOWN,
                record.getClaimedRolesList(),
                record.getHost());
    }
}

package io.weirlog.metadata.codec;

import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.RebalanceImage.Goal;
import io.weirlog.metadata.image.RebalanceImage.Move;
import io.weirlog.metadata.image.RebalanceImage.Work;
import io.weirlog.storage.v1.AlterRebalanceRecord;
import io.weirlog.storage.v1.RebalanceGoalRecord;
import io.weirlog.storage.v1.RebalanceRecord;
import io.weirlog.storage.v1.StoredRebalanceState;
import java.util.ArrayList;
import java.util.OptionalLong;

/// Encodes a rebalance for commands, events and snapshots.
final class RebalanceCodec {
    private static final StoredEnum<RebalanceImage.State, StoredRebalanceState> STATES =
            new StoredEnum<>(RebalanceImage.State.class, StoredRebalanceState.class, "STORED_REBALANCE_STATE_");

    private RebalanceCodec() {}

    static AlterRebalanceRecord encoded(RebalanceRequest request) {
        var record = AlterRebalanceRecord.newBuilder();
        switch (request) {
            case RebalanceRequest.Start(var goal) -> record.setStart(encoded(goal));
            case RebalanceRequest.ChangeState(var state) -> record.setChangeState(STATES.stored(state));
            case RebalanceRequest.Advance(var next) -> record.setAdvance(encoded(next));
        }
        return record.build();
    }

    static RebalanceRecord encoded(RebalanceImage image) {
        var progress = image.progress();
        var record = RebalanceRecord.newBuilder()
                .setId(image.id())
                .setVersion(image.version())
                .setState(STATES.stored(image.state()))
                .setGoal(encoded(image.goal()))
                .setMovesDone(progress.done().moves())
                .setBytesDone(progress.done().bytes())
                .setMovesLeft(progress.left().moves())
                .setBytesLeft(progress.left().bytes())
                .setNote(progress.note());
        progress.slowedBytesPerSecond().ifPresent(record::setSlowedBytesPerSecond);
        for (var move : image.inFlight()) {
            record.addInFlightBuilder()
                    .setTopicId(Fields.bytes(move.partition().topicId().value()))
                    .setPartition(move.partition().partition())
                    .addAllFrom(Fields.numbers(move.from()))
                    .addAllTo(Fields.numbers(move.to()))
                    .setSizeBytes(move.sizeBytes())
                    .setWrittenBytesPerSecond(move.writtenBytesPerSecond());
        }
        return record.build();
    }

    private static RebalanceGoalRecord encoded(Goal goal) {
        var record = RebalanceGoalRecord.newBuilder()
                .addAllRemovedBrokers(Fields.numbers(goal.removed()))
                .setTrigger(goal.trigger())
                .setStartedMillis(goal.startedMillis());
        goal.baselineMicros().ifPresent(record::setBaselineMicros);
        return record.build();
    }

    static RebalanceRequest decoded(AlterRebalanceRecord record) throws MalformedRecordException {
        return switch (record.getRequestCase()) {
            case START -> new RebalanceRequest.Start(decoded(record.getStart()));
            case CHANGE_STATE -> new RebalanceRequest.ChangeState(STATES.constant(record.getChangeState()));
            case ADVANCE -> new RebalanceRequest.Advance(decoded(record.getAdvance()));
            case REQUEST_NOT_SET -> throw new MalformedRecordException("no known change of a rebalance");
        };
    }

    static RebalanceImage decoded(RebalanceRecord record) throws MalformedRecordException {
        var moves = new ArrayList<Move>();
        for (var move : record.getInFlightList()) {
            moves.add(new Move(
                    Fields.partition(move.getTopicId(), move.getPartition()),
                    Fields.brokers(move.getFromList()),
                    Fields.brokers(move.getToList()),
                    move.getSizeBytes(),
                    move.getWrittenBytesPerSecond()));
        }
        var progress = new RebalanceImage.Progress(
                new Work(record.getMovesDone(), record.getBytesDone()),
                new Work(record.getMovesLeft(), record.getBytesLeft()),
                record.hasSlowedBytesPerSecond()
                        ? OptionalLong.of(record.getSlowedBytesPerSecond())
                        : OptionalLong.empty(),
                record.getNote());
        return new RebalanceImage(
                record.getId(),
                record.getVersion(),
                STATES.constant(record.getState()),
                decoded(record.getGoal()),
                progress,
                moves);
    }

    private static Goal decoded(RebalanceGoalRecord record) throws MalformedRecordException {
        return new Goal(
                Fields.brokers(record.getRemovedBrokersList()),
                record.getTrigger(),
                record.getStartedMillis(),
                record.hasBaselineMicros() ? OptionalLong.of(record.getBaselineMicros()) : OptionalLong.empty());
    }
}

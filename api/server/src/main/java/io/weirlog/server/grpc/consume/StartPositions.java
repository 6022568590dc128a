package io.weirlog.server.grpc.consume;

import io.weirlog.common.Futures;
import io.weirlog.common.Offset;
import io.weirlog.server.Positions;
import io.weirlog.server.relay.Routes;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.StartPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Resolves the start offsets of cursors, locally if possible and otherwise in one lookup at the leaders.
final class StartPositions {
    private final OffsetReader reader;
    private final OffsetLookups offsets;

    StartPositions(OffsetReader reader, OffsetLookups offsets) {
        this.reader = reader;
        this.offsets = offsets;
    }

    /// Returns one position per cursor, in order. The future never fails.
    ///
    /// @param mayAsk whether other brokers may be asked
    CompletableFuture<List<Position>> find(List<Subscriptions.Beginning> beginnings, boolean mayAsk) {
        var here = beginnings.stream().map(each -> here(each, mayAsk)).toList();
        return Futures.all(here).thenCompose(found -> {
            return mayAsk ? elsewhere(beginnings, found) : CompletableFuture.completedFuture(found);
        });
    }

    private CompletableFuture<Position> here(Subscriptions.Beginning beginning, boolean mayAsk) {
        var cursor = beginning.cursor();
        var start = beginning.start();
        return reader.resolve(cursor, start)
                // The first read checks an explicit offset and its preceding epoch, and detects truncation.
                .thenApply(here -> mayAsk && start.hasOffset() && start.getOffset() >= 0 && isForTheLeader(here)
                        ? new Position.At(new Offset(start.getOffset()))
                        : here);
    }

    /// Asks the leaders for the positions that this broker could not resolve.
    private CompletableFuture<List<Position>> elsewhere(List<Subscriptions.Beginning> beginnings, List<Position> here) {
        var queries = new Queries();
        for (int i = 0; i < here.size(); i++) {
            if (isForTheLeader(here.get(i))) {
                queries.add(i, beginnings.get(i));
            }
        }
        return queries.indexes.isEmpty()
                ? CompletableFuture.completedFuture(here)
                : offsets.list(queries.request.build()).thenApply(listed -> queries.answer(listed, here));
    }

    private static boolean isForTheLeader(Position position) {
        return position instanceof Position.Failed(var problem) && Routes.goesElsewhere(problem);
    }

    private static final class Queries {
        final ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder();
        /// The index in `beginnings` of each query.
        final List<Integer> indexes = new ArrayList<>();

        void add(int index, Subscriptions.Beginning beginning) {
            if (beginning.start().hasTimestamp()) {
                // Look up the log's end before the timestamp, so that records written in between are not skipped.
                add(index, beginning.cursor(), Positions.LATEST);
            }
            add(index, beginning.cursor(), beginning.start());
        }

        private void add(int index, Cursor cursor, StartPosition start) {
            var asked =
                    start.getPositionCase() == StartPosition.PositionCase.POSITION_NOT_SET ? Positions.EARLIEST : start;
            // All cursors of a stream have the same isolation level.
            request.setIsolation(cursor.isolation.message());
            request.addPartitions(Positions.query(cursor.topic, cursor.id.partition(), asked));
            indexes.add(index);
        }

        /// Replaces the local results with the leaders'. A timestamp after the last record resolves to the log's end.
        List<Position> answer(List<ListedOffset> listed, List<Position> here) {
            List<Position> found = new ArrayList<>(here);
            for (int i = 0; i < listed.size(); i++) {
                int index = indexes.get(i);
                var isSecond = i > 0 && indexes.get(i - 1) == index;
                var offset = listed.get(i);
                if (offset.hasProblem()) {
                    found.set(index, new Position.Failed(offset.getProblem()));
                } else if (offset.hasOffset() && !(isSecond && found.get(index) instanceof Position.Failed)) {
                    found.set(index, new Position.At(new Offset(offset.getOffset())));
                }
            }
            return found;
        }
    }
}

package io.weirlog.cli.support;

import io.weirlog.client.StartAt;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.StartPosition;

/// Puts the position of an option into a request.
public final class StartPositions {
    private StartPositions() {}

    public static StartPosition of(StartAt start) {
        var position = StartPosition.newBuilder();
        switch (start) {
            case StartAt.Earliest _ -> position.getEarliestBuilder();
            case StartAt.Latest _ -> position.getLatestBuilder();
            case StartAt.AtOffset(var offset) -> position.setOffset(offset);
            case StartAt.AtTimestamp(var time) -> position.setTimestamp(ProtoTimes.timestamp(time));
        }
        return position.build();
    }
}

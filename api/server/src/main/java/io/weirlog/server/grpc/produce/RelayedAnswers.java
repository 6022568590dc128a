package io.weirlog.server.grpc.produce;

import io.grpc.Status;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.Routes;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;

/// Classifies a leader's answers to forwarded appends, and creates substitutes when the leader does not answer.
final class RelayedAnswers {
    private final TopicLookup topics;
    private final Relay relay;
    private final BrokerId leader;

    /// @param leader the broker that the appends are sent to
    RelayedAnswers(TopicLookup topics, Relay relay, BrokerId leader) {
        this.topics = topics;
        this.relay = relay;
        this.leader = leader;
    }

    static LeaderAnswer of(AppendResult result) {
        LeaderAnswer.Fate fate;
        if (!result.hasFailure() || result.getFailure().getOutcome() != AppendOutcome.APPEND_OUTCOME_NOT_APPENDED) {
            fate = LeaderAnswer.Fate.PERHAPS_IN_LOG;
        } else if (Routes.goesElsewhere(result.getFailure().getProblem())) {
            fate = LeaderAnswer.Fate.NOT_HERE;
        } else {
            fate = LeaderAnswer.Fate.REFUSED;
        }
        return new LeaderAnswer.Relayed(result, fate);
    }

    LeaderAnswer notAppended(TopicPartition id, Problem problem) {
        return withLeader(id, AppendAnswers.notAppended(id.partition(), problem));
    }

    /// Returns the answer for an append that was not sent because the link has ended or did not open.
    LeaderAnswer silent(TopicPartition id, String cause) {
        return notAppended(id, relay.withContact(leader, ServerProblems.leaderSilent(leader, cause)));
    }

    LeaderAnswer unknown(TopicPartition id, Problem problem) {
        return withLeader(id, AppendAnswers.unknown(id.partition(), problem));
    }

    /// Returns the answer for an append that was sent but not answered in time.
    LeaderAnswer overdue(TopicPartition id) {
        var late = Problems.problem(
                Status.Code.DEADLINE_EXCEEDED,
                ErrorReason.ERROR_REASON_TIMED_OUT,
                "broker " + leader + ", to which the append was forwarded, did not answer in time");
        return unknown(id, relay.withContact(leader, late));
    }

    private LeaderAnswer withLeader(TopicPartition id, AppendResult result) {
        return of(topics.leader(id)
                .map(current -> result.toBuilder().setLeader(current).build())
                .orElse(result));
    }
}

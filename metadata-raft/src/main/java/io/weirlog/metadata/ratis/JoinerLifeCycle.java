package io.weirlog.metadata.ratis;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.function.BiFunction;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/// Lets a joining member vote, but not stand for election, until its own log names it as a voter.
///
/// The leader counts a joiner's vote before the joiner has that entry. Ratis 3.3 has no state that suits this time: a
/// `STARTING` member refuses to vote, and a `RUNNING` one closes itself as removed at its election timeout. Either
/// leaves a quorum that grows from one to two without a leader for good.
///
/// | While `STARTING`   | its log does not name it | its log names it        |
/// |--------------------|--------------------------|-------------------------|
/// | a leader counts it | stays                    | runs                    |
/// | a candidate asks   | stays, and answers       | runs, and then answers  |
///
/// Until a leader counts it, it answers only if its log has a single voter, which cannot do without it. Any other
/// voters may be those of a log's outdated beginning, and one of them could win without the committed entries.
final class JoinerLifeCycle extends LifeCycle {
    private final RaftServer.Division division;
    private final Object role;
    private final Method stopElectionTimer;
    private final Method startAsPeer;

    private volatile boolean logIsRead;
    private volatile boolean isCounted;

    private JoinerLifeCycle(RaftServer.Division division) throws ReflectiveOperationException {
        super(division.getId());
        this.division = division;
        this.role = opened(division.getClass().getDeclaredField("role")).get(division);
        this.stopElectionTimer = opened(role.getClass().getDeclaredMethod("shutdownFollowerState"));
        this.startAsPeer = opened(division.getClass().getDeclaredMethod("startAsPeer", RaftPeerRole.class));
    }

    /// Replaces the life cycle of a member that has not started yet.
    static JoinerLifeCycle install(RaftServer.Division division) {
        try {
            var lifeCycle = new JoinerLifeCycle(division);
            opened(division.getClass().getDeclaredField("lifeCycle")).set(division, lifeCycle);
            return lifeCycle;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("a controller cannot join with this version of Ratis or Java", e);
        }
    }

    /// Notes that Ratis has started the member, which is `STARTING` also while it reads its log.
    void started() {
        logIsRead = true;
    }

    /// Ratis asks for `RUNNING` under the member's lock, at each message of a leader that counts this member.
    @Override
    public boolean compareAndTransition(State from, State to) {
        if (from == State.STARTING && to == State.RUNNING && getCurrentState() == State.STARTING) {
            isCounted = true;
            if (!isNamed()) {
                return false;
            }
            // A granted vote has started a timer, and Ratis fails if it finds one when it starts its own.
            call(stopElectionTimer, role);
        }
        return super.compareAndTransition(from, to);
    }

    /// Ratis demands `RUNNING` before it answers a candidate.
    @Override
    public <T extends Throwable> State assertCurrentState(BiFunction<String, State, T> failure, Set<State> expected)
            throws T {
        if (logIsRead
                && getCurrentState() == State.STARTING
                && expected.equals(States.RUNNING)
                && hasVote()
                && isAskedForVote()) {
            runIfNamed();
            return super.assertCurrentState(failure, States.STARTING_OR_RUNNING);
        }
        return super.assertCurrentState(failure, expected);
    }

    private boolean hasVote() {
        var voters = division.getRaftConf();
        var joined = voters.getPreviousPeers().isEmpty() ? voters.getCurrentPeers() : voters.getPreviousPeers();
        return joined.size() == 1 || (isCounted && !joined.isEmpty());
    }

    /// Ratis makes the same check for proposals and reads, which a joiner must still refuse.
    private static boolean isAskedForVote() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("requestVote")));
    }

    /// A voter must be able to stand for election without a leader's message, because its log may be the longest.
    private void runIfNamed() {
        synchronized (division) { // Ratis changes roles under this lock.
            if (getCurrentState() == State.STARTING && isNamed()) {
                call(stopElectionTimer, role);
                call(startAsPeer, division, RaftPeerRole.FOLLOWER);
            }
        }
    }

    /// A voter that is being removed counts too, because it must run to notice its removal.
    private boolean isNamed() {
        return Roles.votes(division)
                || division.getRaftConf().getPreviousPeers().stream()
                        .anyMatch(peer -> peer.getId().equals(division.getId()));
    }

    private static <M extends AccessibleObject> M opened(M member) {
        member.setAccessible(true);
        return member;
    }

    private static void call(Method method, Object target, Object... arguments) {
        try {
            method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Ratis failed in " + method.getName(), e);
        }
    }
}

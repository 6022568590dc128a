package io.weirlog.simulation;

import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// The metadata quorum as a model: one linear log, the real machine behind it. Proposals may get lost before or
/// after they are committed, or be committed twice; nobody but the log knows which.
final class SimMetadata {
    private final SimWorld world;
    private final String cluster;
    private final Random random;
    private final List<MetadataState> history = new ArrayList<>(List.of(MetadataState.EMPTY));
    private final List<List<MetadataEvent>> events = new ArrayList<>(List.of(List.of()));
    /// The command of each position but the first.
    private final List<MetadataCommand> commands = new ArrayList<>();
    private final List<MetadataCommand> underWay = new ArrayList<>();
    private final SimSwitches switches;
    private final BiConsumer<MetadataState, List<MetadataEvent>> committed;
    private Predicate<MetadataCommand> intercepted = _ -> false;
    private LongSupplier interception = () -> 0;
    /// The positions between these two are those of a lost history.
    private int keptPosition = Integer.MAX_VALUE;

    private int rollbackPosition = Integer.MAX_VALUE;
    private boolean lossy;
    private long awayUntilMicros;
    private long requests;
    private long proposals;
    private long trailingProposals;

    /// What a proposer learns.
    sealed interface Outcome {
        /// @param position of the log at which the reply is in force
        record Answered(MetadataReply reply, int position) implements Outcome {}

        /// @param notApplied whether the command certainly was not and will not be applied
        record Failed(boolean notApplied) implements Outcome {}
    }

    SimMetadata(
            SimWorld world,
            String cluster,
            SimSwitches switches,
            BiConsumer<MetadataState, List<MetadataEvent>> committed) {
        this.world = world;
        this.cluster = cluster;
        this.random = world.random("metadata");
        this.switches = switches;
        this.committed = committed;
    }

    /// Begins the log with a snapshot.
    void beginWith(MetadataState state) {
        history.set(0, state);
    }

    MetadataState latest() {
        return history.getLast();
    }

    /// As it was before the last command.
    MetadataState before() {
        return history.get(history.size() - 2);
    }

    MetadataState at(int position) {
        return history.get(position);
    }

    /// What led to a position from the one before.
    List<MetadataEvent> eventsOf(int position) {
        return events.get(position);
    }

    MetadataCommand commandOf(int position) {
        return commands.get(position - 1);
    }

    int length() {
        return history.size();
    }

    /// Continues from an earlier position. The lost states keep their positions, because brokers still follow them.
    ///
    /// @param first the command with which the new history begins
    void rollBack(int position, MetadataCommand first) {
        keptPosition = position;
        rollbackPosition = length();
        apply(at(position), first);
    }

    /// Whether the metadata went back between two positions, so that no events lead from one to the other.
    boolean wentBack(int from, int to) {
        return from < rollbackPosition && to >= rollbackPosition;
    }

    boolean isLost(int position) {
        return position > keptPosition && position < rollbackPosition;
    }

    /// The last state of the lost history.
    Optional<MetadataState> lost() {
        return rollbackPosition < length() ? Optional.of(at(rollbackPosition - 1)) : Optional.empty();
    }

    /// An era's id is the XOR of both halves. They share no bits, so it is unique and never 0, as a random one is.
    RequestId newRequest() {
        return new RequestId(new UUID((42L + cluster.hashCode()) << Integer.SIZE, ++requests));
    }

    void lossy(boolean isLossy) {
        lossy = isLossy;
    }

    boolean isAway() {
        return world.nowMicros() < awayUntilMicros;
    }

    void awayFor(long micros) {
        awayUntilMicros = world.nowMicros() + micros;
    }

    /// Applies at once what belongs to the beginning.
    MetadataReply setUp(MetadataCommand command) {
        return apply(command);
    }

    long proposals() {
        return proposals;
    }

    /// How many of the proposals were generations, uploads or blocks of producer ids. An idle coordinator repeats a
    /// failed request for a block only at its next event.
    long trailingProposals() {
        return trailingProposals;
    }

    private void count(MetadataCommand command) {
        proposals++;
        trailingProposals += command instanceof MetadataCommand.RecordGeneration
                        || command instanceof MetadataCommand.AssignDirectories
                        || command instanceof MetadataCommand.AllocateProducerIds
                        || command instanceof MetadataCommand.ReserveSchemaIds
                        || command instanceof MetadataCommand.AlterArchive
                ? 1
                : 0;
    }

    /// Runs an action at the next proposal that matches, in place of any earlier interception.
    ///
    /// @param action returns the delay of the proposal in microseconds, or 0 to leave it alone
    void intercept(Predicate<MetadataCommand> matches, LongSupplier action) {
        intercepted = matches;
        interception = action;
    }

    void propose(MetadataCommand command, Consumer<Outcome> answer) {
        count(command);
        var lateMicros = 0L;
        if (intercepted.test(command)) {
            world.count("proposal intercepted");
            intercepted = _ -> false;
            lateMicros = interception.getAsLong();
        }
        if (lateMicros == 0) {
            send(command, answer);
        } else if (random.nextBoolean()) {
            answerIn(command, lateMicros, 200, answer);
        } else {
            world.after(random.nextLong(lateMicros), () -> answer.accept(new Outcome.Failed(false)));
            applyIn(command, lateMicros);
        }
    }

    private void send(MetadataCommand command, Consumer<Outcome> answer) {
        var there = 500 + random.nextInt(5_000);
        var back = 200 + random.nextInt(3_000);
        var fate = lossy || isAway() ? random.nextInt(6) : 5;
        var late = random.nextInt(3) == 0 ? random.nextInt(20_000) : 200_000L + random.nextInt(2_000_000);
        if (lossy && fate < 4) {
            world.tookEffect(Fault.LOST_PROPOSALS);
        }
        switch (fate) {
            case 0 -> {
                var isKnown = random.nextBoolean();
                world.after(late, () -> answer.accept(new Outcome.Failed(isKnown)));
            }
            case 1 -> {
                world.count("proposal committed, answer lost");
                applyIn(command, there);
                world.after(late, () -> answer.accept(new Outcome.Failed(false)));
            }
            case 2 -> {
                world.count("proposal committed after it was given up");
                world.after(late, () -> answer.accept(new Outcome.Failed(false)));
                var later = late + random.nextInt(random.nextInt(3) == 0 ? 5_000_000 : 300_000);
                applyIn(command, later);
            }
            case 3 -> {
                world.count("proposal committed twice");
                answerIn(command, there, back, answer);
                applyIn(command, there + random.nextInt(300_000));
            }
            default -> answerIn(command, there, back, answer);
        }
    }

    private void answerIn(MetadataCommand command, long micros, long back, Consumer<Outcome> answer) {
        deliver(command, micros, arrives -> {
            Outcome outcome = arrives && !isAway()
                    ? new Outcome.Answered(apply(command), length() - 1)
                    : new Outcome.Failed(false);
            world.after(back, () -> answer.accept(outcome));
        });
    }

    /// Puts a command into the log some time later, whether or not somebody still waits for that.
    private void applyIn(MetadataCommand command, long micros) {
        deliver(command, micros, arrives -> {
            if (arrives) {
                apply(command);
            }
        });
    }

    /// A command does not arrive if its controllers have been lost meanwhile.
    private void deliver(MetadataCommand command, long micros, Consumer<Boolean> arrival) {
        var sentAt = length() - 1;
        underWay.add(command);
        world.after(micros, () -> {
            underWay.remove(command);
            arrival.accept(!wentBack(sentAt, length() - 1));
        });
    }

    /// Whether all that was proposed is in the log, or lost.
    boolean isSettled() {
        return underWay.isEmpty();
    }

    /// The commands that were proposed and will reach the log later.
    List<MetadataCommand> underWay() {
        return List.copyOf(underWay);
    }

    private MetadataReply apply(MetadataCommand command) {
        return apply(latest(), command);
    }

    private MetadataReply apply(MetadataState before, MetadataCommand command) {
        var applied = MetadataMachine.apply(before, before.index() + 1, switches.applied(command, before));
        var decided = applied.events().stream()
                .map(event -> switches.decided(event, before))
                .toList();
        var asDecided = decided.equals(applied.events());
        var state =
                asDecided ? applied.state() : before.followed(applied.state().index(), decided);
        world.say(() -> cluster + "metadata " + applied.state().index() + ": " + command + " -> " + applied.reply()
                + (decided.isEmpty() ? "" : ", " + decided));
        history.add(state);
        commands.add(command);
        events.add(List.copyOf(decided));
        world.note("metadata", state.index(), decided.size(), 0);
        committed.accept(state, decided);
        return applied.reply();
    }
}

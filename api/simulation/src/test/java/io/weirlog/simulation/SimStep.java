package io.weirlog.simulation;

import io.weirlog.coordinator.transaction.TransactionError;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/// Something that a transactional producer sends until it is done, refused for good, or given up.
///
/// @param <T> what it is told then
abstract class SimStep<T> {
    static final long GIVE_UP_MICROS = 6_000_000;

    /// Whether it is given up sooner than usual.
    final boolean isHasty;

    private final SimWorld world;
    private final Random random;
    private final long giveUpMicros;
    private int attempt;

    /// What has come of one attempt.
    sealed interface Result<T> {
        record Done<T>(T what) implements Result<T> {}

        /// Nobody knows, or it may be better later.
        record Again<T>() implements Result<T> {}

        /// @param why if a coordinator has said so
        record Refused<T>(Optional<TransactionError> why) implements Result<T> {}
    }

    /// @param patienceMicros after which it is given up
    SimStep(SimWorld world, Random random, long patienceMicros) {
        this.world = world;
        this.random = random;
        this.isHasty = patienceMicros < GIVE_UP_MICROS;
        this.giveUpMicros = world.nowMicros() + patienceMicros;
    }

    /// Sends it once. There may never be an answer.
    abstract void deliver(long lateMicros, Consumer<Result<T>> answer);

    /// Whether the network may bring a second copy, much later.
    abstract boolean comesAgain();

    abstract void done(T what);

    abstract void refused(Optional<TransactionError> why);

    void givenUp() {
        refused(Optional.empty());
    }

    final void send() {
        var number = ++attempt;
        deliver(0, result -> answered(number, result));
        if (comesAgain() && random.nextInt(10) == 0) {
            var lateMicros = 300_000 + random.nextInt(8_000_000);
            world.expectLateCopy(lateMicros);
            deliver(lateMicros, _ -> world.count("late copy within a transaction"));
        }
        var patience = Math.clamp(giveUpMicros - world.nowMicros(), 0, 500_000 + random.nextInt(1_500_000));
        world.after(patience, () -> answered(number, new Result.Again<>()));
    }

    private void answered(int number, Result<T> result) {
        if (number != attempt) {
            return;
        }
        attempt++;
        switch (result) {
            case Result.Done<T>(var what) -> done(what);
            case Result.Refused<T>(var why) -> refused(why);
            case Result.Again<T>() -> {
                if (world.nowMicros() >= giveUpMicros) {
                    givenUp();
                } else {
                    world.after(20_000 + random.nextInt(100_000), this::send);
                }
            }
        }
    }
}

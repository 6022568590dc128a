package io.weirlog.cli.conformance;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// One step of a scenario. Its JSON still contains variables; see [Template].
sealed interface Step {
    /// Returns the step's name for failure reports.
    String title();

    /// Sends a command to the driver.
    ///
    /// @param expect what its answer must contain
    /// @param fails what its error must contain; absent: it must succeed
    /// @param within how long to repeat the command until its answer matches
    record Ask(
            String command,
            JsonObject arguments,
            Optional<JsonElement> expect,
            Optional<JsonElement> fails,
            Duration within)
            implements Step {
        @Override
        public String title() {
            return command;
        }
    }

    /// Polls consumers in turn until enough records have arrived.
    ///
    /// @param records the total number of records to receive, or empty for the number in `expect`
    /// @param owned the number of partitions that each consumer must own at the end
    /// @param commits whether a consumer commits its records before it polls again
    record Poll(
            List<String> consumers,
            Optional<Integer> records,
            Map<String, Integer> owned,
            boolean commits,
            Duration within,
            Optional<Values> expect)
            implements Step {
        @Override
        public String title() {
            return "consume_next " + String.join(", ", consumers);
        }
    }

    /// Kills, stops or starts a broker, and waits until the change is complete.
    record Disturb(Disturbance what, int broker) implements Step {
        @Override
        public String title() {
            return what.text + " broker " + broker;
        }
    }

    /// Repeats a command during a disturbance, and a few times afterwards.
    record Meanwhile(Ask repeated, Disturb disturb) implements Step {
        @Override
        public String title() {
            return repeated.title() + " while: " + disturb.title();
        }
    }

    /// Sets the fault that the proxy at `$faulty` injects from now on.
    record SetFault(FaultyBroker.Fault fault) implements Step {
        @Override
        public String title() {
            return "fault " + fault.name().toLowerCase(Locale.ROOT);
        }
    }

    /// Waits until the client has called the broker of another cluster, and checks that it has sent no token there.
    record NoTokenLeaked() implements Step {
        @Override
        public String title() {
            return "no_token_leaked";
        }
    }

    /// The kit writes the records itself, to test the client's consumer in isolation.
    record Write(int partition, JsonElement records) implements Step {
        @Override
        public String title() {
            return "write";
        }
    }

    /// The kit deletes the records before an offset of partition 0.
    record DeleteBefore(long offset) implements Step {
        @Override
        public String title() {
            return "delete_before " + offset;
        }
    }

    /// The kit reads partition 0 itself, to test the client's producer in isolation.
    record Log(JsonElement records) implements Step {
        @Override
        public String title() {
            return "log";
        }
    }

    /// The values of consumed records.
    ///
    /// @param expected an array
    record Values(JsonElement expected, Order order) {}

    enum Order {
        /// The values must arrive in the listed order.
        EXACT,
        /// Each value must arrive as often as it is listed, in any order.
        ANY,
        /// Each value must arrive at least once, and no other value may arrive.
        REPEATS
    }

    enum Disturbance {
        /// Sends SIGKILL. The step ends when other brokers lead the broker's partitions.
        KILL("kill"),
        /// Sends SIGTERM, which drains the broker. The step ends when the process has exited.
        STOP("stop"),
        /// The step ends when the broker serves clients and all its replicas are in sync.
        START("start");

        private final String text;

        Disturbance(String text) {
            this.text = text;
        }
    }
}

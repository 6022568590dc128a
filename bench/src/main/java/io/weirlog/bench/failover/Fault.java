package io.weirlog.bench.failover;

/// The faults of [FaultRun], with the goals for Weirlog's libraries and for Kafka's clients.
enum Fault {
    KILL("a node is killed", "1.5", "2"),
    STOP("a node stops", "0.5", "0.5"),
    RETURN("a node returns", "0.5", "0.5"),
    PAUSE("a node is paused", "4", "35; 5"),
    UNPLUGGED("a node is unplugged", "4", "35; 5"),
    CUT_FROM_CONTROLLER("a node is cut from the active controller", "5", "5"),
    CUT_BETWEEN_OTHERS("the other two are cut from each other", "5", "5"),
    CUT_FROM_ALL("a node is cut from both others", "5", "5"),
    SLOW_NODE("a slow node: until it leads nothing", "10", "10"),
    MEMBER_JOINS("a member joins: until its first record", "0.5", "2; classic 3.5"),
    MEMBER_LEAVES("a member leaves", "0.5", "2; classic 3.5"),
    MEMBER_KILLED("a member is killed", "0.5", "50"),
    RESTART_OF_ALL("all nodes are killed and started", "10", "10"),
    SHORT_PAUSE("a pause of 2 s: moved leaders", "0", "0"),
    FULL_PROCESSORS("the same with full processors", "0", "0"),
    PAUSE_AFTER_RESTART("a node is paused soon after a restart of all", "5", "35; 5"),
    SILENT_CONNECTIONS("open connections between nodes fall silent", "5", "5"),
    LARGE_PACKETS_LOST("a node's large packets are lost", "5", "5"),
    REPEATED_PAUSE("a node is paused for 4 s in each 7", "5", "5"),
    THIRD_PAUSE("the same, from the third pause on", "5", "5"),
    LOSSY_LINK("a fifth of a node's packets are lost", "5", "5"),
    RACK_CABLE("the cable between two racks is cut", "5", "5"),
    RACK_UNPLUGGED("a rack is unplugged", "5", "35; 5"),
    BUSY_PROCESSORS("full processors: demotions", "0", "0"),
    NARROW_LINK("large batches over a narrow link: demotions", "0", "0");

    private final String label;
    private final String goal;
    private final String kafkaGoal;

    Fault(String label, String goal, String kafkaGoal) {
        this.label = label;
        this.goal = goal;
        this.kafkaGoal = kafkaGoal;
    }

    String label() {
        return label;
    }

    String goal() {
        return goal;
    }

    /// Returns whether the goal applies to this kind of client. A change of members moves only its group's partitions,
    /// and some goals are about leaders.
    boolean concerns(String kind) {
        return switch (this) {
            case MEMBER_JOINS, MEMBER_LEAVES, MEMBER_KILLED -> kind.equals("group") || kind.equals("classic");
            case SLOW_NODE, SHORT_PAUSE, FULL_PROCESSORS, BUSY_PROCESSORS, NARROW_LINK -> false;
            default -> !kind.equals(Waits.ERRORS);
        };
    }

    /// Returns the fault whose run measures this one too: a stop ends with a return, a member joins before it
    /// leaves, and a pause is repeated.
    Fault measuredWith() {
        return switch (this) {
            case RETURN -> STOP;
            case MEMBER_JOINS -> MEMBER_LEAVES;
            case THIRD_PAUSE -> REPEATED_PAUSE;
            default -> this;
        };
    }

    int nodes() {
        return this == RACK_CABLE || this == RACK_UNPLUGGED ? 2 * Stage.RACKS : Stage.RACKS;
    }

    String kafkaGoal() {
        return kafkaGoal;
    }
}

package io.leveret.ctl.local;

import java.util.List;
import java.util.stream.Collectors;

/** A node of the local cluster, whose name and ports are derived from its number. Deterministic. */
record LocalNode(int number) {
    /** The highest node number. The ports of a tenth node would collide with those of other nodes. */
    static final int MAX_NUMBER = 9;

    /** Parses a name such as {@code rabbit2} or {@code rabbit2@localhost}. */
    static LocalNode fromName(String name) {
        String number = name.replaceFirst("@.*", "").replaceFirst("^rabbit", "");
        if (!number.matches("[1-9][0-9]{0,8}")) {
            throw new LocalCommandException("there is no node '" + name + "'. Nodes are rabbit1, rabbit2, …");
        }
        return new LocalNode(Integer.parseInt(number));
    }

    String name() {
        return "rabbit" + number;
    }

    String fullName() {
        return name() + "@localhost";
    }

    int amqpPort() {
        return 5671 + number;
    }

    int controlPort() {
        return 15680 + number;
    }

    /** Returns the four ports on which the node serves the others, in the order of {@link #memberEntry}. */
    List<Integer> interNodePorts() {
        return List.of(25671 + number, 5700 + number, 25680 + number, controlPort());
    }

    /** Returns the node's entry for {@code LEVERET_INITIAL_MEMBERS}. */
    String memberEntry() {
        return fullName() + "=127.0.0.1"
                + interNodePorts().stream().map(port -> ":" + port).collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return name();
    }
}

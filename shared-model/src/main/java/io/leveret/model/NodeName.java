package io.leveret.model;

/** The name of a broker node, such as {@code rabbit1@localhost}. */
public record NodeName(String value) implements Comparable<NodeName> {
    /** Validates the name, and throws {@link IllegalArgumentException} if it is empty or longer than 255 bytes. */
    public NodeName {
        Names.check("node name", value, false);
    }

    @Override
    public int compareTo(NodeName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}

package io.leveret.node.control.spi;

/** The client connections of this node. */
@FunctionalInterface
public interface ConnectionCloser {
    /** Closes a connection with reply code 320. Returns false if there is no connection with that name. */
    boolean close(String name, String reason);
}

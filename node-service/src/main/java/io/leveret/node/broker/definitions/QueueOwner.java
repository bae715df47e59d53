package io.leveret.node.broker.definitions;

import io.leveret.model.NodeName;

/** The connection that owns an exclusive queue. {@code boot} distinguishes successive processes of the same node. */
public record QueueOwner(NodeName node, long boot, long connection) {
    /** Parses an owner of the form {@code <node name>/<boot>/<number>}. */
    public static QueueOwner parse(String text) {
        int lastSlash = text.lastIndexOf('/');
        int firstSlash = text.lastIndexOf('/', lastSlash - 1);
        if (firstSlash < 0) {
            throw new IllegalArgumentException("not the id of a connection: " + text);
        }
        return new QueueOwner(
                new NodeName(text.substring(0, firstSlash)),
                Long.parseLong(text.substring(firstSlash + 1, lastSlash)),
                Long.parseLong(text.substring(lastSlash + 1)));
    }

    @Override
    public String toString() {
        return node + "/" + boot + "/" + connection;
    }
}

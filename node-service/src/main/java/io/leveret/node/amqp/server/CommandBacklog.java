package io.leveret.node.amqp.server;

import io.leveret.node.clients.ReadingGate;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one channel that wait until an earlier one has completed.
 *
 * <p>Bound: the connection stops reading at {@link #COMMANDS_MAX} or {@link #BYTES_MAX}. The commands of its last read
 * may exceed that.
 */
final class CommandBacklog {
    static final int COMMANDS_MAX = 1024;
    static final int BYTES_MAX = 4 << 20;

    private final ReadingGate reading;
    private final ArrayDeque<Object> commands = new ArrayDeque<>();
    private int bytes;
    private boolean isLong;

    CommandBacklog(ReadingGate reading) {
        this.reading = reading;
    }

    boolean isEmpty() {
        return commands.isEmpty();
    }

    void add(Object command, int commandBytes) {
        commands.add(command);
        bytes += commandBytes;
        if (!isLong && (commands.size() >= COMMANDS_MAX || bytes >= BYTES_MAX)) {
            isLong = true;
            reading.backlog(true);
        }
    }

    /** Removes and returns the next command. When there is none, returns null and lets the connection read again. */
    @Nullable
    Object poll() {
        Object command = commands.poll();
        if (command == null) {
            clear();
        }
        return command;
    }

    void clear() {
        commands.clear();
        bytes = 0;
        if (isLong) {
            isLong = false;
            reading.backlog(false);
        }
    }
}

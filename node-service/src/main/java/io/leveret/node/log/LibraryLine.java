package io.leveret.node.log;

import ch.qos.logback.classic.Level;
import org.jspecify.annotations.Nullable;

/**
 * A warning or error that a library is about to log.
 *
 * @param format the message before its arguments are inserted. Many libraries pass the complete message.
 */
record LibraryLine(
        String logger,
        Level level,
        String format,
        String message,
        @Nullable Throwable thrown) {}

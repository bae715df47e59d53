package io.leveret.node.log;

import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.RollingPolicyBase;
import ch.qos.logback.core.rolling.RolloverFailure;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/** Log file appender that rotates to files with the suffixes {@code .1} to {@code .5}. Thread-safe. */
final class RotatedFile extends RollingFileAppender<ILoggingEvent> {
    static final String NAME = "file";

    private static final long MAX_BYTES = 100L << 20;
    private static final int MAX_BACKUP_FILES = 5;

    private RotatedFile() {}

    /** @throws IllegalArgumentException when the file cannot be written */
    static RotatedFile open(Path path, PatternLayoutEncoder encoder) {
        RotatedFile file = new RotatedFile();
        file.setName(NAME);
        file.setContext(encoder.getContext());
        file.setEncoder(encoder);
        file.setFile(path.toString());
        file.setRollingPolicy(new NumberedRollingPolicy(path.toString()));
        SizeBasedTriggeringPolicy<ILoggingEvent> sizeTrigger = new SizeBasedTriggeringPolicy<>();
        sizeTrigger.setContext(encoder.getContext());
        sizeTrigger.setMaxFileSize(new FileSize(MAX_BYTES));
        sizeTrigger.start();
        file.setTriggeringPolicy(sizeTrigger);
        file.start();
        if (!file.isStarted()) {
            throw new IllegalArgumentException("LEVERET_LOG_FILE: cannot write " + path
                    + ". Make its directory writable for the user that runs the node");
        }
        return file;
    }

    /** Replaces Logback's policies, which treat the path as a pattern and so misinterpret a percent sign. */
    private static final class NumberedRollingPolicy extends RollingPolicyBase {
        private final String path;

        NumberedRollingPolicy(String path) {
            this.path = path;
        }

        @Override
        public String getActiveFileName() {
            return path;
        }

        @Override
        public void rollover() {
            for (int number = MAX_BACKUP_FILES; number > 0; number--) {
                File source = new File(number == 1 ? path : path + "." + (number - 1));
                if (source.exists() && !source.renameTo(new File(path + "." + number))) {
                    throw new RolloverFailure(source + " cannot be renamed");
                }
            }
        }
    }

    /** Rotates the file. If it is missing or empty, a tool such as logrotate has moved it, so it is only reopened. */
    void rotate() throws IOException {
        File file = new File(getFile());
        if (file.length() == 0) {
            openFile(getFile());
        } else if (file.getParentFile().canWrite()) {
            rollover();
        } else {
            throw new IOException("no permission to rename files in " + file.getParent());
        }
    }
}

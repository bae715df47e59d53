package io.leveret.admin;

import io.leveret.model.server.NativeHeap;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Trims the native heap periodically. {@code -XX:TrimNativeHeapInterval} would keep older builds from starting. */
@Component
@Lazy(false)
class NativeHeapTrimmer {
    private static final long INTERVAL_MILLIS = 30_000;

    @Scheduled(initialDelay = INTERVAL_MILLIS, fixedDelay = INTERVAL_MILLIS)
    void trim() {
        NativeHeap.trim();
    }
}

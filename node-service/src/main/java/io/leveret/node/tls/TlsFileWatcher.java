package io.leveret.node.tls;

import io.leveret.model.Causes;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.Worker;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * Loads the TLS files, and reloads them when they change. Certificate, key and CA bundle are swapped atomically. It
 * compares file contents, so it also detects replaced symbolic links and changes on network mounts. Has its own thread.
 */
public final class TlsFileWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TlsFileWatcher.class);

    /** Files are only reloaded once unchanged for this long, because certificate and key are replaced one by one. */
    private static final long POLL_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final TlsFiles files;
    private final TlsMaterial material;
    private final Worker worker;
    private List<String> previousDigests;
    private List<String> attemptedDigests;

    /** @throws RuntimeException when the files cannot be used */
    public TlsFileWatcher(TlsFiles files, FaultHandler faultHandler) {
        this.files = files;
        previousDigests = files.digests();
        attemptedDigests = previousDigests;
        material = new TlsMaterial(LoadedTlsFiles.load(files));
        worker = Worker.start("tls-files", this::poll, faultHandler);
    }

    /** @throws IllegalStateException when the files cannot be used */
    public static void validate(TlsFiles files) {
        LoadedTlsFiles.load(files);
    }

    private long poll() {
        List<String> digests = files.digests();
        if (digests.equals(previousDigests) && !digests.equals(attemptedDigests)) {
            attemptedDigests = digests;
            Throwable failure = FaultIsolation.runCatching(this::reload);
            if (failure != null) {
                LOG.warn(
                        "the TLS files have changed but cannot be used, so the previous ones stay in use: {}",
                        Causes.describe(NestedExceptionUtils.getMostSpecificCause(failure)));
            }
        }
        previousDigests = digests;
        return POLL_INTERVAL_NANOS;
    }

    private void reload() {
        LoadedTlsFiles loaded = LoadedTlsFiles.load(files);
        material.replace(loaded);
        LOG.info("the TLS certificates were reloaded; new connections use them: {}", loaded);
    }

    public TlsMaterial material() {
        return material;
    }

    @Override
    public void close() {
        worker.close();
    }
}

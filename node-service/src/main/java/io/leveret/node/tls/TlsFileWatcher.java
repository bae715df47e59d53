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
 * Loads the TLS files, and again when they have changed. Certificate, key and CA bundle take effect together or not at
 * all. It compares their contents, so it also notices replaced symbolic links and files on a network mount. Has its own thread.
 */
public final class TlsFileWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TlsFileWatcher.class);

    /** The files are replaced one by one, so they are loaded only when none has changed for this long. */
    private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();

    private final TlsFiles files;
    private final TlsMaterial material;
    private final Worker worker;
    private List<String> seen;
    private List<String> tried;

    /** @throws RuntimeException when the files cannot be used */
    public TlsFileWatcher(TlsFiles files, FaultHandler faults) {
        this.files = files;
        seen = files.digests();
        tried = seen;
        material = new TlsMaterial(LoadedTlsFiles.of(files));
        worker = Worker.start("tls-files", this::look, faults);
    }

    /** @throws IllegalStateException when the files cannot be used */
    public static void check(TlsFiles files) {
        LoadedTlsFiles.of(files);
    }

    private long look() {
        List<String> now = files.digests();
        if (now.equals(seen) && !now.equals(tried)) {
            tried = now;
            Throwable fault = FaultIsolation.faultOf(this::reload);
            if (fault != null) {
                LOG.warn(
                        "the TLS files have changed but cannot be used, so the previous ones stay in use: {}",
                        Causes.describe(NestedExceptionUtils.getMostSpecificCause(fault)));
            }
        }
        seen = now;
        return LOOK_NANOS;
    }

    private void reload() {
        LoadedTlsFiles loaded = LoadedTlsFiles.of(files);
        material.replace(loaded);
        LOG.info("the TLS certificates were reloaded; new connections use them: {}", loaded);
    }

    /** Always has what was loaded last. */
    public TlsMaterial material() {
        return material;
    }

    @Override
    public void close() {
        worker.close();
    }
}

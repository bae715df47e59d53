package io.leveret.system.harness;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Sets the default timeout of these tests, which run real processes on a machine that may be slow.
 */
public final class Patience implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultTimeout(Duration.ofSeconds(60));
        // Otherwise a thread of one test could fail the other test that runs at the time.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
    }
}

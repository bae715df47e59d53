package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Requirement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * The home of the user nobody on a machine that has only a JRE, and BusyBox without {@code setsid}. BusyBox is
 * also {@code /bin/sh} there, in a mount namespace of each command.
 */
final class BareMachine implements AutoCloseable {
    private static final String BUSYBOX = "/bin/busybox";
    /** Fewer than a vendor's JRE has, and none of the JDK's tools. */
    private static final String JRE_MODULES =
            "java.se,jdk.management,jdk.unsupported,jdk.net,jdk.crypto.ec,jdk.httpserver";

    private static final String AS_NOBODY = """
            mount --bind /bin/busybox /bin/sh
            exec setpriv --reuid nobody --regid nogroup --clear-groups env -i HOME="$PWD" PATH="$0" /bin/sh -ec "$1"
            """;

    private final Path top = Files.createTempDirectory("leveret");
    private final Path home = Files.createDirectory(top.resolve("my home"));
    private final Path commands = Files.createDirectory(top.resolve("commands"));

    BareMachine() throws Exception {
        Requirement.met(
                "this test needs root and BusyBox",
                "/bin/sh",
                "-c",
                "[ $(id -u) = 0 ] && type busybox unshare setpriv");
        Files.setPosixFilePermissions(top, PosixFilePermissions.fromString("rwxr-xr-x"));
        asRoot(BUSYBOX + " --install -s ../commands; rm ../commands/setsid; ln -sf " + BUSYBOX
                + " ../commands; chown nobody .");
        asRoot("'" + System.getProperty("java.home") + "/bin/jlink' --output ../jre --add-modules " + JRE_MODULES);
        // A vendor's JRE has this archive, without which each command starts slowly.
        asRoot("../jre/bin/java -Xshare:dump");
        Files.createSymbolicLink(commands.resolve("java"), top.resolve("jre/bin/java"));
    }

    Path home() {
        return home;
    }

    /** Runs a script in the home directory, and returns its output. It must succeed. */
    String shell(String script) throws Exception {
        return run(script, "unshare", "--mount", "/bin/bash", "-ec", AS_NOBODY, commands.toString(), script);
    }

    /** The same with all programs of this machine. */
    String asRoot(String script) throws Exception {
        return run(script, "/bin/bash", "-ec", script);
    }

    private String run(String script, String... command) throws Exception {
        Path output = top.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("timeout", "--foreground", "900");
        builder.command().addAll(List.of(command));
        builder.directory(home.toFile()).redirectErrorStream(true).redirectOutput(output.toFile());
        int status = builder.start().waitFor();
        String text = Files.readString(output);
        assertThat(status).as("%s%n%s", script, text).isZero();
        return text;
    }

    @Override
    public void close() throws Exception {
        new ProcessBuilder("rm", "-rf", top.toString()).start().waitFor();
    }
}

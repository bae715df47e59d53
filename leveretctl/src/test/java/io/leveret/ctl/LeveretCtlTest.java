package io.leveret.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the errors that all commands have in common. */
class LeveretCtlTest extends CtlTest {
    @Test
    void jsonThatTheShellHasSplitAtTypographicQuotesGetsAHint() {
        assertThat(run("set_policy", "p", ".*", "‘{“ha-mode”:", "“all”}’").err())
                .startsWith("Error (argument validation): too many arguments.\n"
                        + "The command line has typographic quotes: replace them with \" and '\n");
        assertThat(run("set_policy", "p", ".*", "{", "}").err()).doesNotContain("typographic");
    }

    @Test
    void errorsInTheCommandLineShowTheUsage() {
        String usage = "\nUsage\n\nrabbitmqctl [--node <node>] [--longnames] [--quiet] set_policy"
                + " [--vhost <vhost>] [--priority <priority>] [--apply-to <apply-to>] [--dry-run] <name> <pattern> <definition>\n";
        assertThat(run("-n", "rabbit1@localhost", "set_policy", "bad", "^x"))
                .isEqualTo(new Run(
                        64,
                        "",
                        "Error (argument validation): not enough arguments.\nArguments given:\n"
                                + "\t-n rabbit1@localhost set_policy bad ^x\n" + usage));
        assertThat(run("set_policy", "--priority", "1.5", "bad", "^x", "{}").err())
                .startsWith("Error (argument validation): Invalid options for this command:\n--priority : 1.5\n");
        assertThat(run("set_policy", "--bogus-flag", "bad", "^x", "{}").err())
                .startsWith("Error (argument validation): Invalid options for this command:\n--bogus-flag : \n");
        assertThat(run("set_policy", "a", "b", "{}", "5").err())
                .startsWith("Error (argument validation): too many arguments.\n");
        Run near = run("list_queue");
        assertThat(near.status()).isEqualTo(64);
        assertThat(near.err()).isEqualTo("\nCommand 'list_queue' not found. \nDid you mean 'list_queues'? \n");
        assertThat(run("list_queues", "name", "bogus").err())
                .startsWith("Error (argument validation): Info key(s) bogus are not supported\n");
        assertThat(run("list_queues", "-t", "0").status()).isEqualTo(75);
    }

    @Test
    void aStoppedBrokerAndAnUnreachableNodeHaveDifferentErrors() {
        answers.put(
                "GET /queues/%2F", "503 {\"error\":\"unavailable\",\"reason\":\"the broker on this node is stopped\"}");
        Run stopped = run("list_queues");
        assertThat(stopped.status()).isEqualTo(64);
        assertThat(stopped.err())
                .startsWith(
                        "Error: this command requires the 'rabbit' app to be running on the target node. Start it with"
                                + " 'rabbitmqctl start_app'.\nArguments given:\n\tlist_queues\n");
        Run wrongSecret = run("another secret of letters", new String[] {"list_users"});
        assertThat(wrongSecret.status()).isEqualTo(69);
        assertThat(wrongSecret.err()).contains("unable to perform an operation on node 'rabbit1@localhost'");
        assertThat(run("\uFEFF" + SECRET, new String[] {"list_users"}).err()).contains("a byte order mark is part of");
        server.stop(0);
        Run gone = run("-n", "rabbit9@localhost", "list_users");
        assertThat(gone.status()).isEqualTo(69);
        assertThat(gone.out()).isEmpty();
        assertThat(gone.err())
                .startsWith(
                        "Error: unable to perform an operation on node 'rabbit9@localhost'. Please see diagnostics");
        assertThat(run("ping").status()).isEqualTo(69);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "node2                 | LEVERET_CONTROL: invalid address \"node2\" (expected host:port)",
                "[fd00::1]             | LEVERET_CONTROL: invalid address \"[fd00::1]\" (expected host:port)",
                "http://node2:15681    | LEVERET_CONTROL: invalid address \"http://node2:15681\" (expected host:port)",
                "node2:70000           | LEVERET_CONTROL: invalid port \"70000\" (expected 1 to 65535)",
            })
    void aWrongControlAddressIsOneLine(String address, String message) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Map<String, String> environment = Map.of("LEVERET_SECRET", SECRET, "LEVERET_CONTROL", address);
        PrintStream stream = new PrintStream(err, true, UTF_8);
        assertThat(new LeveretCtl(environment, stream, stream).run(new String[] {"list_queues"}))
                .isEqualTo(64);
        assertThat(err.toString(UTF_8)).isEqualToNormalizingNewlines("Error: " + message + "\n");
    }
}

package io.leveret.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.NamesToEscape;
import io.leveret.ctl.client.NodeAddress;
import io.leveret.model.api.ProcessOperations;
import io.leveret.model.control.ControlSignature;
import java.net.InetAddress;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A command for one node of a host must not run on another that has the default port. */
class LocateOnHostTest extends CtlTest {
    private static final String HOST = InetAddress.getLoopbackAddress().getHostName();
    private static final String DISCOVER = "GET /node/process/cluster";
    private static final String MEMBERS = "GET /node/process/members";
    private static final String FORCE_RESET = "POST /node/process/force_reset";

    @BeforeEach
    void refuseDiscovery() {
        answers.put(DISCOVER, "400 {\"reason\":\"first belongs to no cluster\"}");
        answers.put(FORCE_RESET, "204");
    }

    private ControlClient clientFor(String name) {
        NodeAddress address =
                new NodeAddress(name + "@" + HOST, HOST, server.getAddress().getPort());
        return new ControlClient(address, () -> SECRET, false, 10_000, new NamesToEscape()).locateOnHost(true);
    }

    @Test
    void aNodeWithoutAClusterIsStillIdentified() {
        answers.put(MEMBERS, "200 {\"self\":{\"name\":\"first@" + HOST + "\"},\"others\":[]}");

        assertThatThrownBy(() -> clientFor("second").send(ProcessOperations.FORCE_RESET.at()))
                .hasMessageContaining("is first@" + HOST + ", not second@" + HOST);
        assertThat(requests).doesNotContain(FORCE_RESET);

        clientFor("first").send(ProcessOperations.FORCE_RESET.at());
        assertThat(requests).contains(FORCE_RESET);
    }

    @Test
    void aNodeThatDoesNotReportItsNameGetsNoCommand() {
        answers.put(MEMBERS, "500 {}");

        assertThatThrownBy(() -> clientFor("second").withoutTimeout().send(ProcessOperations.FORCE_RESET.at()))
                .hasMessageContaining("does not report its name");
        assertThat(requests).doesNotContain(FORCE_RESET);
    }

    @Test
    void aLookupThatHasFailedIsRepeated() {
        answers.put(DISCOVER, "401 {\"error\":\"" + ControlSignature.REFUSED + "\",\"reason\":\"not yet\"}");
        ControlClient client = clientFor("second");
        assertThat(client.isRunning()).isFalse();

        answers.put(DISCOVER, "200 {\"node\":\"first@" + HOST + "\",\"members\":[]}");
        assertThatThrownBy(() -> client.send(ProcessOperations.FORCE_RESET.at()))
                .hasMessageContaining("is first@" + HOST);
        assertThat(requests).doesNotContain(FORCE_RESET);
    }
}

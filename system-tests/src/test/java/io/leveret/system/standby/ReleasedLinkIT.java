package io.leveret.system.standby;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Release;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A link that release 1.0.0 has set up goes on, with either side upgraded first. */
@Tag("standby")
@Tag("upgrade")
class ReleasedLinkIT {
    private static final int QUEUES = 2;

    @Test
    void goesOnBetweenTwoReleasesInBothDirections() throws Exception {
        Path former = Release.of("1.0.0").build();
        try (Cluster one = Cluster.startFrom(former, "released-first", 1);
                Cluster other = Cluster.startFrom(former, "released-second", 1)) {
            Site first = new Site(one, 1, "/");
            Site second = new Site(other, 1, "/");
            List<Integer> ports =
                    Stream.of(one, other).map(each -> each.amqpPort(1)).toList();
            try (SiteLoad atFirst = new SiteLoad(ports.subList(0, 1), "/", QUEUES);
                    SiteLoad atSecond = new SiteLoad(ports.subList(1, 2), "/", QUEUES)) {
                atFirst.fill(100);
                second.ctl("standby", "follow", Site.uris(first.ports()));
                expectCopy(second, first, 100);

                upgrade(second);
                atFirst.fill(110);
                expectCopy(second, first, 110);

                assertThat(second.ctl("standby", "switchover", Site.uris(second.ports())))
                        .contains("with all messages");
                atSecond.fill(10);
                expectCopy(first, second, 120);
                assertThat(first.link().path("messages_moved").asInt()).isEqualTo(10);

                upgrade(first);
                atSecond.fill(20);
                expectCopy(first, second, 130);
                try (Connection connection = other.connect(1)) {
                    connection.createChannel().queueDelete(SiteLoad.queue(1));
                }
                first.catchUp();
                assertThat(first.ctl("standby", "switchover")).contains("with all messages");
                second.catchUp();
                assertThat(second.assertSameAs(first, 1)).isEqualTo(65);
                assertThat(first.setAside() + second.setAside()).isZero();
            }
        }
    }

    private static void expectCopy(Site passive, Site active, int messages) throws Exception {
        passive.catchUp();
        assertThat(passive.assertSameAs(active, QUEUES)).isEqualTo(messages);
    }

    private static void upgrade(Site site) throws Exception {
        site.cluster().stop(1);
        site.cluster().useProgramsOf(Cluster.HOME);
        site.cluster().restart(1);
        site.awaitFlag("replication_history");
    }
}

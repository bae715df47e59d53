package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Installs, upgrades and removes the Debian package and the RPM in a container with Debian, and runs the archive there. */
@Tag("containers")
class DebianIT {
    private static final String MACHINE = "machine";
    private static final String PACKAGE = Cluster.HOME.resolve("deploy/debian/target/leveret.deb") + ":/leveret.deb:ro";
    private static final String RPM = Cluster.HOME.resolve("deploy/rpm/target/leveret.rpm") + ":/leveret.rpm:ro";

    /** The container has its own namespace of control groups, and systemd must write to it. */
    private static final String BOOT = """
            mount -o remount,bind,rw /sys/fs/cgroup/systemd || mount -o remount,bind,rw /sys/fs/cgroup
            container=docker exec /lib/systemd/systemd --unit=basic.target""";

    @AutoClose
    private static DockerEngine engine;

    @BeforeAll
    static void start() throws Exception {
        engine = DockerEngine.withMaven();
        engine.docker("network", "create", "office");
    }

    @AfterEach
    void removeTheMachine() throws Exception {
        engine.keep(shell("cat /node.log || journalctl --no-pager"));
        engine.docker("rm", "--force", MACHINE);
    }

    @Test
    void systemdRunsThePackageFromInstallationToRemoval() throws Exception {
        boot(BOOT);
        engine.await("systemd runs").untilAsserted(() -> shell("systemctl is-active basic.target"));

        // Nothing here waits for the node: the installation ends when systemd has its notice.
        shell("dpkg --install /leveret.deb");
        assertThat(shell("systemctl is-active leveret")).isEqualTo("active");
        shell("rabbitmqctl add_vhost kept");
        engine.tell("installed");
        assertThat(shell("systemctl is-enabled leveret leveret-admin")).isEqualTo("enabled\nenabled");
        assertThat(shell("rabbitmq-plugins list")).contains("rabbitmq_management");
        engine.await("the admin answers")
                .untilAsserted(() -> assertThat(shell("curl -fsS -u guest:guest localhost:15672/api/vhosts"))
                        .contains("kept"));

        upgrade();

        shell("dpkg --remove leveret");
        assertThat(shell("pgrep -u leveret || command -v rabbitmqctl || echo gone"))
                .isEqualTo("gone");
        shell("dpkg --purge leveret; test ! -e /etc/leveret/rabbitmq.conf; dpkg --install /leveret.deb");
        assertThat(shell("rabbitmqctl list_vhosts")).contains("kept");
    }

    /** The node starts again, with its data, its secret and the operator's settings. */
    private void upgrade() throws Exception {
        String secret = shell("cat /etc/leveret/secret");
        shell("""
                echo 'listeners.tcp.default = 5699' >>/etc/leveret/rabbitmq.conf
                dpkg-deb --raw-extract /leveret.deb /next
                sed -i 's/^Version: .*/&+next/' /next/DEBIAN/control
                dpkg-deb -Znone --build /next /next.deb
                dpkg --install /next.deb""");
        engine.tell("upgraded");
        assertThat(shell("rabbitmq-diagnostics listeners")).contains("5699");
        assertThat(shell("rabbitmqctl list_vhosts")).contains("kept");
        assertThat(shell("cat /etc/leveret/secret")).isEqualTo(secret);
    }

    /** Debian's rpm knows nothing of the packages that are there, so it cannot check the dependencies. */
    @Test
    void systemdRunsTheRpmFromInstallationToRemoval() throws Exception {
        boot(BOOT);
        engine.await("systemd runs").untilAsserted(() -> shell("systemctl is-active basic.target"));

        shell("rpm --install --nodeps /leveret.rpm; systemctl enable --now leveret; rabbitmqctl add_vhost kept");
        assertThat(shell("stat -c '%G %a' /etc/leveret /etc/leveret/secret")).isEqualTo("leveret 750\nleveret 640");

        shell("echo 'listeners.tcp.default = 5699' >>/etc/leveret/rabbitmq.conf");
        shell("rpm --upgrade --force --nodeps /leveret.rpm");
        assertThat(shell("systemctl is-active leveret leveret-admin || true")).isEqualTo("active\ninactive");
        assertThat(shell("rabbitmq-diagnostics listeners; rabbitmqctl list_vhosts"))
                .contains("5699", "kept");

        shell(
                "rpm --erase leveret; test -s /etc/leveret/secret -a -d /var/lib/leveret/node -a ! -e /usr/share/leveret");
        assertThat(shell("pgrep -u leveret || command -v rabbitmqctl || echo gone"))
                .isEqualTo("gone");
    }

    /** The steps of docs/install/archive.md, for one machine. */
    @Test
    void systemdRunsTheArchive() throws Exception {
        boot(BOOT);
        engine.await("systemd runs").untilAsserted(() -> shell("systemctl is-active basic.target"));
        engine.run(
                Map.of(),
                "sh",
                "-c",
                "docker cp \"$0\"/deploy/archive/target/leveret-*.tar.gz " + MACHINE + ":/leveret.tar.gz",
                Cluster.HOME.toString());

        shell("""
                tar -xzf /leveret.tar.gz -C /opt && ln -s /opt/leveret-* /opt/leveret && cd /opt/leveret
                useradd --system --user-group --create-home --home-dir /var/lib/leveret leveret
                install -m 640 -g leveret etc/leveret.env.example etc/leveret.env
                sed -i -e 's/,rabbit@mq2.*//; s/mq1/machine/g' -e '/SECRET=\\|PASS=/s/$/three-hares-one-field/' etc/leveret.env
                cp -r systemd/* /etc/systemd/system
                systemctl enable --now leveret leveret-admin""");

        assertThat(shell("/opt/leveret/bin/rabbitmqctl status")).contains("rabbit@" + MACHINE);
        engine.await("the admin answers")
                .untilAsserted(() -> shell("curl -fsS -u admin:three-hares-one-field localhost:15672/api/nodes"));
        assertThat(shell("ps -o user= -C java")).isEqualTo("leveret\nleveret");
        assertThat(shell("runuser -u nobody /opt/leveret/bin/rabbitmqctl status 2>&1 || true"))
                .contains("cannot read /opt/leveret-");
        assertThat(shell("systemctl stop leveret leveret-admin; systemctl is-failed leveret leveret-admin || true"))
                .isEqualTo("inactive\ninactive");
    }

    @Test
    void theCommandOfTheUnitRunsWithoutSystemd() throws Exception {
        boot("sleep infinity");
        shell("""
                dpkg --install /leveret.deb
                $(sed -n 's/^ExecStart=//p' /lib/systemd/system/leveret.service) >/node.log 2>&1 &
                rabbitmqctl wait --pid $!""");

        assertThat(shell("rabbitmqctl status")).contains("rabbit@" + MACHINE);
        assertThat(shell("JAVA_TOOL_OPTIONS=-verbose:class rabbitmqctl ping | grep 'LeveretCtl source'"))
                .contains("shared objects file");
        assertThat(shell("runuser -u nobody -- rabbitmqctl --auto-complete cluster_s"))
                .isEqualTo("cluster_status");
        shell(
                "test -s /usr/share/bash-completion/completions/rabbitmqctl -a -s /usr/share/zsh/vendor-completions/_leveretctl");
        assertThat(shell("ps -o user= -C java")).isEqualTo("leveret");
        assertThat(shell("runuser -u nobody rabbitmqctl status 2>&1 || true")).contains("Run the command with sudo");
    }

    private static void boot(String script) throws Exception {
        engine.docker(
                "run",
                "--detach",
                "--name=" + MACHINE,
                "--hostname=" + MACHINE,
                "--network=office",
                "--cap-add=SYS_ADMIN",
                "--cgroupns=private",
                "--tmpfs=/run",
                "--volume=" + PACKAGE,
                "--volume=" + RPM,
                "debian-with-systemd",
                "sh",
                "-ec",
                script);
    }

    private static String shell(String script) throws Exception {
        return engine.docker("exec", MACHINE, "sh", "-ec", script).strip();
    }
}

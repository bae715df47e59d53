package io.leveret.system.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Connection;
import io.leveret.system.auth.AccessComparison.Stricter;
import io.leveret.system.harness.Certificates;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leveret and RabbitMQ 3.13.7 ask the same OpenLDAP server. A start of both is slow, so each test has much in its files. */
@Tag("auth")
@Tag("rabbitmq")
class LdapIT {
    private static final String PLUGIN = "rabbitmq_auth_backend_ldap";
    private static final List<Probe> LOGIN = List.of(Probe.login());
    private static final String UNAVAILABLE = "the authentication backend 'ldap' is unavailable";

    private static final String BY_GROUP = """
            {group_lookup_base, "GROUPS"},
            {vhost_access_query, {'or', [{equals, "${vhost}", "/"}, {exists, "ou=${vhost},ou=vhosts,dc=example,dc=test"}]}},
            {resource_access_query, {for, [
              {permission, configure, {'or', [{match, {string, "${name}"}, {string, "^${username}-"}},
                                              {in_group, "cn=admins,GROUPS"}]}},
              {permission, write, {for, [{resource, queue, {constant, true}},
                                         {resource, exchange, {in_group, "cn=writers,GROUPS"}}]}},
              {permission, read, {in_group_nested, "cn=readers,GROUPS"}}]}},
            {topic_access_query, {for, [
              {permission, write, {match, "${routing_key}", "^${username}[.]"}},
              {permission, read, {'not', {equals, "${routing_key}", "#"}}}]}},
            {tag_queries, [{administrator, {'or', [{in_group, "cn=admins,GROUPS"},
                                                   {equals, "${username}@${vhost}", "bob@shop"}]}},
                           {monitoring, {in_group, "cn=monitors,GROUPS", "uniqueMember"}},
                           {policymaker, {in_group, "cn=gone,GROUPS"}},
                           {management, {'not', {equals, "${username}", "eve"}}}]}""";

    private static final List<Probe> PROBES = List.of(
            Probe.login(),
            Probe.vhost("shop"),
            Probe.vhost("other"),
            Probe.declareQueue("/", "ann-own"),
            Probe.declareQueue("/", "eve-own"),
            Probe.declareExchange("/", "a.n-own"),
            Probe.bind("/", "orders", "amq.topic", "a.b"),
            Probe.bind("/", "orders", "amq.topic", "#"),
            Probe.publish("/", "", "orders"),
            Probe.publish("/", "amq.topic", "ann.x"),
            Probe.publish("/", "amq.topic", "bob.x"),
            Probe.consume("/", "orders"),
            Probe.tag("administrator"),
            Probe.tag("monitoring"),
            Probe.tag("policymaker"),
            Probe.tag("management"),
            Probe.get("/api/users"),
            Probe.get("/api/queues/shop"),
            Probe.get("/api/queues/other"));

    /** Pairs of a queue's name and the query that decides on it. */
    private static final List<String> CORNERS = List.of(
            "nested {in_group_nested, \"cn=readers,GROUPS\"}",
            "nested-case {in_group_nested, \"cn=Readers,GROUPS\"}",
            "nested-one-level {in_group_nested, \"cn=readers,GROUPS\", \"member\", onelevel}",
            "group-case {in_group, \"CN=Team,GROUPS\"}",
            "writers {in_group, \"cn=writers,GROUPS\"}",
            "orders {match, \"${name}\", {attribute, \"${user_dn}\", \"businessCategory\"}}",
            "mail {equals, {attribute, \"${user_dn}\", \"mail\"}, \"${username}\"}",
            "mail-case {equals, {attribute, \"${user_dn}\", \"MAIL\"}, \"${username}\"}",
            "not-absent {'not', {equals, {attribute, \"${user_dn}\", \"title\"}, \"temp\"}}",
            "not-error {'not', {in_group, \"cn=gone,GROUPS\"}}",
            "not-and-error {'not', {'and', [{in_group, \"cn=gone,GROUPS\"}, {constant, true}]}}",
            "or-error {'or', [{in_group, \"cn=gone,GROUPS\"}, {constant, true}]}",
            "or-not-error {'or', [{'not', {exists, \"cn=gone,GROUPS\"}}, {constant, true}]}");

    @TempDir
    private Path directory;

    private static BrokerFiles files(String conf, String terms) {
        return new BrokerFiles(conf)
                .withPlugins(PLUGIN)
                .withAdvanced("[{" + PLUGIN + ", [" + terms.replace("GROUPS", Slapd.GROUPS) + "]}].");
    }

    private static List<String> compare(AccessComparison both, String uid, Stricter... differences) throws Exception {
        return both.compare(uid, Slapd.password(uid), PROBES, differences);
    }

    private static List<String> allowed(Cluster leveret, String uid, List<Probe> probes) throws Exception {
        return AccessComparison.allowed(leveret, uid, Slapd.password(uid), probes);
    }

    @Test
    void groupsGiveTheSameRightsAndAnOutageAdmitsNobody() throws Exception {
        try (Slapd slapd = Slapd.start();
                AccessComparison both = AccessComparison.start(
                        "ldap",
                        files("auth_backends.1 = internal\nauth_backends.2 = ldap\n" + slapd.settings(), BY_GROUP)
                                .withVariable("LEVERET_AUTH_RECHECK_SECONDS", "2")
                                .withObjectsOf(PROBES),
                        true)) {
            assertAll(
                    () -> compareMembers(both),
                    () -> compareOddNames(both),
                    () -> compareTagsByVhost(both),
                    () -> refusesWrongAndEmptyPasswords(both, slapd),
                    () -> explainsWithDnAndGroups(both.leveret()),
                    () -> aRemovedMemberLosesItsRights(both.leveret(), slapd),
                    () -> survivesOutages(both.leveret(), slapd),
                    () -> assertNoPasswordInLogs(both.leveret()));
        }
    }

    private static void compareMembers(AccessComparison both) throws Exception {
        assertThat(compare(both, "ann"))
                .contains("vhost shop", "declare queue / eve-own", "publish / amq.topic ann.x", "GET /api/users")
                .doesNotContain("vhost other", "publish / amq.topic bob.x", "bind / orders amq.topic #");
        assertThat(compare(both, "bob"))
                .contains("consume / orders", "bind / orders amq.topic a.b", "tag monitoring")
                .doesNotContain("publish / amq.default orders", "tag administrator");
        assertThat(compare(both, "eve")).containsExactly("login", "vhost shop", "declare queue / eve-own");
        assertThat(compare(both, "guest"))
                .as("the directory's guest has nothing of the internal one")
                .containsExactly("login", "vhost shop", "tag management", "GET /api/queues/shop");
        assertThat(both.compare("guest", "guest", PROBES))
                .contains("tag administrator", "bind / orders amq.topic #")
                .doesNotContain("vhost shop");
    }

    private static void compareTagsByVhost(AccessComparison both) throws Exception {
        List<Probe> probes = List.of(
                Probe.get("/api/vhosts/shop/permissions"),
                Probe.get("/api/vhosts/other/permissions"),
                Probe.get("/api/permissions"));
        Stricter noVhost = new Stricter("GET /api/vhosts/shop/permissions", "these tags apply to all vhosts");
        assertThat(both.compare("bob", Slapd.password("bob"), probes, noVhost)).isEmpty();
    }

    private static void compareOddNames(AccessComparison both) throws Exception {
        assertThat(both.compare("ANN", Slapd.password("ann"), PROBES)).contains("tag administrator");
        assertThat(compare(both, "zoë")).contains("publish / amq.default orders");
        assertThat(compare(both, "a.n", new Stricter("declare queue / ann-own", "matches only its own text")))
                .contains("declare exchange / a.n-own");
        assertThat(compare(both, "a)(uid=*")).contains("login").doesNotContain("consume / orders");
        assertThat(allowed(both.leveret(), "*", PROBES))
                .containsExactly("login", "vhost shop", "tag management", "GET /api/queues/shop");
        // The one user gets in at both, but each broker wants another spelling.
        assertThat(both.compare("Doe\\, J", Slapd.password("Doe, J"), LOGIN, new Stricter("login", "is escaped")))
                .isEmpty();
        assertThat(allowed(both.leveret(), "Doe, J", PROBES)).contains("publish / amq.default orders");
    }

    private static void refusesWrongAndEmptyPasswords(AccessComparison both, Slapd slapd) throws Exception {
        assertThat(both.compare("*", Slapd.password("ann"), LOGIN)).isEmpty();
        assertThat(both.compare("eve", Slapd.password("bob"), PROBES)).isEmpty();
        long binds = slapd.binds("uid=eve");
        assertThat(both.compare("eve", "", PROBES)).isEmpty();
        assertThat(slapd.binds("uid=eve")).isEqualTo(binds).isPositive();
    }

    private static void explainsWithDnAndGroups(Cluster leveret) throws Exception {
        String login = "{'username':'bob','password':'" + Slapd.password("bob") + "','peer_host':'127.0.0.1'}";

        assertThat(new ControlApi(leveret)
                        .send(1, "POST", "/explain-login?vhost=shop&queue=orders", login)
                        .body())
                .contains(
                        "the DN is uid=bob," + Slapd.PEOPLE,
                        "not a member of cn=admins," + Slapd.GROUPS,
                        "\"member of cn=readers," + Slapd.GROUPS)
                .doesNotContain(Slapd.password("bob"));
    }

    private static void aRemovedMemberLosesItsRights(Cluster leveret, Slapd slapd) throws Exception {
        Probe publish = Probe.publish("/", "amq.direct", "any");
        try (Visitor eve = new Visitor(leveret, "eve", Slapd.password("eve"))) {
            slapd.setMember("writers", "eve", true);
            assertThat(publish.attempt().isAllowed(eve)).isTrue();
            slapd.setMember("writers", "eve", false);
            Awaitility.await().until(() -> !publish.attempt().isAllowed(eve));
        }
    }

    private static void survivesOutages(Cluster leveret, Slapd slapd) throws Exception {
        String failed = failedLogins(leveret);
        try (Connection open = new Visitor(leveret, "ann", Slapd.password("ann")).connect("/")) {
            slapd.freeze();
            expectOutage(leveret, "timed out");
            assertThat(open.createChannel()
                            .queueDeclare("ann-needs-no-server", false, false, false, null)
                            .getQueue())
                    .isNotEmpty();
            assertThatThrownBy(() -> open.createChannel().queueDeclare("needs-a-group", false, false, false, null))
                    .hasStackTraceContaining(UNAVAILABLE);
            slapd.thaw();
            awaitLogin(leveret, "ann");

            slapd.stop();
            expectOutage(leveret, "Connection refused");
            slapd.restart();
            awaitLogin(leveret, "ann");
        }
        assertThat(failedLogins(leveret)).as("an outage is no wrong password").isEqualTo(failed);
    }

    private static void expectOutage(Cluster leveret, String reason) throws Exception {
        Visitor ann = new Visitor(leveret, "ann", Slapd.password("ann"));
        // On a busy machine, the first login may run into the handshake timeout, and so have no reason.
        assertThatThrownBy(() -> ann.connect("/")).isNotInstanceOf(AuthenticationFailureException.class);
        Awaitility.await()
                .untilAsserted(() -> assertThatThrownBy(() -> ann.connect("/"))
                        .hasStackTraceContaining(UNAVAILABLE)
                        .hasStackTraceContaining(reason));
        assertThat(new Visitor(leveret, "Doe, J", "any").send("/api/whoami", false))
                .satisfies(answer -> assertThat(answer.status()).isEqualTo(503))
                .satisfies(answer -> assertThat(answer.body()).contains("is unavailable"));
        assertThat(AccessComparison.allowed(leveret, "guest", "guest", LOGIN)).containsExactly("login");
        assertThat(leveret.get("/api/whoami").path("name").asString()).isEqualTo("guest");
    }

    private static void awaitLogin(Cluster leveret, String uid) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .until(() -> {
                    try (Connection connection = new Visitor(leveret, uid, Slapd.password(uid)).connect("/")) {
                        return connection.isOpen();
                    }
                });
    }

    private static String failedLogins(Cluster leveret) throws Exception {
        return leveret.request(leveret.metricsUrl(1), "GET", "", Duration.ofMinutes(1))
                .body()
                .lines()
                .filter(line -> line.startsWith("rabbitmq_auth_attempts_failed_total") && line.contains("amqp"))
                .findFirst()
                .orElseThrow();
    }

    private static void assertNoPasswordInLogs(Cluster leveret) throws Exception {
        try (Stream<Path> files = Files.walk(leveret.directory())) {
            for (Path each : files.filter(Files::isRegularFile).toList()) {
                String text = Files.readString(each, StandardCharsets.ISO_8859_1);
                assertThat(Stream.of("ann", "bob", "eve", "service").map(Slapd::password))
                        .as("passwords in %s", each)
                        .noneMatch(text::contains);
            }
        }
        assertThat(leveret.ctl(1, "environment").out())
                .contains("LEVERET_LDAP_SERVERS")
                .doesNotContain(Slapd.password("service"));
    }

    @Test
    void aLookupOverLdapsAndErrorsInQueriesAllowNoMore() throws Exception {
        Certificates certificates = new Certificates(directory);
        List<Probe> probes = new ArrayList<>(List.of(Probe.declareQueue("/", "unlisted")));
        List<String> cases = new ArrayList<>();
        for (String each : CORNERS) {
            String[] parts = each.split(" ", 2);
            probes.add(Probe.declareQueue("/", parts[0]));
            cases.add("{name, <<\"" + parts[0] + "\">>, " + parts[1] + "}");
        }
        String conf = certificates.in("""
                auth_backends.1 = ldap
                auth_ldap.servers.1 = localhost
                auth_ldap.port = %d
                auth_ldap.timeout = 30000
                auth_ldap.use_ssl = true
                auth_ldap.ssl_options.cacertfile = $/ca.pem
                auth_ldap.dn_lookup_attribute = mail
                auth_ldap.dn_lookup_base = dc=example,dc=test
                auth_ldap.dn_lookup_bind.user_dn = %s
                auth_ldap.dn_lookup_bind.password = %s
                """);
        String password = Slapd.password("service");
        String terms = "{other_bind, {\"%s\", \"%s\"}}, {resource_access_query, {for, [%s]}}"
                .formatted(Slapd.SERVICE, password, String.join(",\n", cases));
        Stricter deepError = new Stricter(".* not-and-error", "refuses the whole query");

        try (Slapd slapd = Slapd.startWithTls(directory);
                AccessComparison both = AccessComparison.start(
                        "ldaps", files(conf.formatted(slapd.tlsPort(), Slapd.SERVICE, password), terms), false)) {
            assertThat(both.compare("bob@example.test", Slapd.password("bob"), probes, deepError))
                    .map(name -> name.replace("declare queue / ", ""))
                    .containsExactly("nested", "group-case", "orders", "mail", "not-absent", "or-error");
            assertThat(both.compare("doe@example.test", Slapd.password("Doe, J"), probes, deepError))
                    .contains("declare queue / writers");
            assertThat(both.compare("uid=ann," + Slapd.PEOPLE, Slapd.password("ann"), LOGIN))
                    .containsExactly("login");
            for (String name : List.of("shared@example.test", "*", "eve", "x)(uid=eve")) {
                assertThat(both.compare(name, Slapd.password("eve"), LOGIN)).isEmpty();
            }
            assertThat(both.compare("guest", "guest", LOGIN)).isEmpty();
            assertNoPasswordInLogs(both.leveret());
        }
    }

    @Test
    void splitBackendsUseStartTlsAndFailOver() throws Exception {
        String conf = new Certificates(directory).in("""
                auth_backends.1.authn = internal
                auth_backends.1.authz = ldap
                auth_backends.2.authn = ldap
                auth_backends.2.authz = internal
                auth_ldap.servers.2 = 127.0.0.2
                auth_ldap.use_starttls = true
                auth_ldap.ssl_options.cacertfile = $/ca.pem
                auth_ldap.ssl_options.sni = localhost
                """);
        List<Probe> probes =
                List.of(Probe.login(), Probe.declareQueue("/", "by-ldap"), Probe.declareQueue("/", "by-internal"));

        try (Slapd first = Slapd.startWithTls(directory);
                Slapd second = first.startReplica();
                AccessComparison both = AccessComparison.start(
                        "starttls",
                        files(first.settings() + conf, "{resource_access_query, {equals, \"${name}\", \"by-ldap\"}}")
                                .withUser("ann", "internal-password", "", "^by-internal$")
                                .withUser("bob", Slapd.password("bob"), "", "^by-internal$"),
                        false)) {
            // The first TLS handshake of a JVM may outlast the default timeout on a busy machine.
            awaitLogin(both.leveret(), "ann");
            assertThat(both.compare("ann", Slapd.password("ann"), probes))
                    .containsExactly("login", "declare queue / by-internal");
            assertThat(both.compare("bob", Slapd.password("bob"), probes))
                    .containsExactly("login", "declare queue / by-ldap");
            assertThat(both.compare("ann", "internal-password", probes)).isEmpty();
            assertThat(both.compare("eve", Slapd.password("eve"), probes)).isEmpty();

            first.freeze();
            awaitLoginAt(second, both.leveret());
            first.thaw();
            second.stop();
            awaitLoginAt(first, both.leveret());
        }
    }

    private static void awaitLoginAt(Slapd server, Cluster leveret) throws Exception {
        long before = server.binds("uid=ann");
        awaitLogin(leveret, "ann");
        assertThat(server.binds("uid=ann")).isGreaterThan(before);
    }
}

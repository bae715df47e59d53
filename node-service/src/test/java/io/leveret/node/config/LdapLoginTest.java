package io.leveret.node.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;

import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSearchRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.Modification;
import com.unboundid.ldap.sdk.ModificationType;
import com.unboundid.ldap.sdk.ResultCode;
import io.leveret.model.VhostName;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.broker.auth.LoginRequest;
import io.leveret.node.broker.auth.LoginResult;
import io.leveret.node.broker.auth.ldap.LdapSettings;
import io.leveret.node.broker.auth.ldap.ServerSettings;
import io.leveret.node.broker.auth.ldap.ServerSettings.Endpoint;
import io.leveret.node.runtime.SettingsRedactor;
import io.leveret.testing.FreePorts;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** From RabbitMQ's files to a bind, with the library's own server. The system tests use OpenLDAP, and compare with RabbitMQ. */
class LdapLoginTest {
    private static final String ANN = "uid=ann,o=test";
    private static final String PATTERN = "auth_ldap.user_dn_pattern = uid=${username},o=test\n";
    private static final String IMPATIENT = "auth_ldap.timeout = 2000\n";
    private static final String IN_GROUP = "{vhost_access_query, {in_group, \"cn=admins,o=test\"}}";
    private static final String SERVICE = """
            {dn_lookup_attribute, "mail"}, {dn_lookup_base, "o=test"},
            {dn_lookup_bind, {"uid=service,o=test", "service-secret"}},
            {other_bind, {<<"uid=service,o=test">>, <<"service-secret">>}}""";

    @TempDir
    private Path directory;

    private final int port = FreePorts.choose(1).get(0);
    private final int secondPort = FreePorts.choose(1).get(0);
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<String> notes = new CopyOnWriteArrayList<>();
    private final AtomicLong now = new AtomicLong();
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private AuthBackend backend;

    private final class Server extends InMemoryOperationInterceptor {
        private final List<String> binds = new CopyOnWriteArrayList<>();
        private final List<String> passwords = new CopyOnWriteArrayList<>();
        private final InMemoryDirectoryServer directory;
        /** Binds on these connections get no response. */
        private volatile Predicate<Long> isSilent = any -> false;

        private volatile long lastConnection;
        private volatile ResultCode searchError;

        Server(int listenPort) throws Exception {
            this(InMemoryListenerConfig.createLDAPConfig("ldap", InetAddress.getLoopbackAddress(), listenPort, null));
        }

        Server(InMemoryListenerConfig listener) throws Exception {
            InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig("o=test");
            config.setSchema(null);
            config.setListenerConfigs(listener);
            config.addInMemoryOperationInterceptor(this);
            directory = new InMemoryDirectoryServer(config);
            directory.add("dn: o=test", "objectClass: top");
            directory.add("dn: cn=admins,o=test", "objectClass: top", "member: " + ANN);
            for (String each : List.of("ann", "bob", "service")) {
                directory.add(
                        "dn: uid=" + each + ",o=test",
                        "objectClass: top",
                        "mail: " + each + "@test",
                        "userPassword: " + each + "-secret");
            }
            directory.startListening();
            opened.add(directory);
        }

        @Override
        public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest request) {
            binds.add(request.getRequest().getBindDN());
            passwords.add(request.getRequest().getPassword().stringValue());
            lastConnection = request.getConnectionID();
            if (isSilent.test(lastConnection)) {
                end.join();
            }
        }

        @Override
        public void processSearchRequest(InMemoryInterceptedSearchRequest request) throws LDAPException {
            if (searchError != null) {
                throw new LDAPException(searchError);
            }
        }

        void changePassword(String dn) throws LDAPException {
            directory.modify(dn, new Modification(ModificationType.REPLACE, "userPassword", "other"));
        }
    }

    @AfterEach
    void close() throws Exception {
        end.complete(null);
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private Map<String, String> variables(String conf, String terms) throws IOException {
        Files.writeString(
                directory.resolve("rabbitmq.conf"),
                "auth_ldap.servers.1 = 127.0.0.1\nauth_ldap.timeout = 60000\nauth_ldap.port = " + port + "\n" + conf);
        Files.writeString(directory.resolve("advanced.config"), "[{rabbitmq_auth_backend_ldap, [" + terms + "]}].");
        return RabbitMqSettings.read(Map.of("LEVERET_CONFIG_DIR", directory.toString()), "localhost")
                .environment();
    }

    private void open(String conf, String terms) throws IOException {
        backend = LdapVariables.read(new EnvironmentSettings(variables(conf, terms)))
                .open(now::get);
        opened.add(backend);
    }

    /** Gives the second server its own port, because macOS has only 127.0.0.1, for which 127.1 is another name. */
    private void openWithTwoServers(String conf, String terms) throws IOException {
        LdapSettings settings =
                LdapVariables.read(new EnvironmentSettings(variables(conf + "\nauth_ldap.servers.2 = 127.1", terms)));
        ServerSettings servers = settings.servers();
        Endpoint first = new Endpoint("127.0.0.1", port);
        assertThat(servers.endpoints()).containsExactly(first, new Endpoint("127.1", port));
        ServerSettings moved = new ServerSettings(
                List.of(first, new Endpoint("127.1", secondPort)),
                servers.tls(),
                servers.timeout(),
                servers.idleTimeout(),
                servers.poolSize());
        backend = new LdapSettings(moved, settings.logins(), settings.queries()).open(now::get);
        opened.add(backend);
    }

    private static <T> T result(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
    }

    private LoginResult logIn(String user, String password) {
        return result(backend.authenticate(user, password == null ? null : password.getBytes(UTF_8), notes::add));
    }

    private Account account(String user, String password) {
        LoginResult result = logIn(user, password);
        assertThat(result).isInstanceOf(LoginResult.Accepted.class);
        return ((LoginResult.Accepted) result).account();
    }

    private void expectRefusal(String user, String password, String reason) {
        assertThat(logIn(user, password))
                .isInstanceOfSatisfying(
                        LoginResult.Refused.class,
                        refused -> assertThat(refused.reason()).contains(reason));
    }

    private void expectOutage(String user, String reason) {
        assertThatThrownBy(() -> logIn(user, "ann-secret"))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("-secret");
        assertThatThrownBy(() -> result(backend.probe())).hasMessageContaining(reason);
    }

    private boolean enters(Account account) {
        return result(
                backend.authorizerFor(account).checkRemotely(AccessCheck.vhost(new VhostName("/"), ""), notes::add));
    }

    @Test
    void aPatternGivesTheDnAndGroupsTheTags() throws Exception {
        new Server(port);
        open(PATTERN, """
                {tag_queries, [{administrator, {in_group, "cn=admins,o=test"}}, {monitoring, {in_group, "cn=gone,o=test"}},
                               {management, {constant, true}}]}""");

        assertThat(account("ann", "ann-secret").tags()).containsExactly("administrator", "management");
        assertThat(notes)
                .contains("the DN is " + ANN, "member of cn=admins,o=test")
                .anyMatch(each -> each.startsWith("the search for cn=gone,o=test failed: no such object"));
        assertThat(account("bob", "bob-secret").tags()).containsExactly("management");
        assertThat(account("ann", "ann-secret").state())
                .as("no later query needs the password")
                .containsExactly(ANN);
        expectRefusal("ann", "bob-secret", "invalid credentials");
        expectRefusal("nobody", "ann-secret", "invalid credentials");
    }

    @Test
    void whatAServerCouldTakeForAnonymousIsRefusedWithoutABind() throws Exception {
        Server server = new Server(port);
        open("", "");

        expectRefusal(ANN, "", "the password is empty");
        expectRefusal(ANN, "\0", "the password is empty");
        expectRefusal(" ", "x", "the name is empty");
        expectRefusal(ANN, "x".repeat(1_025), "more than 1024 bytes");
        expectRefusal(ANN, null, "needs auth_ldap.other_bind");
        assertThat(server.binds).isEmpty();
        expectRefusal("no DN", "x", "the bind as no DN failed");
    }

    @Test
    void aServiceAccountSearchesAndStaysBound() throws Exception {
        Server server = new Server(port);
        open("", SERVICE + "," + IN_GROUP);

        for (int i = 0; i < 3; i++) {
            assertThat(enters(account("ann@test", "ann-secret"))).isTrue();
            assertThat(enters(account("bob@test", "bob-secret"))).isFalse();
        }
        assertThat(server.binds).hasSize(7).containsOnlyOnce("uid=service,o=test");
        assertThat(account("ann@test", "ann-secret").state()).containsExactly(ANN);
        expectRefusal("ann@*", "ann-secret", "the bind as ann@* failed");
        assertThat(enters(account(ANN, null))).as("by certificate").isTrue();
    }

    @Test
    void theUserSearchesAfterABindWithAnotherName() throws Exception {
        new Server(port);
        open("""
                auth_ldap.user_bind_pattern = uid=${ad_user},o=${ad_domain}
                auth_ldap.user_dn_pattern = ${ad_user}@${ad_domain}
                auth_ldap.dn_lookup_attribute = mail
                auth_ldap.dn_lookup_base = o=test
                """, IN_GROUP);

        assertThat(enters(account("test\\ann", "ann-secret"))).isTrue();
        assertThat(notes).contains("the DN is " + ANN);
        expectRefusal("ann", "ann-secret", "DOMAIN\\user");
    }

    @Test
    void aBoundConnectionServesOnlyItsUserAndNoLogin() throws Exception {
        Server server = new Server(port);
        open(PATTERN, IN_GROUP);
        Account ann = account("ann", "ann-secret");
        server.changePassword(ANN);

        assertThat(enters(ann)).isTrue();
        assertThat(server.binds).hasSize(1);
        expectRefusal("ann", "ann-secret", "invalid credentials");
        assertThat(enters(account("bob", "bob-secret"))).isFalse();
        account("ann", "other");
        server.directory.delete(ANN);
        expectRefusal("ann", "other", "invalid credentials");
    }

    @Test
    void tagQueriesGetTheVhostOfTheLogin() throws Exception {
        new Server(port);
        open(PATTERN, """
                {tag_queries, [{policymaker, {in_group, "cn=${vhost},o=test"}},
                               {management, {'not', {equals, "${vhost}", "closed"}}}]}""");

        assertThat(tagsIn("admins")).containsExactly("policymaker", "management");
        assertThat(tagsIn("other")).containsExactly("management");
        assertThat(tagsIn("closed")).isEmpty();
        assertThat(account("ann", "ann-secret").tags()).containsExactly("management");
    }

    @Test
    void tagsForTheWholeClusterDoNotDependOnTheVhost() throws Exception {
        new Server(port);
        open(PATTERN, """
                {tag_queries, [{administrator, {in_group, "cn=${vhost},o=test"}},
                               {monitoring, {in_group, "cn=${vhost},o=test"}},
                               {policymaker, {in_group, "cn=${vhost},o=test"}}]}""");

        assertThat(tagsIn("admins")).containsExactly("policymaker");
    }

    private List<String> tagsIn(String vhost) {
        LoginResult login = result(backend.logIn(
                new LoginRequest("ann", "ann-secret".getBytes(UTF_8), new VhostName(vhost), true), notes::add));
        return ((LoginResult.Accepted) login).account().tags();
    }

    @Test
    void withoutServersEveryLoginIsRefusedAndTheProbeSaysWhy() throws Exception {
        open(PATTERN, "{servers, []}");

        expectRefusal("ann", "ann-secret", "auth_ldap.servers names no server");
        assertThatThrownBy(() -> result(backend.probe())).hasMessageContaining("names no server");
    }

    @Test
    void aFailingServiceAccountOrLookupIsAnOutage() throws Exception {
        Server server = new Server(port);
        open("", SERVICE.replace("base, \"o=test", "base, \"ou=gone,o=test"));
        expectOutage("ann@test", "dn_lookup_base failed: no such object");

        server.changePassword("uid=service,o=test");
        open("", SERVICE);
        expectOutage("ann@test", "the bind of auth_ldap.dn_lookup_bind failed: invalid credentials");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dn_lookup_bind", "other_bind"})
    void aWrongServicePasswordIsTriedOnceAMinuteAtOneServer(String setting) throws Exception {
        String service = "uid=service,o=test";
        Server first = new Server(port);
        Server second = new Server(secondPort);
        openWithTwoServers("", SERVICE + ", {" + setting + ", {\"" + service + "\", \"other\"}}");
        String reason = "the bind of auth_ldap." + setting + " failed: invalid credentials";

        for (int minute = 1; minute <= 2; minute++) {
            Stream.generate(() -> backend.authenticate("ann@test", "ann-secret".getBytes(UTF_8), notes::add))
                    .limit(20)
                    .toList()
                    .forEach(each -> assertThatThrownBy(() -> result(each)).hasMessageContaining(reason));
            now.addAndGet(59_999);
            expectOutage("ann@test", reason);
            assertThat(first.passwords).filteredOn("other"::equals).hasSize(minute);
            assertThat(second.binds).isEmpty();
            now.incrementAndGet();
        }

        first.directory.modify(service, new Modification(ModificationType.ADD, "userPassword", "other"));
        result(backend.probe());
        account("ann@test", "ann-secret");
    }

    @Test
    void theProbeFailsWhileTheBaseOfNestedGroupsIsMissing() throws Exception {
        Server server = new Server(port);
        open("", SERVICE + """
                , {group_lookup_base, "ou=groups,o=test"},
                {tag_queries, [{management, {in_group_nested, "cn=admins,o=test"}}]}""");
        assertThatThrownBy(() -> result(backend.probe())).hasMessageContaining("group_lookup_base");

        server.directory.add("dn: ou=groups,o=test", "objectClass: top");

        result(backend.probe());
    }

    @Test
    void aFailingSearchOfTheUserIsAnOutageButAnEmptyOneIsNot() throws Exception {
        new Server(port);
        String lookup = PATTERN + "auth_ldap.dn_lookup_attribute = mail\nauth_ldap.dn_lookup_base = ";
        open(lookup + "ou=gone,o=test", "");
        assertThatThrownBy(() -> logIn("ann", "ann-secret"))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("dn_lookup_base failed: no such object");
        expectRefusal("ann", "wrong", "invalid credentials");

        open("", SERVICE);
        expectRefusal("uid=nobody,o=test", "ann-secret", "invalid credentials");
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                ResultCode.TIME_LIMIT_EXCEEDED_INT_VALUE,
                ResultCode.ADMIN_LIMIT_EXCEEDED_INT_VALUE,
                ResultCode.OPERATIONS_ERROR_INT_VALUE
            })
    void aQueryThatTheServerGivesUpOnIsAnOutage(int code) throws Exception {
        Server server = new Server(port);
        open(PATTERN, IN_GROUP + ", {tag_queries, [{administrator, {in_group, \"cn=admins,o=test\"}}]}");
        Account ann = account("ann", "ann-secret");
        server.searchError = ResultCode.valueOf(code);

        assertThatThrownBy(() -> logIn("ann", "ann-secret"))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("a search failed: " + server.searchError.getName());
        assertThatThrownBy(() -> enters(ann)).isInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void anAttributeComesFromTheFirstEntryOfTheSubtreeThatHasIt() throws Exception {
        new Server(port).directory.add("dn: cn=job," + ANN, "objectClass: top", "title: temp", "mail: job@test");
        open(PATTERN, """
                {tag_queries, [{administrator, {'not', {equals, {attribute, "${user_dn}", "title"}, "temp"}}},
                               {monitoring, {equals, {attribute, "${user_dn}", "mail"}, "job@test"}}]}""");

        assertThat(account("ann", "ann-secret").tags()).isEmpty();
        assertThat(account("bob", "bob-secret").tags()).containsExactly("administrator");
    }

    @Test
    void anErrorInsideNotInATagQueryRefusesTheLogin() throws Exception {
        new Server(port);
        open(PATTERN, "{tag_queries, [{administrator, {'not', {exists, \"cn=gone,o=test\"}}}]}");

        expectRefusal("ann", "ann-secret", "the tag administrator");
    }

    @Test
    void staleConnectionsAreReplacedWithinTheRequest() throws Exception {
        Server server = new Server(port);
        open(PATTERN + IMPATIENT, "");
        awaitLogin();

        server.directory.closeAllConnections(false);
        account("ann", "ann-secret");
        long dropped = server.lastConnection;
        server.isSilent = each -> each == dropped;
        account("ann", "ann-secret");
        long idle = server.lastConnection;
        now.addAndGet(300_000);
        account("ann", "ann-secret");
        assertThat(List.of(dropped, idle, server.lastConnection)).doesNotHaveDuplicates();
    }

    /** The first login loads classes, for which a short timeout may not suffice. */
    private void awaitLogin() {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> logIn("ann", "ann-secret") instanceof LoginResult.Accepted);
    }

    @Test
    void aFrozenFirstServerCostsOneTimeoutAndReturnsAfterAProbe() throws Exception {
        Server first = new Server(port);
        Server second = new Server(secondPort);
        openWithTwoServers(PATTERN + IMPATIENT, "");
        awaitLogin();
        result(backend.probe());
        first.isSilent = any -> true;
        first.binds.clear();
        second.binds.clear();

        Stream.of(1, 2, 3).forEach(any -> account("ann", "ann-secret"));
        assertThat(first.binds).hasSize(1);
        assertThat(second.binds).hasSize(3);

        first.isSilent = any -> false;
        result(backend.probe());
        account("bob", "bob-secret");
        assertThat(first.binds).contains("uid=bob,o=test");
    }

    @Test
    void anOutageNamesEachServer() throws Exception {
        new Server(port).isSilent = any -> true;
        openWithTwoServers(PATTERN + "auth_ldap.timeout = 300", "");

        // The operating system may translate "Connection refused".
        String refused = catchIOException(() -> new Socket("127.0.0.1", secondPort).close())
                .getMessage();
        expectOutage("ann", "timed out after 300 ms; 127.1:" + secondPort + ": " + refused);
    }

    @Test
    void tooManyWaitingRequestsAreAnOutage() throws Exception {
        Server server = new Server(port);
        server.isSilent = any -> true;
        open(PATTERN + "auth_ldap.connection_pool_size = 1", "");
        for (int i = 0; i <= 4_096; i++) {
            backend.probe();
        }

        expectOutage("ann", "4096 requests are waiting");
    }

    @Test
    void theDefaultTimeoutEndsBeforeTheHandshakeWithAnyNumberOfServers() {
        for (String servers : List.of("a", "a,b", "a,b,c,d,e,f,g")) {
            try (AuthBackend unused = LdapVariables.read(
                            new EnvironmentSettings(Map.of("LEVERET_LDAP_SERVERS", servers)))
                    .open(now::get)) {
                assertThat(unused.timeout()).isBetween(Duration.ofSeconds(8), Duration.ofSeconds(9));
            }
        }
    }

    /** The certificate is for *.ldap.test and exact.test. No reason means that the login succeeds. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cacertfile = $/ca.pem; sni = exact.test                                    |
            cacertfile = $/ca.pem; sni = exact.test; versions.1 = tlsv1.2              |
            cacertfile = $/ca.pem; sni = a.ldap.test; hostname_verification = wildcard |
            verify = verify_none                                                       |
            cacertfile = $/ca.pem; sni = a.ldap.test                                   | only by a wildcard
            cacertfile = $/ca.pem; sni = other.test; hostname_verification = none      | other.test
            cacertfile = $/ca.pem                                                      | 127.0.0.1 found
            cacertfile = $/other.pem; sni = exact.test                                 | PKIX
            """)
    void tlsVerifiesChainAndNameBeforeAnyBind(String options, String reason) throws Exception {
        authority("other");
        // The builder's own method takes no wildcard.
        GeneralNames names = new GeneralNames(Stream.of("*.ldap.test", "exact.test")
                .map(each -> new GeneralName(GeneralName.dNSName, each))
                .toArray(GeneralName[]::new));
        X509Bundle own = new CertificateBuilder()
                .subject("CN=ldap")
                .addExtensionOctetString(Extension.subjectAlternativeName.getId(), false, names.getEncoded())
                .buildIssuedBy(authority("ca"));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(own.toKeyManagerFactory().getKeyManagers(), null, null);
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        String lines =
                ("; " + options).replace("; ", "\nauth_ldap.ssl_options.").replace("$", directory.toString());

        for (String mode : List.of("use_ssl", "use_starttls")) {
            Server server = new Server(
                    mode.equals("use_ssl")
                            ? InMemoryListenerConfig.createLDAPSConfig(
                                    "ldaps", loopback, port, tls.getServerSocketFactory(), tls.getSocketFactory())
                            : InMemoryListenerConfig.createLDAPConfig("ldap", loopback, port, tls.getSocketFactory()));
            open(PATTERN + "auth_ldap." + mode + " = true" + lines, "");
            if (reason == null) {
                account("ann", "ann-secret");
            } else {
                expectOutage("ann", reason);
                assertThat(server.binds).isEmpty();
            }
            backend.close();
            server.directory.close();
        }
    }

    private X509Bundle authority(String name) throws Exception {
        X509Bundle authority = new CertificateBuilder()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(directory.resolve(name + ".pem"), authority.getCertificatePEM());
        return authority;
    }

    @Test
    void aServerWithoutStartTlsGetsNoPassword() throws Exception {
        Server server = new Server(port);
        open(PATTERN + "auth_ldap.use_starttls = true", "");

        expectOutage("ann", "127.0.0.1:" + port);
        assertThat(server.binds).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {servers, ["ldaps://a"]}                                  | the port is auth_ldap.port
            {servers, ["a:389"]}                                      | the port is auth_ldap.port
            {pool_size, 0}                                            | LEVERET_LDAP_POOL_SIZE
            {use_ssl, true}, {use_starttls, true}                     | set only one
            {use_ssl, true}, {ssl_options, [{cacertfile, "/none"}]}   | cacertfile /none cannot be read
            {user_dn_pattern, "cn=${vhost}"}                          | ${vhost} has no value before the login
            {dn_lookup_attribute, "uid"}                              | auth_ldap.dn_lookup_base
            {other_bind, {"cn=a", ""}}                                | needs both user_dn and password
            {other_bind, {"cn=a", "a-secret", x}}                     | expected as_user or anon
            {tag_queries, [{"management", {constant, true}}]}         | auth_ldap.tag_queries: at {"management"
            """)
    void wrongSettingsStopTheStart(String terms, String message) {
        assertThatThrownBy(() -> open("", terms))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("a-secret");
    }

    @Test
    void reportsHideThePasswords() throws IOException {
        Map<String, String> variables =
                variables("auth_ldap.ssl_options.password = hare", SERVICE.replace("-secret", "-hare"));

        assertThat(variables.values()).contains("hare", "service-hare");
        assertThat(SettingsRedactor.redactVariables(variables).toString())
                .contains("uid=service")
                .doesNotContain("hare");
    }
}

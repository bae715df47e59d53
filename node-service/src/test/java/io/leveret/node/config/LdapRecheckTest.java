package io.leveret.node.config;

import static io.leveret.node.broker.auth.AccessResult.ALLOWED;
import static io.leveret.node.broker.auth.AccessResult.DENIED;
import static io.leveret.node.broker.auth.AccessResult.UNVERIFIABLE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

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
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.AccessResult;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.Authorizer;
import io.leveret.node.broker.auth.LoginResult;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The access checks of a user whose account changes after the login. */
class LdapRecheckTest {
    private static final String ANN = "uid=ann,o=test";
    private static final String GROUP = "cn=writers,o=test";
    private static final String SERVICE = "{\"uid=service,o=test\", \"service-secret\"}";
    private static final AccessCheck CHECK = AccessCheck.vhost(new VhostName("/"), "");

    @TempDir
    private Path files;

    private final AtomicLong now = new AtomicLong();
    private final List<String> passwords = new CopyOnWriteArrayList<>();
    private volatile LDAPException bindError;
    private volatile ResultCode entryError;
    private InMemoryDirectoryServer directory;
    private AuthBackend backend;

    @BeforeEach
    void start() throws Exception {
        InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig("o=test");
        config.setSchema(null);
        config.setListenerConfigs(
                InMemoryListenerConfig.createLDAPConfig("ldap", InetAddress.getLoopbackAddress(), 0, null));
        config.addInMemoryOperationInterceptor(new InMemoryOperationInterceptor() {
            @Override
            public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest request) throws LDAPException {
                passwords.add(request.getRequest().getPassword().stringValue());
                if (bindError != null) {
                    throw bindError;
                }
            }

            @Override
            public void processSearchRequest(InMemoryInterceptedSearchRequest request) throws LDAPException {
                if (entryError != null && request.getRequest().getBaseDN().equals(ANN)) {
                    throw new LDAPException(entryError);
                }
            }
        });
        directory = new InMemoryDirectoryServer(config);
        directory.add("dn: o=test", "objectClass: top");
        directory.add("dn: " + GROUP, "objectClass: top", "member: " + ANN, "member: uid=bob,o=test");
        for (String user : List.of("ann", "bob", "service")) {
            directory.add("dn: uid=" + user + ",o=test", "objectClass: top", "userPassword: " + user + "-secret");
        }
        directory.startListening();
    }

    @AfterEach
    void stop() {
        backend.close();
        directory.close();
    }

    private void open(String terms) throws IOException {
        backend = new BackendsOfFiles(files, Map.of(), now::get)
                .open(
                        "ldap",
                        """
                        auth_ldap.servers.1 = 127.0.0.1
                        auth_ldap.port = %d
                        auth_ldap.timeout = 60000
                        auth_ldap.user_dn_pattern = uid=${username},o=test
                        """.formatted(directory.getListenPort()),
                        terms + ", {vhost_access_query, {in_group, \"" + GROUP + "\"}}");
    }

    /** Logs in, and has a first check allowed. */
    private Authorizer logIn(String user, String password) {
        LoginResult result = backend.authenticate(user, password == null ? null : password.getBytes(UTF_8), note -> {})
                .toCompletableFuture()
                .join();
        Authorizer authorizer = backend.authorizerFor(((LoginResult.Accepted) result).account());
        assertThat(check(authorizer, true).join()).isEqualTo(ALLOWED);
        passwords.clear();
        return authorizer;
    }

    private static CompletableFuture<AccessResult> check(Authorizer user, boolean isAwaited) {
        return user.verifyAccess(CHECK, isAwaited, note -> {}).toCompletableFuture();
    }

    private AccessResult recheckAfterMinutes(int minutes, Authorizer user) {
        now.addAndGet(TimeUnit.MINUTES.toMillis(minutes));
        return check(user, false).join();
    }

    private void setPassword(String password) throws LDAPException {
        directory.modify(ANN, new Modification(ModificationType.REPLACE, "userPassword", password));
    }

    private void setMember(ModificationType change) throws LDAPException {
        directory.modify(GROUP, new Modification(change, "member", ANN));
    }

    @ParameterizedTest
    @ValueSource(strings = {"as_user", "anon", SERVICE})
    void aNewPasswordRevokesNothingAndHidesNoRevocation(String otherBind) throws Exception {
        open("{other_bind, " + otherBind + "}");
        Authorizer ann = logIn("ann", "ann-secret");
        setPassword("new");

        for (int round = 0; round < 10; round++) {
            logIn("bob", "bob-secret");
            now.addAndGet(TimeUnit.MINUTES.toMillis(4));
            assertThat(Stream.generate(() -> check(ann, true)).limit(20).toList())
                    .allMatch(result -> result.join() == ALLOWED);
            assertThat(passwords.stream().filter("ann-secret"::equals))
                    .hasSize(round == 0 && otherBind.equals("as_user") ? 1 : 0);
        }

        setMember(ModificationType.DELETE);
        assertThat(recheckAfterMinutes(4, ann)).isEqualTo(DENIED);
        setMember(ModificationType.ADD);
        assertThat(recheckAfterMinutes(4, ann)).isEqualTo(ALLOWED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"as_user", "anon", SERVICE})
    void aDeletedUserIsDeniedAlthoughTheGroupStillListsThem(String otherBind) throws Exception {
        open("{other_bind, " + otherBind + "}");
        Authorizer ann = logIn("ann", "ann-secret");
        directory.delete(ANN);

        assertThat(recheckAfterMinutes(4, ann)).isEqualTo(DENIED);
        assertThat(check(ann, true).join()).isEqualTo(DENIED);
        assertThat(ann.refusalHint(CHECK)).contains("no longer in the directory");
    }

    @Test
    void aLoginByCertificateNeedsNoEntry() throws Exception {
        open("{other_bind, " + SERVICE + "}");
        logIn("ann", null);
        directory.delete(ANN);

        assertThat(recheckAfterMinutes(4, logIn("ann", null))).isEqualTo(ALLOWED);
    }

    @ParameterizedTest
    @ValueSource(ints = {ResultCode.NO_SUCH_OBJECT_INT_VALUE, ResultCode.OPERATIONS_ERROR_INT_VALUE})
    void anEntryThatCouldNeverBeReadIsNotDeleted(int code) throws Exception {
        entryError = ResultCode.valueOf(code);
        open("{other_bind, anon}");

        assertThat(recheckAfterMinutes(4, logIn("ann", "ann-secret"))).isEqualTo(ALLOWED);
    }

    @Test
    void withoutTheEarlierConnectionNothingIsKnownUntilTheUserLogsInAgain() throws Exception {
        open("{other_bind, as_user}");
        Authorizer ann = logIn("ann", "ann-secret");
        setPassword("new");
        directory.closeAllConnections(false);

        for (int hour = 0; hour < 5; hour++) {
            assertThat(recheckAfterMinutes(hour == 0 ? 1 : 60, ann)).isEqualTo(UNVERIFIABLE);
        }
        assertThat(passwords).containsExactly("ann-secret");
        assertThat(ann.refusalHint(CHECK)).contains("Log in again");

        logIn("ann", "new");
        setMember(ModificationType.DELETE);
        assertThat(recheckAfterMinutes(1, ann)).isEqualTo(DENIED);
    }

    @Test
    void aWaitingClientRetriesItsPasswordEveryTenMinutes() throws Exception {
        open("{idle_timeout, 0}");
        Authorizer ann = logIn("ann", "ann-secret");
        setPassword("locked");
        assertThat(check(ann, true).join()).isEqualTo(UNVERIFIABLE);
        setPassword("ann-secret");

        now.addAndGet(TimeUnit.MINUTES.toMillis(9));
        assertThat(check(ann, true).join()).isEqualTo(UNVERIFIABLE);
        now.addAndGet(TimeUnit.MINUTES.toMillis(1));
        assertThat(check(ann, true).join()).isEqualTo(ALLOWED);
        assertThat(passwords).hasSize(2);
    }

    @Test
    void onlyAsManyConnectionsAreRetainedAsThePoolHas() throws Exception {
        open("{pool_size, 1}");
        Authorizer ann = logIn("ann", "ann-secret");
        logIn("bob", "bob-secret");
        setPassword("new");

        assertThat(recheckAfterMinutes(1, ann)).isEqualTo(UNVERIFIABLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"52e", "775", "533", "701"})
    void activeDirectorySaysWhetherTheAccountIsDisabledOrExpired(String code) throws Exception {
        open("{other_bind, as_user}");
        Authorizer ann = logIn("ann", "ann-secret");
        refuseBinds(code);

        assertThat(recheckAfterMinutes(1, ann)).isEqualTo(List.of("533", "701").contains(code) ? DENIED : ALLOWED);
    }

    private void refuseBinds(String code) {
        bindError = new LDAPException(
                ResultCode.INVALID_CREDENTIALS,
                "80090308: LdapErr: DSID-0C09044E, comment: AcceptSecurityContext error, data " + code + ", v2580");
    }

    private void setAttribute(String name, String value) throws LDAPException {
        directory.modify(ANN, new Modification(ModificationType.REPLACE, name, value));
    }

    /** The clock starts at 2020-01-01, and the two dates are one and three minutes later. */
    @ParameterizedTest
    @CsvSource({
        "52e, userAccountControl, 514, 512",
        "775, userAccountControl, 66050, 66048",
        "52e, accountExpires, 132223104600000000, 0",
        "52e, accountExpires, 132223104600000000, 9223372036854775807",
        "775, accountExpires, 132223104600000000, 132223105800000000"
    })
    void theEntryShowsAnAccountThatIsDisabledAfterARefusedBind(
            String code, String attribute, String disabled, String enabled) throws Exception {
        now.set(Instant.parse("2020-01-01T00:00:00Z").toEpochMilli());
        open("{other_bind, as_user}");
        Authorizer ann = logIn("ann", "ann-secret");
        refuseBinds(code);
        assertThat(recheckAfterMinutes(1, ann)).isEqualTo(ALLOWED);

        setAttribute(attribute, disabled);
        assertThat(recheckAfterMinutes(1, ann)).isEqualTo(DENIED);
        assertThat(ann.refusalHint(CHECK)).contains("disabled or has expired");

        setAttribute(attribute, enabled);
        assertThat(check(ann, true).join()).isEqualTo(ALLOWED);
        assertThat(passwords).hasSize(1);
    }

    @Test
    void aLoginByCertificateNeedsNoEnabledAccount() throws Exception {
        setAttribute("userAccountControl", "514");
        open("{other_bind, " + SERVICE + "}");

        assertThat(recheckAfterMinutes(4, logIn("ann", null))).isEqualTo(ALLOWED);
    }

    @Test
    void anAccountThatIsEnabledAgainWorksWithinAMinute() throws Exception {
        open("{other_bind, as_user}");
        Authorizer ann = logIn("ann", "ann-secret");
        refuseBinds("533");
        assertThat(recheckAfterMinutes(1, ann)).isEqualTo(DENIED);
        assertThat(check(ann, true).join()).isEqualTo(DENIED);
        assertThat(passwords).hasSize(1);

        bindError = null;
        assertThat(recheckAfterMinutes(1, ann)).isEqualTo(ALLOWED);
        assertThat(ann.refusalHint(CHECK)).isNull();
    }

    @Test
    void aNewPasswordForADisabledAccountGrantsNothingAndEndsTheRetries() throws Exception {
        open("{other_bind, as_user}");
        Authorizer ann = logIn("ann", "ann-secret");
        refuseBinds("533");
        assertThat(recheckAfterMinutes(1, ann)).isEqualTo(DENIED);

        refuseBinds("52e");
        for (int minute = 0; minute < 3; minute++) {
            assertThat(recheckAfterMinutes(1, ann)).isEqualTo(DENIED);
        }
        assertThat(passwords).hasSize(2);
    }
}

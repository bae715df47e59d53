package io.leveret.node.broker.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.InMemoryDefinitions;
import io.leveret.node.runtime.ManualExecutor;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The chain, the cache and outages, with a directory whose time the test controls. */
class ExternalBackendTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final QueueName QUEUE = QueueName.of("/", "q");

    private final ManualExecutor clock = new ManualExecutor();
    private final InMemoryDefinitions definitions = new InMemoryDefinitions();
    private final Directory directory = new Directory();
    private Duration recheckInterval = Duration.ofSeconds(ChainSettings.DEFAULT_RECHECK_SECONDS);
    private Authenticator authenticator;

    /** It accepts every name with the password "ldap". */
    private static final class Directory implements AuthBackend, Authorizer {
        private final Queue<Runnable> unanswered = new ArrayDeque<>();
        private boolean isFrozen;
        private AccessResult result = AccessResult.ALLOWED;
        private int requests;
        private RuntimeException bug;
        private boolean refusesProbes;

        private <T> CompletionStage<T> answer(Supplier<T> answer) {
            CompletableFuture<T> stage = new CompletableFuture<>();
            unanswered.add(() -> stage.complete(answer.get()));
            if (!isFrozen) {
                answerAll();
            }
            return stage;
        }

        void answerAll() {
            while (!unanswered.isEmpty()) {
                unanswered.remove().run();
            }
        }

        @Override
        public String name() {
            return LDAP;
        }

        @Override
        public CompletionStage<LoginResult> authenticate(String user, byte[] password, Consumer<String> notes) {
            requests++;
            if (bug != null) {
                throw bug;
            }
            return answer(() -> new String(password, UTF_8).equals("ldap")
                    ? new LoginResult.Accepted(
                            new Account(new UserName(user), List.of("monitoring"), Account.NEVER, List.of()))
                    : new LoginResult.Refused("wrong"));
        }

        @Override
        public Authorizer authorizerFor(Account account) {
            return this;
        }

        @Override
        public Boolean checkLocally(AccessCheck accessCheck) {
            return null;
        }

        @Override
        public CompletionStage<AccessResult> verifyAccess(
                AccessCheck accessCheck, boolean isAwaited, Consumer<String> notes) {
            requests++;
            if (bug != null) {
                throw bug;
            }
            return answer(() -> result);
        }

        @Override
        public CompletionStage<Void> probe() {
            return refusesProbes
                    ? CompletableFuture.failedFuture(new BackendUnavailableException(LDAP, "no probes"))
                    : answer(() -> null);
        }

        @Override
        public Duration timeout() {
            return Duration.ofSeconds(5);
        }
    }

    private void start(boolean isCached, String... chain) {
        definitions.agree(new DefinitionChange.PutUser(new UserDefinition(
                new UserName("ann"),
                PasswordHash.of("internal", new byte[4]),
                PasswordHash.SHA_256,
                List.of("administrator"))));
        ChainSettings settings = new ChainSettings(
                Stream.of(chain).map(ChainLink::parse).toList(),
                Map.of("ldap", time -> directory),
                isCached ? Set.of("ldap") : Set.of(),
                Duration.ofSeconds(15),
                false,
                Duration.ZERO,
                Set.of("guest"),
                recheckInterval);
        authenticator = new Authenticator(new Permissions(definitions), Runnable::run, settings, clock, clock);
    }

    private CompletableFuture<Login> logIn(String user, String password) {
        return authenticator.logIn(user, password.getBytes(UTF_8), HERE).toCompletableFuture();
    }

    private PermissionChecker rights(String user, String password) {
        return authenticator.checkerFor(logIn(user, password).getNow(null));
    }

    private String fault() {
        return authenticator.externalBackends().get(0).failureReason();
    }

    /** The first request times out, and so does the probe after it. */
    private void outage() {
        directory.isFrozen = true;
        CompletableFuture<Login> first = logIn("bob", "ldap");
        clock.advanceMillis(11_000);
        assertThatThrownBy(() -> first.getNow(null)).hasCauseInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void oneNameIsTwoUsers() {
        start(false, "internal", "ldap");
        assertThat(rights("ann", "internal").tags()).containsExactly("administrator");
        assertThat(rights("ann", "ldap").tags()).containsExactly("monitoring");
        assertThatThrownBy(() -> rights("ann", "ldap").checkAdministrator("it"))
                .isInstanceOf(AccessRefusedException.class);
        assertThat(logIn("ann", "other")).isCompletedWithValue(null);
    }

    @Test
    void aSplitEntryNeedsBothBackendsAndAddsTheirTags() {
        start(false, "ldap+internal");
        assertThat(rights("ann", "ldap").tags()).containsExactly("monitoring", "administrator");
        assertThatThrownBy(() -> rights("ann", "ldap").checkReadQueue(QUEUE))
                .isInstanceOf(AccessRefusedException.class);
        assertThat(logIn("ann", "internal")).isCompletedWithValue(null);
        assertThat(logIn("bob", "ldap")).isCompletedWithValue(null);
    }

    @Test
    void aLoopbackUserIsRefusedBeforeAnyBackendSeesThePassword() throws Exception {
        start(false, "ldap");
        InetAddress far = InetAddress.getByAddress(new byte[] {10, 0, 0, 1});
        for (String name : List.of("guest", "GUEST ", "\uff47uest\u00a0")) {
            assertThat(authenticator.logIn(name, "ldap".getBytes(UTF_8), far).toCompletableFuture())
                    .isCompletedWithValue(null);
        }
        assertThat(directory.requests).isZero();
    }

    @Test
    void equalLoginsShareARequestButOnlyTheCacheKeepsTheAnswer() {
        start(false, "ldap");
        directory.isFrozen = true;
        List<CompletableFuture<Login>> logins =
                IntStream.range(0, 1_000).mapToObj(each -> logIn("bob", "ldap")).toList();
        CompletableFuture<Login> wrong = logIn("bob", "other");
        directory.answerAll();
        assertThat(logins).allMatch(each -> each.getNow(null) != null);
        assertThat(wrong).isCompletedWithValue(null);
        logIn("bob", "ldap");
        assertThat(directory.requests).isEqualTo(3);
    }

    @Test
    void theCacheKeepsGrantsForItsTimeAndNoRefusals() {
        start(true, "ldap");
        for (int i = 0; i < 3; i++) {
            rights("bob", "ldap").checkReadQueue(QUEUE);
            assertThat(logIn("bob", "other")).isCompletedWithValue(null);
        }
        assertThat(directory.requests).isEqualTo(2 + 3);
        clock.advanceMillis(15_000);
        directory.result = AccessResult.DENIED;
        assertThatThrownBy(() -> rights("bob", "ldap").checkReadQueue(QUEUE))
                .isInstanceOf(AccessRefusedException.class);
    }

    @Test
    void anOutageRefusesAtOnceCountsAsNoWrongPasswordAndLetsInternalUsersIn() {
        start(false, "ldap", "internal");
        assertThat(fault()).isNull();
        outage();
        for (int i = 0; i < 300; i++) {
            assertThatThrownBy(() -> logIn("bob", "ldap").getNow(null))
                    .hasMessageContaining("backend 'ldap' is unavailable");
        }
        assertThat(authenticator.throttle().delayNanos("bob", HERE, clock.nanoTime()))
                .isZero();
        assertThat(logIn("ann", "internal")).isCompletedWithValue(new Login(new UserName("ann")));
        assertThat(fault()).isNotNull();

        directory.isFrozen = false;
        clock.advanceMillis(7_000);
        assertThat(fault()).isNull();
        assertThat(logIn("bob", "ldap").getNow(null)).isNotNull();
    }

    @Test
    void duringAnOutageGuessesAtAnInternalPasswordStillCount() {
        start(false, "ldap", "internal");
        outage();
        IntStream.range(0, 50).forEach(each -> logIn("ann", "guess" + each));
        assertThat(authenticator.throttle().delayNanos("ann", HERE, clock.nanoTime()))
                .isPositive();
    }

    @Test
    void anOutageIsNoticedWithoutAnyLogin() {
        start(false, "ldap");
        directory.isFrozen = true;
        clock.advanceMillis(40_000);
        assertThat(fault()).isNotNull();
    }

    @Test
    void oneFailedRequestShowsInTheHealthButLocksNobodyOutAndQuotesNothing() {
        start(false, "ldap");
        directory.bug = new IllegalStateException("sesame");
        assertThatThrownBy(() -> logIn("odd", "sesame").getNow(null)).hasMessageNotContaining("sesame");
        assertThat(fault()).contains("IllegalStateException").doesNotContain("sesame");
        directory.bug = null;
        assertThat(logIn("bob", "ldap").getNow(null)).isNotNull();
        assertThat(fault()).isNull();
    }

    @Test
    void aServiceThatOnlyFailsItsProbesStillGetsLogins() {
        directory.refusesProbes = true;
        start(false, "ldap");
        assertThat(fault()).isEqualTo("no probes");
        assertThat(logIn("bob", "ldap").getNow(null)).isNotNull();
    }

    @Test
    void steadyClientsCauseFewChecksAtDifferentTimesAndNeverWait() {
        start(false, "ldap");
        List<PermissionChecker> clients = IntStream.range(0, 100)
                .mapToObj(i -> rights("user" + i, "ldap"))
                .toList();
        clients.forEach(client -> client.checkReadQueue(QUEUE));
        directory.requests = 0;
        directory.isFrozen = true;
        for (int second = 1; second < 300; second++) {
            int before = directory.requests;
            clock.advanceMillis(1_000);
            clients.forEach(client -> client.checkReadQueue(QUEUE));
            directory.answerAll();
            assertThat(directory.requests - before).isLessThanOrEqualTo(second < 150 ? 0 : 3);
        }
        assertThat(directory.requests).isEqualTo(100);
    }

    private void readEveryMinute(PermissionChecker client, int minutes) {
        for (int minute = 0; minute < minutes; minute++) {
            clock.advanceMillis(60_000);
            client.checkReadQueue(QUEUE);
        }
    }

    private PermissionChecker runningClient() {
        start(false, "ldap");
        PermissionChecker client = rights("bob", "ldap");
        client.checkReadQueue(QUEUE);
        return client;
    }

    @Test
    void aBusyClientLosesARevokedPermissionWithinTheInterval() {
        PermissionChecker client = runningClient();
        directory.result = AccessResult.DENIED;
        assertThatThrownBy(() -> readEveryMinute(client, 5)).isInstanceOf(AccessRefusedException.class);
    }

    @Test
    void anIdleClientWaitsForTheCheckOfAnExpiredGrant() {
        PermissionChecker client = runningClient();
        clock.advanceMillis(301_000);
        directory.isFrozen = true;
        directory.result = AccessResult.DENIED;
        assertThatThrownBy(() -> client.checkReadQueue(QUEUE)).isInstanceOf(AuthorizationPendingException.class);
        directory.answerAll();
        assertThatThrownBy(() -> client.checkReadQueue(QUEUE)).isInstanceOf(AccessRefusedException.class);
    }

    @Test
    void anOutageTakesNoGrantFromABusyOrIdleClientAndGivesNoNewOne() {
        PermissionChecker client = runningClient();
        outage();
        readEveryMinute(client, 20);
        clock.advanceMillis(3_600_000);
        client.checkReadQueue(QUEUE);
        assertThatThrownBy(() -> client.checkDeleteQueue(QUEUE))
                .isInstanceOf(AccessRefusedException.class)
                .hasMessageContaining("backend 'ldap' is unavailable");

        directory.isFrozen = false;
        directory.result = AccessResult.DENIED;
        assertThatThrownBy(() -> readEveryMinute(client, 5)).hasMessageEndingWith("refused for user 'bob'");
    }

    @ParameterizedTest
    @ValueSource(ints = {240, 301})
    void aFailedCheckIsRepeatedWithinSeconds(int ageSeconds) {
        PermissionChecker client = runningClient();
        clock.advanceMillis(ageSeconds * 1_000L);
        directory.bug = new IllegalStateException();
        client.checkReadQueue(QUEUE);

        directory.bug = null;
        directory.result = AccessResult.DENIED;
        clock.advanceMillis(3_000);
        assertThatThrownBy(() -> client.checkReadQueue(QUEUE)).isInstanceOf(AccessRefusedException.class);
    }

    @Test
    void aFailedCheckRenewsAnExpiredGrantOnlyBriefly() {
        PermissionChecker client = runningClient();
        clock.advanceMillis(301_000);
        directory.bug = new IllegalStateException();
        client.checkReadQueue(QUEUE);

        directory.bug = null;
        directory.isFrozen = true;
        clock.advanceMillis(5_000);
        assertThatThrownBy(() -> client.checkReadQueue(QUEUE)).isInstanceOf(AuthorizationPendingException.class);
    }

    @Test
    void failingChecksBackOff() {
        PermissionChecker client = runningClient();
        directory.bug = new IllegalStateException();
        directory.requests = 0;
        for (int second = 0; second < 900; second++) {
            clock.advanceMillis(1_000);
            client.checkReadQueue(QUEUE);
        }
        assertThat(directory.requests).isBetween(8, 12);
    }

    @Test
    void anUnverifiableLoginKeepsOnlyTheGrantsInSteadyUse() {
        PermissionChecker client = runningClient();
        directory.result = AccessResult.UNVERIFIABLE;
        readEveryMinute(client, 20);
        assertThat(fault()).isNull();
        assertThatThrownBy(() -> client.checkDeleteQueue(QUEUE)).isInstanceOf(AccessRefusedException.class);
        clock.advanceMillis(301_000);
        assertThatThrownBy(() -> client.checkReadQueue(QUEUE)).isInstanceOf(AccessRefusedException.class);
    }

    @Test
    void aConnectionKeepsItsMostRecentGrants() {
        PermissionChecker client = runningClient();
        for (int i = 0; i < 1_000; i++) {
            client.checkReadQueue(QueueName.of("/", "q" + i));
            client.checkReadQueue(QUEUE);
        }
        assertThat(directory.requests).isEqualTo(1_002);
        client.checkReadQueue(QueueName.of("/", "q0"));
        assertThat(directory.requests).isEqualTo(1_003);
    }

    @Test
    void theCacheKeepsALoginForEachVhost() {
        start(true, "ldap");
        for (String vhost : List.of("a", "b", "a")) {
            authenticator.logIn(
                    new LoginChain.Attempt("bob", "ldap".getBytes(UTF_8), HERE, new VhostName(vhost)), link -> true);
        }
        assertThat(directory.requests).isEqualTo(2);
    }

    @Test
    void aCommandWithSeveralQuestionsEndsWithASlowBackend() {
        recheckInterval = Duration.ofSeconds(1);
        start(false, "ldap");
        PermissionChecker rights = rights("bob", "ldap");
        directory.isFrozen = true;
        Runnable command = () -> rights.checkDeclareQueue(QUEUE, Map.of("x-dead-letter-exchange", "x"));
        for (int question = 0; question < 3; question++) {
            assertThatThrownBy(command::run).isInstanceOf(AuthorizationPendingException.class);
            clock.advanceMillis(4_000);
            directory.answerAll();
        }
        assertThatCode(command::run).doesNotThrowAnyException();
    }
}

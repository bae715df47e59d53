package io.leveret.node.crosscluster;

import static io.leveret.node.crosscluster.SimulatedSite.FIRST;
import static io.leveret.node.crosscluster.SimulatedSite.SECOND;
import static io.leveret.node.crosscluster.SimulatedSite.VHOST;

import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.setaside.SetAsideQueue;
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Both production ends of a replication link, between two sites with several queues. Users work at the active site, even
 * between two calls of a round, and it loses nodes and disks, and is set back. One seed determines everything: the threads of
 * the link run one at a time. After each round it checks I12 and I13 by the bodies.
 */
public final class SimulatedPair implements ActiveClusterClient, Randomness {
    private static final int ROUNDS = 120;
    private static final int REST_ROUNDS = 300;

    /** How often each thing has happened. */
    public final Map<String, Integer> coverage = new HashMap<>();

    private final Random random;
    private final boolean isTraced;
    private final boolean hasAccidents;
    private final ManualExecutor clock = new ManualExecutor();
    private final SimulatedSite active = new SimulatedSite();
    private final SimulatedSite passive = new SimulatedSite();
    private final SimulatedUsers users;
    private final SetAsideStore setAside;
    private final LocalVhost local;
    private final List<SimulatedSite.Disks> backups = new ArrayList<>();

    /** The {@link SimulatedSite#facts} of the active site, and when each last began or ended to hold. */
    private Set<String> facts = Set.of();

    private final Map<String, Long> changedAt = new HashMap<>();
    private final Set<String> everCopied = new HashSet<>();

    /** Bodies that have left a queue before they were copied there, until the copy has found them again. */
    private final Set<String> outOfSight = new HashSet<>();

    private final Set<String> readIds = new HashSet<>();
    private final Set<String> setAsideBodies = new HashSet<>();
    private LinkServer server;
    private @Nullable LinkSession run;
    private LinkStatus status = LinkStatus.NONE;
    private boolean isFaulty;

    private SimulatedPair(long seed, boolean isTraced, Path directory) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.isTraced = isTraced;
        this.hasAccidents = random.nextInt(4) != 0;
        this.users = new SimulatedUsers(active, random);
        this.setAside = new SetAsideStore(directory, clock);
        this.local = new LocalVhost(services(passive), VHOST);
        this.server = new LinkServer(services(active));
    }

    /** @throws IllegalStateException if an invariant does not hold */
    public static SimulatedPair run(long seed, boolean isTraced) {
        try {
            Path directory = Files.createTempDirectory("pair");
            SimulatedPair pair = new SimulatedPair(seed, isTraced, directory);
            try {
                pair.run();
                return pair;
            } finally {
                pair.server.close();
                pair.active.close();
                pair.passive.close();
                FileTree.delete(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void run() throws IOException {
        active.boot(SECOND, false);
        followAnew();
        rest();
        isFaulty = true;
        for (int round = 0; round < ROUNDS; round++) {
            boolean isOutage = random.nextInt(12) == 0;
            if (isOutage) {
                disconnect();
            }
            for (int left = random.nextInt(isOutage ? 80 : 5); left > 0; left--) {
                step();
            }
            if (hasAccidents && random.nextInt(isOutage ? 2 : 15) == 0) {
                accident();
            }
            round();
        }
        isFaulty = false;
        if (!active.image().isLive(SECOND)) {
            active.boot(SECOND, false);
            observe();
        }
        rest();
        if (!hasAccidents && !setAsideBodies.isEmpty()) {
            throw new IllegalStateException("I13 nothing was lost, but " + setAsideBodies + " are set aside");
        }
        coverage.put("dead letters", users.deadLetters);
        coverage.put("set aside", setAsideBodies.size());
    }

    private void rest() throws IOException {
        long since = clock.currentTimeMillis();
        for (int round = 0; until() <= since; round++) {
            if (round == REST_ROUNDS) {
                throw new IllegalStateException("I12 the copy does not catch up: " + status);
            }
            round();
        }
    }

    private LinkServices services(SimulatedSite site) {
        LinkServices.LeaderDispatcher leaders = (image, vhost, calls, isTaking) -> {
            List<QueueCopyResponse> answers = new ArrayList<>();
            calls.forEach(each -> {
                if (isFaulty && random.nextInt(3) == 0) {
                    step();
                }
                // A small budget makes a backlog of a few messages.
                QueueCopyResponse answer = site.ask(image, each, random.nextInt(1_200));
                trace(each + " -> " + answer);
                answers.add(isFaulty && random.nextInt(80) == 0 ? new QueueCopyResponse.Refused("no answer") : answer);
            });
            return CompletableFuture.completedFuture(answers);
        };
        return new LinkServices(
                site.store(), leaders, setAside, new MessagePool(() -> 0), () -> null, clock, clock, this);
    }

    private void step() {
        users.step();
        observe();
    }

    private void observe() {
        clock.advanceMillis(1);
        Set<String> before = facts;
        facts = active.facts();
        for (String each : facts) {
            if (!before.contains(each)) {
                trace("+ " + each);
                changedAt.put(each, clock.currentTimeMillis());
            }
        }
        for (String each : before) {
            if (!facts.contains(each)) {
                trace("- " + each);
                changedAt.put(each, clock.currentTimeMillis());
                if (each.contains(" as ") && !everCopied.contains(each)) {
                    outOfSight.add(body(each));
                }
            }
        }
    }

    private static String body(String fact) {
        return fact.substring(0, fact.indexOf(" as "));
    }

    private void accident() {
        ClusterNode second = active.image().node(SECOND);
        int chance = random.nextInt(10);
        if (second == null || (!second.isLive() && chance < 6)) {
            count(chance < 3 ? "empty disks" : "returns");
            active.boot(SECOND, chance < 3);
        } else if (!second.isLive()) {
            count("forgotten nodes");
            active.apply(new ClusterCommand.ForgetNode(SECOND));
        } else if (chance < 3) {
            count("failures");
            active.apply(new ClusterCommand.NodeDown(SECOND, second.boot()));
        } else if (chance < 6 || backups.isEmpty()) {
            backups.add(active.disks());
        } else {
            boolean isSetBack = chance > 6;
            count(isSetBack ? "roll-backs" : "restarts");
            restart(
                    isSetBack
                            ? backups.get(backups.size() - 1 - random.nextInt(Math.min(2, backups.size())))
                            : active.disks());
        }
        observe();
        for (int left = random.nextInt(2) * random.nextInt(60); left > 0; left--) {
            step();
        }
    }

    private void restart(SimulatedSite.Disks disks) {
        disconnect();
        server.close();
        active.replace(disks);
        server = new LinkServer(services(active));
        active.boot(FIRST, false);
        active.boot(SECOND, false);
        for (int left = random.nextInt(2) * 30; left > 0; left--) {
            server.handle(VHOST, new LinkRequest.Mark("another follower").encode())
                    .toCompletableFuture()
                    .join();
        }
    }

    /** As {@code passive follow --force} does. */
    private void followAnew() throws LinkException {
        local.updateState((current, image) -> current.with(VhostReplicationState.Role.PASSIVE)
                .with(VhostReplicationState.Pair.NONE)
                .with(VhostReplicationState.Progress.NOTHING));
    }

    /** Sometimes the node of the link has died, and another one knows only what is stored. */
    private void disconnect() {
        try {
            if (random.nextBoolean()) {
                status = LinkStatus.NONE;
            } else if (run != null) {
                run.storeProgress();
            }
            run = null;
        } catch (LinkException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void round() throws IOException {
        clock.advanceMillis(100);
        try {
            run = run == null ? new LinkSession(local, local.replication(), this, status) : run;
            run.runRound();
            status = new LinkStatus(
                    run.replicator().syncedUntilMillis(),
                    clock.currentTimeMillis(),
                    run.replicator().progress(),
                    0,
                    run.error());
        } catch (LinkException e) {
            trace("the link is down: " + e.getMessage());
            status = status.withError(e.getMessage());
            disconnect();
            if (e.getMessage().contains("older than the copy here")) {
                count("stops");
                check();
                followAnew();
            }
        }
        check();
    }

    /** By the lag that an operator sees; 0 if the copy is not complete. */
    private long until() {
        long now = clock.currentTimeMillis();
        Long lag = status.toView(VHOST, local.replication(), null, null, now)
                .link()
                .lagMillis();
        return lag == null ? 0 : now - lag;
    }

    private void check() throws IOException {
        Set<String> copied = passive.facts();
        everCopied.addAll(copied);
        copied.stream()
                .filter(each -> each.contains(" as ") && facts.contains(each))
                .forEach(each -> outOfSight.remove(body(each)));
        readSetAside();
        long until = until();
        trace("complete until " + until + ": "
                + copied.stream().filter(each -> each.contains(" as ")).toList());
        if (until == 0) {
            return;
        }
        coverage.merge("lags checked", 1, Integer::sum);
        changedAt.forEach((fact, millis) -> {
            boolean isExcused = facts.contains(fact) && (outOfSight.contains(fact) || setAsideBodies.contains(fact));
            if (millis < until && !isExcused && facts.contains(fact) != copied.contains(fact)) {
                throw new IllegalStateException("I12 the copy is complete until " + until + ", but "
                        + (copied.contains(fact) ? "still has " : "lacks ") + fact + " of " + millis);
            }
        });
        for (String each : everCopied) {
            boolean isKept = copied.contains(each) || setAsideBodies.contains(each);
            boolean isBody = each.startsWith(SimulatedUsers.BODY) && !each.contains(" as ");
            if (isBody && !isKept && !users.removed.contains(each) && !outOfSight.contains(each)) {
                throw new IllegalStateException("I13 the copy has dropped " + each + ", which nobody has removed");
            }
        }
    }

    private void readSetAside() throws IOException {
        for (SetAsideQueue each : setAside.list()) {
            if (readIds.add(each.id())) {
                setAside.read(each, new SetAsideStore.Cursor(0, 0))
                        .messages()
                        .forEach(storedMessage -> setAsideBodies.add(SimulatedQueue.body(storedMessage.message())));
            }
        }
    }

    private void count(String event) {
        trace(event);
        coverage.merge(event, 1, Integer::sum);
    }

    private void trace(String line) {
        if (isTraced) {
            System.out.println(clock.currentTimeMillis() + " " + line);
        }
    }

    @Override
    public LinkResponse send(LinkRequest request) throws LinkException {
        byte[] answer =
                server.handle(VHOST, request.encode()).toCompletableFuture().join();
        if (isFaulty && random.nextInt(40) == 0) {
            throw new LinkException("the connection broke");
        }
        return LinkResponse.decode(answer);
    }

    @Override
    public void deleteUnused(String queue) {
        throw new IllegalStateException("there is no link of release 0.3.0");
    }

    @Override
    public void fill(byte[] bytes) {
        random.nextBytes(bytes);
    }

    @Override
    public long nextLong() {
        return random.nextLong();
    }
}

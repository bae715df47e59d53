package io.leveret.node.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs a journal step by step in one thread, on a disk that loses unsynced data, and crashes it at random operations,
 * also during recovery. A crash is a power cut, or a kill, which leaves unsynced data to the next power cut. A restart
 * must find the state of one moment, which is not older than the last durable position. Every body must be there, and
 * nothing may be reported as corrupt.
 */
class JournalCrashTest {
    private static final int SEEDS = 60;
    private static final int CRASHES = 12;

    private record Event(long position, long after) {}

    private static final class World {
        final Random random;
        final long seed;
        final SimulatedStorage storage;
        final JournalSettings settings;
        final List<Event> history = new ArrayList<>();
        final Map<Long, Long> nextId = new HashMap<>();
        long idMax;
        final int publishes;
        long fingerprintBase;
        FileJournal journal;
        StreamOwner owner;

        World(long seed) {
            this.seed = seed;
            random = new Random(seed);
            // The share of publishes among 100 actions. Publishes and settles together are 65.
            publishes = 33 + random.nextInt(8);
            storage = new SimulatedStorage(random);
            settings = new JournalSettings(
                    4096 << random.nextInt(3), 1 + random.nextInt(3), 8192, 1 << 20, 16384, 1 << 30, 1000);
        }

        void start() {
            journal = new FileJournal(storage, settings, new ManualClock(), (what, cause) -> {
                throw new AssertionError(what, cause);
            });
            owner = new StreamOwner(journal);
            RecoveryReport report = journal.recover(owner);
            assertThat(report.corruptStreams())
                    .as("damaged streams, seed %d: %s", seed, owner.corrupt)
                    .isZero();
            assertThat(report.hasUnattributedCorruption())
                    .as("damage, seed %d", seed)
                    .isFalse();
            assertThat(owner.missing()).as("missing records, seed %d", seed).isZero();
            assertThat(owner.strays)
                    .as("settles without a message, seed %d", seed)
                    .isZero();
            journal.setReclaimHandler(owner);
        }

        void note(long position, long change) {
            history.add(new Event(position, fingerprintAt(history.size()) + change));
        }

        void act() {
            long stream = 1 + random.nextInt(5);
            TreeMap<Long, Long> ids = owner.live.getOrDefault(stream, new TreeMap<>());
            int choice = random.nextInt(100);
            if (choice < publishes) {
                long id = nextId.merge(stream, 1L, Long::sum);
                idMax = Math.max(idMax, id);
                int bytes = random.nextInt(50) == 0 ? random.nextInt(20_000) : random.nextInt(300);
                note(owner.publish(stream, id, bytes), owner.fingerprint(stream, id));
            } else if (choice < 65) {
                if (!ids.isEmpty()) {
                    long id = random.nextInt(4) == 0 ? ids.lastKey() : ids.firstKey();
                    note(owner.settle(stream, id), -owner.fingerprint(stream, id));
                }
            } else if (choice < 66 && random.nextInt(3) == 0) {
                owner.drop(stream);
                if (random.nextBoolean()) {
                    // Uses the same ids again for other messages.
                    nextId.remove(stream);
                }
                history.add(new Event(journal.end() - 1, owner.fingerprint()));
            } else if (choice < 72) {
                journal.commit();
            } else if (choice < 84) {
                journal.writeStep();
            } else if (choice < 92) {
                for (int step = random.nextInt(5); step >= 0; step--) {
                    journal.backgroundStep();
                }
            } else if (choice < 96) {
                Runnable task = owner.inbox.poll();
                for (int step = random.nextInt(8); task != null; step--) {
                    task.run();
                    task = step > 0 ? owner.inbox.poll() : null;
                }
            } else if (choice < 98) {
                journal.readStep();
            } else {
                readSome();
            }
        }

        void readSome() {
            List<Long> streams = new ArrayList<>(owner.live.keySet());
            if (streams.isEmpty()) {
                return;
            }
            long stream = streams.get(random.nextInt(streams.size()));
            check(stream, new TreeMap<>(owner.live.get(stream)));
        }

        void check(long stream, TreeMap<Long, Long> ids) {
            List<Long> order = new ArrayList<>(ids.keySet());
            long[] positions = order.stream().mapToLong(ids::get).toArray();
            journal.read(stream, positions, new BodyCheck(stream, order, "seed " + seed));
        }

        void readAll() {
            owner.live.forEach((stream, ids) -> check(stream, ids));
            while (journal.readStep() == 0) {
                // Each step answers one read.
            }
        }

        /** Finds the moment whose state was recovered, and forgets all later actions. */
        void compare(long durable) {
            long found = owner.fingerprint();
            int kept = 0;
            while (kept < history.size() && history.get(kept).position < durable) {
                kept++;
            }
            int moment = kept;
            while (moment <= history.size() && fingerprintAt(moment) != found) {
                moment++;
            }
            assertThat(moment)
                    .as("no moment since the last durable position has the recovered state, seed %d", seed)
                    .isLessThanOrEqualTo(history.size());
            history.clear();
            fingerprintBase = found;
        }

        long fingerprintAt(int count) {
            return count == 0 ? fingerprintBase : history.get(count - 1).after;
        }

        void recoverFrom(long durable) {
            boolean isUp = false;
            while (!isUp) {
                if (random.nextBoolean()) {
                    storage.restart();
                } else {
                    storage.restartProcess();
                }
                if (random.nextInt(3) == 0) {
                    storage.crashAfter(random.nextInt(30));
                }
                try {
                    start();
                    isUp = true;
                } catch (SimulatedStorage.Crash e) {
                    // The journal crashed during recovery. The next start tries again.
                }
            }
            compare(durable);
            // The crash may have undone a drop, so the stream must not use old ids again.
            for (long stream = 1; stream <= 5; stream++) {
                nextId.put(stream, idMax);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aRestartFindsTheStateOfOneMomentSinceTheLastDurablePosition(int part) {
        for (int seed = part * SEEDS; seed < (part + 1) * SEEDS; seed++) {
            live(seed);
        }
    }

    private static void live(int seed) {
        World world = new World(seed);
        world.start();
        for (int crash = 0; crash < CRASHES; crash++) {
            world.storage.failForSpace(seed % 3 == 0 ? 0.02 : 0);
            world.storage.crashAfter(world.random.nextInt(100 << world.random.nextInt(5)));
            try {
                while (true) {
                    world.act();
                }
            } catch (SimulatedStorage.Crash e) {
                world.storage.failForSpace(0);
                world.recoverFrom(world.journal.durablePosition());
                world.readAll();
            }
        }
    }
}

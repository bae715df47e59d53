package io.leveret.node.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.SourceHash;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Corrupts journal files at random: a flipped bit, a page of zeros, or a truncated file. After a restart
 * every message whose own record was not hit is there, whatever else was hit.
 */
class RandomCorruptionTest {
    private static final int RUNS = Integer.getInteger("damage.runs", 60);
    private static final int PAGE = 512;

    /** The corrupt range of one file. */
    private record Hit(String file, long from, long until) {
        boolean isOn(long position, int bodyBytes) {
            String name = Positions.isInSegment(position)
                    ? Segment.dataName(Positions.fileNumber(position))
                    : WalFile.name(Positions.fileNumber(position));
            long start = Positions.offset(position);
            long end = start + RecordFraming.HEADER_BYTES + 12 + bodyBytes;
            return name.equals(file) && start < until && end > from;
        }
    }

    private static final class World {
        final Random random;
        final Path directory;
        final SteppedJournal journal;
        final Map<Long, Map<Long, Integer>> sizes = new HashMap<>();
        /** The streams that have an owner. One that is removed and added again has a new number. */
        final List<Long> streams = new ArrayList<>();

        long nextStream;

        World(long seed, Path directory) throws IOException {
            random = new Random(seed);
            this.directory = directory;
            JournalSettings settings = new JournalSettings(
                    4096 << random.nextInt(4), 1 + random.nextInt(4), 8192, 1 << 20, 16384, 1 << 30, 1000);
            journal = new SteppedJournal(new DiskStorage(directory, 20), settings);
            for (int i = 1 + random.nextInt(20); i > 0; i--) {
                streams.add(++nextStream);
            }
        }

        void act() {
            int at = random.nextInt(streams.size());
            long stream = streams.get(at);
            TreeMap<Long, Long> ids = journal.owner.live.getOrDefault(stream, new TreeMap<>());
            int choice = random.nextInt(100);
            if (choice < 60) {
                Map<Long, Integer> published = sizes.computeIfAbsent(stream, each -> new HashMap<>());
                long id = published.size() + 1;
                int bytes = random.nextInt(30) == 0 ? random.nextInt(9000) : random.nextInt(400);
                published.put(id, bytes);
                journal.owner.publish(stream, id, bytes);
            } else if (choice < 85 && !ids.isEmpty()) {
                journal.owner.settle(stream, random.nextBoolean() ? ids.firstKey() : ids.lastKey());
            } else if (choice < 88) {
                journal.owner.drop(stream);
                streams.set(at, ++nextStream);
            } else if (choice < 90) {
                journal.sync();
            } else if (choice < 91) {
                journal.settleDown();
            }
        }

        Hit corrupt() throws IOException {
            List<Path> files;
            try (Stream<Path> all = Files.list(directory)) {
                files = all.filter(each -> each.getFileName().toString().matches("(log|segment|index|manifest)-.*"))
                        .sorted()
                        .toList();
            }
            Path hurt = files.get(random.nextInt(files.size()));
            String name = hurt.getFileName().toString();
            try (RandomAccessFile file = new RandomAccessFile(hurt.toFile(), "rw")) {
                long at = (long) (random.nextDouble() * file.length());
                switch (random.nextInt(3)) {
                    case 0 -> {
                        file.seek(at);
                        int old = file.read();
                        file.seek(at);
                        file.write(old ^ 1 << random.nextInt(8));
                        return new Hit(name, at, at + 1);
                    }
                    case 1 -> {
                        long page = at / PAGE * PAGE;
                        int bytes = (int) Math.min(PAGE, file.length() - page);
                        file.seek(page);
                        file.write(new byte[bytes]);
                        return new Hit(name, page, page + bytes);
                    }
                    default -> {
                        file.setLength(at);
                        return new Hit(name, at, Long.MAX_VALUE);
                    }
                }
            }
        }

        /** What is live, without the messages that were hit. */
        Map<Long, List<Long>> unharmed(Hit hit) {
            Map<Long, List<Long>> expected = new TreeMap<>();
            for (long stream : streams) {
                journal.owner.live.getOrDefault(stream, new TreeMap<>()).forEach((id, position) -> {
                    if (!hit.isOn(position, sizes.get(stream).get(id))) {
                        expected.computeIfAbsent(stream, each -> new ArrayList<>())
                                .add(id);
                    }
                });
            }
            return expected;
        }

        void check(Map<Long, List<Long>> expected, String context) {
            expected.forEach((stream, ids) -> {
                TreeMap<Long, Long> found = journal.owner.live.getOrDefault(stream, new TreeMap<>());
                assertThat(found.keySet()).as("%s, stream %d", context, stream).containsAll(ids);
                long[] positions = ids.stream().mapToLong(found::get).toArray();
                BodyCheck bodies = new BodyCheck(stream, ids, context);
                journal.journal.read(stream, positions, bodies);
                while (journal.journal.readStep() == 0) {
                    // Each step answers one read.
                }
                assertThat(bodies.seen).as(context).isEqualTo(ids.size());
            });
        }
    }

    @Test
    void everyMessageThatWasNotHitIsReadBack(@TempDir Path directory) throws IOException {
        long first = Long.getLong("damage.seed", SourceHash.value());
        System.out.println("damage.seed=" + first);
        for (long seed = first; seed < first + RUNS; seed++) {
            run(seed, directory.resolve("" + seed));
        }
    }

    private static void run(long seed, Path directory) throws IOException {
        World world = new World(seed, directory);
        for (int action = world.random.nextInt(800); action >= 0; action--) {
            world.act();
        }
        world.journal.sync();
        boolean isStopped = world.random.nextBoolean();
        if (isStopped) {
            world.journal.journal.close();
        }
        Hit hit = world.corrupt();
        Map<Long, List<Long>> expected = world.unharmed(hit);
        String context = "-Ddamage.seed=" + seed + ", " + hit + (isStopped ? " after a stop" : " after a kill");

        world.journal.start();
        world.check(expected, context);

        // The corrupt file is reclaimed, and nothing is lost with it.
        world.journal.settleDown();
        world.check(expected, context + ", released");
        world.journal.restart();
        world.check(expected, context + ", started again");
        assertThat(world.journal.fatal).as(context).isEmpty();
        world.journal.journal.close();
    }
}

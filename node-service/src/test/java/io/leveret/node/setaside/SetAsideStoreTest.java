package io.leveret.node.setaside;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leveret.node.broker.message.Message;
import io.leveret.node.runtime.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetAsideStoreTest {
    private static final int MESSAGES = 2000;

    @TempDir
    Path data;

    private SetAsideStore directory;
    private Path file;
    private int recordBytes;

    @BeforeEach
    void fill() throws IOException {
        directory = new SetAsideStore(data, new SystemClock());
        List<SetAsideStore.StoredMessage> all = IntStream.range(0, MESSAGES)
                .mapToObj(i ->
                        new Message("", "q", new byte[2], "%050d".formatted(i).getBytes(UTF_8), true))
                .map(each -> new SetAsideStore.StoredMessage(each, Long.MAX_VALUE))
                .toList();
        directory.add(
                "a1",
                null,
                "a test",
                List.of(all, List.<SetAsideStore.StoredMessage>of()).iterator()::next);
        file = data.resolve("set-aside/a1/messages");
        recordBytes = (int) Files.size(file) / MESSAGES;
    }

    private void read(long skipped, List<Integer> found) throws IOException {
        SetAsideQueue queue = directory.list().get(0);
        SetAsideStore.Page page = directory.read(queue, directory.skip(queue, skipped));
        while (!page.messages().isEmpty()) {
            page.messages()
                    .forEach(each ->
                            found.add(Integer.parseInt(new String(each.message().body(), UTF_8))));
            page = directory.read(queue, page.next());
        }
    }

    @Test
    void corruptionCostsOnlyTheMessagesThatItTouches() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[0] ^= 1;
        bytes[300 * recordBytes + 40] ^= 1;
        Arrays.fill(bytes, 1000 * recordBytes + 7, 1009 * recordBytes + 7, (byte) 0);
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
        List<Integer> intact = IntStream.range(1, MESSAGES - 1)
                .filter(i -> i != 300 && i / 10 != 100)
                .boxed()
                .toList();

        for (int restored : new int[] {0, 500, intact.size()}) {
            List<Integer> found = new ArrayList<>();
            assertThatThrownBy(() -> read(restored, found))
                    .hasMessageContaining("1987 messages are restored, and the other 13 cannot be read");
            assertThat(found).isEqualTo(intact.subList(restored, intact.size()));
        }
    }

    @Test
    void messagesAreCountedIfTheirDescriptionIsCorrupt() throws IOException {
        Files.writeString(file.resolveSibling("queue"), "nonsense");
        byte[] bytes = Files.readAllBytes(file);
        bytes[40] ^= 1;
        Files.write(file, bytes);

        assertThat(directory.list().get(0).messages()).isEqualTo(MESSAGES);
        assertThatThrownBy(() -> read(0, new ArrayList<>())).hasMessageContaining("the other 1 cannot be read");
    }

    @Test
    void monitoringGetsTheLastListWhileTheDirectoryIsBusy() {
        List<SetAsideQueue> known = await().until(directory::listWithTimeout, each -> each != null);
        synchronized (directory) {
            assertThat(directory.listWithTimeout()).hasSize(1).isEqualTo(known);
        }
    }

    @Test
    void whatAKillHasLeftIsDeletedAndNothingElse() throws IOException {
        for (String each : List.of("b2.tmp/messages", "c3.discarded.tmp/queue", "definitions-1.json.tmp")) {
            Path left = data.resolve("set-aside").resolve(each);
            Files.createDirectories(left.getParent());
            Files.writeString(left, "a part");
        }
        directory.addFile("definitions-2.json", new byte[1]);
        directory.deleteLeftovers();
        assertThat(data.resolve("set-aside").toFile().list()).containsExactlyInAnyOrder("a1", "definitions-2.json");
    }

    @Test
    void aCopyInProgressIsNoLeftoverAndAFailedOneLeavesNone() {
        assertThatThrownBy(() -> directory.add("b2", null, "a test", () -> {
                    directory.deleteLeftovers();
                    assertThat(data.resolve("set-aside/b2.tmp")).exists();
                    throw new IllegalStateException("the source has failed");
                }))
                .hasMessage("the source has failed");
        assertThat(data.resolve("set-aside").toFile().list()).containsExactly("a1");
    }

    @Test
    void twoCommandsMayDeleteTheSameMessages() throws IOException {
        SetAsideQueue queue = directory.list().get(0);
        directory.delete(queue);
        directory.delete(queue);
        assertThat(data.resolve("set-aside")).isEmptyDirectory();
    }
}

package io.leveret.ctl.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import io.leveret.ctl.backup.BackupDirectory;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpkeepVerbsTest extends CtlTest {
    private static final String READ = "POST /backup/%2F/q/read?offset=0";
    private static final String WRITE = "POST /backup/%2F/q/restore";
    private static final String PAGE = "{\"messages\":[{\"key\":\"k\"}]}";

    @TempDir
    Path directory;

    @BeforeEach
    void cluster() {
        answers.put(
                "GET /definitions",
                "200 {\"queues\":[{\"vhost\":\"/\",\"name\":\"q\"}],\"parameters\":[{\"component\":\"shovel\"}]}");
        answers.putAll(Map.of(
                "GET /nodes",
                "200 []",
                "GET /queues",
                "200 []",
                "POST /definitions?restore=true&report=true",
                "200 {\"imported\":true,\"counts\":{},\"objects\":[],\"omitted\":0}",
                "POST /definitions?restore=true",
                "204",
                READ,
                "200 " + PAGE,
                WRITE,
                "200 {\"restored\":0,\"held\":0}"));
    }

    /** Makes a backup, and returns the path at which a restore notes its progress. */
    private String backup() throws IOException {
        assertThat(run("backup", directory.toString()).out()).contains("1 messages in 1 queues");
        String mark = "/global-parameters/leveret-restore-"
                + new BackupDirectory(directory).verify().id();
        answers.put("PUT " + mark, "204");
        requests.clear();
        return mark;
    }

    private Run restore() {
        return run("restore", directory.toString());
    }

    @Test
    void shovelsAreRestoredAfterTheMessages() throws IOException {
        backup();
        answers.put(WRITE, "200 {\"restored\":1,\"held\":0}");
        assertThat(restore().out()).contains("Restored 1 messages of queue 'q' in vhost '/'. It holds 0 now");
        assertThat(requests)
                .filteredOn(each -> each.startsWith(WRITE) || each.contains("shovel"))
                .last()
                .asString()
                .contains("shovel");
    }

    @Test
    void aQueueThatDoesNotCountItsMessagesIsNotCalledRestored() throws IOException {
        backup();
        Run run = run("restore", directory.toString(), "--formatter", "json");
        assertThat(run.status()).isNotZero();
        assertThat(run.out()).contains("\"name\":\"q\",\"saved\":1,\"restored\":0");
        assertThat(run.err()).contains("Restored only 0 of 1 messages of queue 'q'");
        assertThat(requests).noneMatch(each -> each.contains("shovel") || each.contains("\"complete\":true"));
    }

    @Test
    void noMessageIsRestoredTwice() throws IOException {
        String mark = backup();
        answers.put(WRITE, "200 {\"restored\":1,\"held\":1}");
        assertThat(restore().err()).contains("it already has messages");
        answers.put("GET " + mark, "200 {\"value\":{\"id\":7,\"queues\":0,\"complete\":false}}");
        assertThat(restore().out()).contains("An earlier restore", "The restore is complete");
        assertThat(requests).anyMatch(each -> each.contains("\"restore\":7"));
        // As release 0.3.0 noted it.
        answers.put("GET " + mark, "200 {\"value\":{\"queues\":1,\"complete\":false}}");
        assertThat(restore().out()).contains("An earlier restore", "The restore is complete");
        answers.put("GET " + mark, "200 {\"value\":{\"queues\":1,\"complete\":true}}");
        assertThat(restore().err()).contains("already restored this backup");
        assertThat(requests).noneMatch(each -> each.contains("\"key\""));
    }

    @Test
    void aLargeMessageIsNotSavedInPart() {
        answers.put(
                READ, "200 {\"messages\":[{\"body\":[\"YQ==\"],\"part\":{\"offset\":0,\"size\":2}}],\"next\":null}");
        answers.put("POST /backup/%2F/q/read?offset=1", "400 {\"reason\":\"its leader changed\"}");
        assertThat(run("backup", directory.toString()).err()).contains("its leader changed");
    }

    @Test
    void aCorruptBackupIsRefusedBeforeAnyChange() throws IOException {
        backup();
        Files.writeString(directory.resolve("queue-1.jsonl"), "[]\n");
        assertThat(restore().err()).contains("queue-1.jsonl does not match its checksum");
        assertThat(requests).isEmpty();
    }

    @Test
    void aBackupThatFailedIsNeitherRestoredNorOverwritten() {
        answers.put(READ, "400 {\"reason\":\"its leader changed\"}");
        assertThat(run("backup", directory.toString()).err()).contains("queue 'q' in vhost '/': its leader changed");
        assertThat(restore().err()).contains("it was not finished");
        assertThat(run("backup", directory.toString()).err()).contains("is not empty: it has an unfinished backup");
    }

    @Test
    void binaryKeysAreNotRestoredIntoAnOlderCluster() {
        answers.put(READ, "200 {\"messages\":[{\"key\":\"??\",\"key_base64\":\"tqk=\"}]}");
        answers.put("GET /feature-flags", "200 []");
        assertThat(run("backup", directory.toString()).status()).isZero();

        assertThat(restore().err()).contains("need the feature flag binary_routing_keys");
        assertThat(requests).last().isEqualTo("GET /feature-flags");
    }

    @Test
    void onlyTheOwnerMayReadABackup() throws IOException {
        backup();
        assertThat(Files.getPosixFilePermissions(directory.resolve(BackupDirectory.DEFINITIONS)))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    /** Like Windows, a zip file has no POSIX permissions, and cannot open a directory. */
    @Test
    void aBackupNeedsNoPosix() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
            BackupDirectory backup = new BackupDirectory(zip.getPath("monday"));
            backup.create();
            backup.write(BackupDirectory.DEFINITIONS, List.of(Map.of()).iterator());
            backup.finish(List.of(), false);
            assertThat(new BackupDirectory(zip.getPath("monday")).verify().queues())
                    .isEmpty();
        }
    }

    @Test
    void aPatternChoosesTheQueues() {
        assertThat(run("backup", directory.toString(), "--queue-pattern", "^other")
                        .out())
                .contains("0 messages");
    }

    @Test
    void drainSaysWhatStaysAndWhatIsLate() {
        answers.put("PUT /node/maintenance", "204");
        answers.put("GET /node/maintenance", "200 {\"staying\":[\"q\"]}");
        assertThat(run("drain").out()).contains("Queue q stays");
        answers.put("GET /node/maintenance", "200 {\"leaders\":2}");
        assertThat(run("drain", "--timeout", "2").err()).contains("still has 2 leaders");
        answers.put("GET /node/maintenance", "200 {\"draining\":false}");
        assertThat(run("drain").err()).contains("the drain was cancelled");
        answers.put("PUT /node/maintenance?sync=true", "204");
        answers.put("GET /node/maintenance?sync=true", "200 {}");
        assertThat(run("drain", "--sync", "--timeout", "2").status()).isZero();
    }

    @Test
    void aQueueThatIsDeletedWhileItIsReadLeavesNoFile() throws IOException {
        answers.put(READ, "200 {\"messages\":[{\"key\":\"k\"}],\"next\":{\"after\":1}}");
        afterRequest = () -> {
            if (requests.get(requests.size() - 1).startsWith(READ)) {
                answers.put(READ, "410");
            }
        };
        assertThat(run("backup", directory.toString()).out())
                .contains("Left out the messages of queue 'q'", "is complete");
        assertThat(new BackupDirectory(directory).verify().queues()).isEmpty();
        assertThat(directory.resolve("queue-1.jsonl")).doesNotExist();
    }

    @Test
    void aQueueThatIsGoneIsDeclaredAgain() throws IOException {
        backup();
        answers.put(WRITE, "410");
        afterRequest = () -> {
            if (requests.stream()
                            .filter(each -> each.startsWith("POST /definitions"))
                            .count()
                    == 2) {
                answers.put(WRITE, "200 {\"restored\":1,\"held\":1}");
            }
        };
        assertThat(restore().out()).contains("Restored 1 messages", "The restore is complete");
    }

    @Test
    void aQueueThatStaysGoneFailsTheRestore() throws IOException {
        backup();
        answers.put(WRITE, "410");
        assertThat(restore().err()).contains("Restored only 0 of 1");
    }

    @Test
    void aTemporaryQueueThatEndsOnceItIsFilledIsNamed() throws IOException {
        answers.put("GET /definitions", """
                200 {"queues":[{"vhost":"/","name":"q","auto_delete":true}]}""");
        backup();
        answers.put(WRITE, "200 {\"restored\":1,\"held\":0}");
        afterRequest = () -> {
            if (requests.stream().filter(each -> each.startsWith(WRITE)).count() == 2) {
                answers.put(WRITE, "410");
            }
        };

        Run run = restore();

        assertThat(run.out()).contains("Restored 1 messages");
        assertThat(run.err()).contains("queue 'q' in vhost '/' is gone again");
    }

    @Test
    void aQueueThatKeepsExpiringIsLeftOutWithAWarning() throws IOException {
        answers.put("GET /definitions", """
                200 {"queues":[{"vhost":"/","name":"q","arguments":{"x-expires":1}}]}""");
        backup();
        answers.put(WRITE, "410");
        Run run = restore();
        assertThat(run.status()).isZero();
        assertThat(run.err()).contains("Left out queue 'q'");
    }
}

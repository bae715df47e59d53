package io.leveret.ctl.backup;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.Json;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.model.Digests;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads and writes a backup: see docs/reference/backup.md. A backup is complete once its checksum file exists. */
public final class BackupDirectory {
    public static final String DEFINITIONS = "definitions.json";
    private static final String MANIFEST = "manifest.json";
    private static final String CHECKSUM_FILE = "SHA256SUMS";
    private static final String CHECKSUM_SEPARATOR = "  ";
    /** Version of the backup format. Version 2 added delayed messages and messages larger than 32 MiB. */
    private static final int FORMAT = 2;

    /** The version of a backup with routing keys that are not UTF-8, which release 1.2.0 must refuse to restore. */
    static final int BINARY_KEYS_FORMAT = 3;

    private final Path directory;
    private final Map<String, String> checksums = new LinkedHashMap<>();

    public BackupDirectory(Path directory) {
        this.directory = directory;
    }

    /** The table of contents of a backup. The id lets a cluster detect that it has already restored the backup. */
    public record Manifest(int format, String id, String finished, List<SavedQueue> queues) {
        private long messages() {
            return queues.stream().mapToLong(SavedQueue::messages).sum();
        }

        public String describeContent() {
            return "the definitions, and " + messages() + " messages in " + queues.size() + " queues";
        }

        public ObjectNode counts(String result) {
            return ValueFormatter.newObject()
                    .put("result", result)
                    .put("queues", queues.size())
                    .put("messages", messages());
        }
    }

    /** A queue whose messages are stored in a backup file. */
    public record SavedQueue(String vhost, String name, String file, long messages) {}

    /** Creates the directory, which must be new or empty. */
    public void create() throws IOException {
        createDirectories(directory.toAbsolutePath());
        try (Stream<Path> files = Files.list(directory)) {
            if (files.findAny().isPresent()) {
                boolean isUnfinished = Files.exists(directory.resolve(DEFINITIONS))
                        && Files.notExists(directory.resolve(CHECKSUM_FILE));
                throw CtlException.error(
                        CtlException.DATA_ERROR,
                        directory + " is not empty"
                                + (isUnfinished ? ": it has an unfinished backup, which cannot be restored" : "")
                                + ". Use a new directory for each backup.");
            }
        }
    }

    private void createDirectories(Path path) throws IOException {
        Path parent = path.getParent();
        if (parent != null && !Files.isDirectory(path)) {
            createDirectories(parent);
            Files.createDirectories(path);
            fsync(parent);
        }
    }

    /** Writes a file with one JSON value per line. */
    public void write(String name, Iterator<?> values) throws IOException {
        MessageDigest digest = Digests.sha256();
        try (FileChannel file = newFile(name)) {
            OutputStream out = new DigestOutputStream(Channels.newOutputStream(file), digest);
            while (values.hasNext()) {
                ControlClient.JSON.writeValue(out, values.next());
                out.write('\n');
            }
            file.force(true);
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
        checksums.put(name, HexFormat.of().formatHex(digest.digest()));
    }

    public void remove(String name) throws IOException {
        Files.delete(directory.resolve(name));
        checksums.remove(name);
    }

    /** Writes the manifest and the checksums, which makes the backup complete and durable. */
    public Manifest finish(List<SavedQueue> queues, boolean hasBinaryKeys) throws IOException {
        Manifest manifest = new Manifest(
                hasBinaryKeys ? BINARY_KEYS_FORMAT : FORMAT,
                UUID.randomUUID().toString(),
                Instant.now().toString(),
                queues);
        write(MANIFEST, List.of(manifest).iterator());
        String lines = checksums.entrySet().stream()
                .map(entry -> entry.getValue() + CHECKSUM_SEPARATOR + entry.getKey() + "\n")
                .collect(Collectors.joining());
        try (FileChannel file = newFile(CHECKSUM_FILE)) {
            Channels.newOutputStream(file).write(lines.getBytes(StandardCharsets.UTF_8));
            file.force(true);
        }
        fsync(directory);
        return manifest;
    }

    private void fsync(Path directory) throws IOException {
        // Skip the fsync on Windows, where a directory cannot be opened as a file.
        if (isPosix()) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }

    /** Creates an owner-only file, because backups hold secrets. On Windows, the directory's permissions apply. */
    private FileChannel newFile(String name) throws IOException {
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        return isPosix()
                ? FileChannel.open(
                        directory.resolve(name),
                        options,
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
                : FileChannel.open(directory.resolve(name), options);
    }

    private boolean isPosix() {
        return directory.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Verifies the checksum of every file, and fails unless the backup is complete and intact. */
    public Manifest verify() throws IOException {
        if (!Files.exists(directory.resolve(CHECKSUM_FILE))) {
            throw invalidBackup("it has no " + CHECKSUM_FILE + ", so it was not finished");
        }
        for (String line : Files.readAllLines(directory.resolve(CHECKSUM_FILE), StandardCharsets.ISO_8859_1)) {
            String[] parts = line.split(CHECKSUM_SEPARATOR, 2);
            checksums.put(parts[parts.length - 1], parts[0]);
        }
        verifyChecksum(MANIFEST);
        JsonNode json = read(MANIFEST);
        int format = json.path("format").asInt(0);
        if (format < 1 || format > BINARY_KEYS_FORMAT) {
            throw invalidBackup("it has format " + json.path("format") + ", and this version reads formats 1 to "
                    + BINARY_KEYS_FORMAT);
        }
        for (String name : checksums.keySet()) {
            verifyChecksum(name);
        }
        Manifest manifest = ControlClient.JSON.treeToValue(json, Manifest.class);
        if (!checksums.containsKey(DEFINITIONS)
                || !manifest.queues().stream().map(SavedQueue::file).allMatch(checksums::containsKey)) {
            throw invalidBackup(CHECKSUM_FILE + " does not list all files");
        }
        return manifest;
    }

    private void verifyChecksum(String name) throws IOException {
        if (!name.matches("[\\w.-]+") || !Files.isRegularFile(directory.resolve(name))) {
            throw invalidBackup(name + " is missing");
        }
        MessageDigest digest = Digests.sha256();
        Files.copy(directory.resolve(name), new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        if (!HexFormat.of().formatHex(digest.digest()).equals(checksums.get(name))) {
            throw invalidBackup(name + " does not match its checksum");
        }
    }

    private CtlException invalidBackup(String reason) {
        return CtlException.error(
                CtlException.DATA_ERROR,
                "The backup in " + directory + " cannot be used: " + reason
                        + ". Nothing was restored. Use another backup.");
    }

    JsonNode read(String name) throws IOException {
        return ControlClient.JSON.readTree(Files.readAllBytes(directory.resolve(name)));
    }

    /** Passes a queue's messages to the handler in batches, with their 1-based position, until it returns false. */
    void readPages(SavedQueue queue, BiPredicate<Long, JsonNode> handler) throws IOException {
        try (JsonParser parser = ControlClient.JSON.parser(Files.newInputStream(directory.resolve(queue.file())))) {
            for (long first = 1; parser.nextToken() != null; ) {
                JsonNode page = Json.read(parser);
                if (!handler.test(first, page)) {
                    return;
                }
                first += page.size();
            }
        } catch (JacksonException e) {
            throw new IOException(queue.file() + " cannot be read", e);
        }
    }
}

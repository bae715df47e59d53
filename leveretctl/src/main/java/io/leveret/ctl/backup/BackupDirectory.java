package io.leveret.ctl.backup;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.Json;
import io.leveret.ctl.command.ValueFormatter;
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
import java.security.NoSuchAlgorithmException;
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

/**
 * The files of a backup, which docs/operating/backup.md describes. The checksums are written last, and make it
 * complete.
 */
public final class BackupDirectory {
    public static final String DEFINITIONS = "definitions.json";
    private static final String MANIFEST = "manifest.json";
    private static final String SUMS = "SHA256SUMS";
    private static final String GAP = "  ";
    /** Format 1 has no delayed messages and none of more than 32 MiB, and is otherwise the same. */
    private static final int FORMAT = 2;

    private final Path folder;
    private final Map<String, String> sums = new LinkedHashMap<>();

    public BackupDirectory(Path folder) {
        this.folder = folder;
    }

    /** What a backup contains. @param id tells a cluster whether it has restored this backup before */
    public record Manifest(int format, String id, String finished, List<SavedQueue> queues) {
        private long messages() {
            return queues.stream().mapToLong(SavedQueue::messages).sum();
        }

        public String content() {
            return "the definitions, and " + messages() + " messages in " + queues.size() + " queues";
        }

        public ObjectNode counts(String result) {
            return ValueFormatter.NODES
                    .objectNode()
                    .put("result", result)
                    .put("queues", queues.size())
                    .put("messages", messages());
        }
    }

    /** A queue whose messages are in a file. */
    public record SavedQueue(String vhost, String name, String file, long messages) {}

    /** Makes the folder, which must be new or empty. */
    public void create() throws IOException {
        createFolders(folder.toAbsolutePath());
        try (Stream<Path> files = Files.list(folder)) {
            if (files.findAny().isPresent()) {
                boolean isUnfinished =
                        Files.exists(folder.resolve(DEFINITIONS)) && Files.notExists(folder.resolve(SUMS));
                throw CtlException.error(
                        CtlException.DATA,
                        folder + " is not empty"
                                + (isUnfinished ? ": it has an unfinished backup, which cannot be restored" : "")
                                + ". Use a new directory for each backup.");
            }
        }
    }

    private void createFolders(Path wanted) throws IOException {
        Path parent = wanted.getParent();
        if (parent != null && !Files.isDirectory(wanted)) {
            createFolders(parent);
            Files.createDirectories(wanted);
            fsync(parent);
        }
    }

    /** Writes a file with one value on each line. */
    public void write(String name, Iterator<?> values) throws IOException {
        MessageDigest digest = sha256();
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
        sums.put(name, HexFormat.of().formatHex(digest.digest()));
    }

    /** Takes a file out of the backup again. */
    public void remove(String name) throws IOException {
        Files.delete(folder.resolve(name));
        sums.remove(name);
    }

    /** Makes the backup complete and durable. */
    public Manifest finish(List<SavedQueue> queues) throws IOException {
        Manifest manifest =
                new Manifest(FORMAT, UUID.randomUUID().toString(), Instant.now().toString(), queues);
        write(MANIFEST, List.of(manifest).iterator());
        String lines = sums.entrySet().stream()
                .map(each -> each.getValue() + GAP + each.getKey() + "\n")
                .collect(Collectors.joining());
        try (FileChannel file = newFile(SUMS)) {
            Channels.newOutputStream(file).write(lines.getBytes(StandardCharsets.UTF_8));
            file.force(true);
        }
        fsync(folder);
        return manifest;
    }

    private void fsync(Path directory) throws IOException {
        // Windows cannot open a folder.
        if (isPosix()) {
            try (FileChannel names = FileChannel.open(directory)) {
                names.force(true);
            }
        }
    }

    /**
     * Only the owner may read the files, because they have messages, hashes of passwords and the URIs of shovels. On
     * Windows they inherit the rights of the folder.
     */
    private FileChannel newFile(String name) throws IOException {
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        return isPosix()
                ? FileChannel.open(
                        folder.resolve(name),
                        options,
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
                : FileChannel.open(folder.resolve(name), options);
    }

    private boolean isPosix() {
        return folder.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Checks every file. The command fails unless the backup is whole. */
    public Manifest verify() throws IOException {
        if (!Files.exists(folder.resolve(SUMS))) {
            throw unusable("it has no " + SUMS + ", so it was not finished");
        }
        for (String line : Files.readAllLines(folder.resolve(SUMS), StandardCharsets.ISO_8859_1)) {
            String[] parts = line.split(GAP, 2);
            sums.put(parts[parts.length - 1], parts[0]);
        }
        check(MANIFEST);
        JsonNode json = read(MANIFEST);
        int format = json.path("format").asInt(0);
        if (format < 1 || format > FORMAT) {
            throw unusable("it has format " + json.path("format") + ", and this version reads formats 1 to " + FORMAT);
        }
        for (String name : sums.keySet()) {
            check(name);
        }
        Manifest manifest = ControlClient.JSON.treeToValue(json, Manifest.class);
        if (!sums.containsKey(DEFINITIONS)
                || !manifest.queues().stream().map(SavedQueue::file).allMatch(sums::containsKey)) {
            throw unusable(SUMS + " does not list all files");
        }
        return manifest;
    }

    private void check(String name) throws IOException {
        if (!name.matches("[\\w.-]+") || !Files.isRegularFile(folder.resolve(name))) {
            throw unusable(name + " is missing");
        }
        MessageDigest digest = sha256();
        Files.copy(folder.resolve(name), new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        if (!HexFormat.of().formatHex(digest.digest()).equals(sums.get(name))) {
            throw unusable(name + " does not match its checksum");
        }
    }

    private CtlException unusable(String why) {
        return CtlException.error(
                CtlException.DATA,
                "The backup in " + folder + " cannot be used: " + why + ". Nothing was restored. Use another backup.");
    }

    JsonNode read(String name) throws IOException {
        return ControlClient.JSON.readTree(Files.readAllBytes(folder.resolve(name)));
    }

    /**
     * Reads the messages of a queue, one page at a time.
     *
     * @param goesOn gets the number of a page's first message, from 1, and the page; false ends the reading
     */
    void readPages(SavedQueue queue, BiPredicate<Long, JsonNode> goesOn) throws IOException {
        try (JsonParser pages = ControlClient.JSON.parser(Files.newInputStream(folder.resolve(queue.file())))) {
            for (long first = 1; pages.nextToken() != null; ) {
                JsonNode page = Json.read(pages);
                if (!goesOn.test(first, page)) {
                    return;
                }
                first += page.size();
            }
        } catch (JacksonException e) {
            throw new IOException(queue.file() + " cannot be read", e);
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}

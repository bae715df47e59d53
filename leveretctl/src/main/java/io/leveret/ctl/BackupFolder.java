package io.leveret.ctl;

import java.io.BufferedReader;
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
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The files of a backup, which docs/backup.md describes. The checksums are written last, and make it complete. */
final class BackupFolder {
    static final String DEFINITIONS = "definitions.json";
    private static final String MANIFEST = "manifest.json";
    private static final String SUMS = "SHA256SUMS";
    private static final String GAP = "  ";
    private static final int FORMAT = 1;

    private final Path folder;
    private final Map<String, String> sums = new LinkedHashMap<>();

    BackupFolder(Path folder) {
        this.folder = folder;
    }

    /** What a backup contains. @param id tells a cluster whether it has restored this backup before */
    record Manifest(int format, String id, String finished, List<SavedQueue> queues) {}

    /** A queue whose messages are in a file. */
    record SavedQueue(String vhost, String name, String file, long messages) {}

    /** Makes the folder, which must be new or empty. */
    void create() throws IOException {
        Files.createDirectories(folder);
        try (Stream<Path> files = Files.list(folder)) {
            if (files.findAny().isPresent()) {
                throw CtlFailure.error(CtlFailure.DATA, folder + " is not empty. Give each backup a new folder.");
            }
        }
    }

    /** Writes a file with one value on each line. */
    void write(String name, Iterator<?> values) throws IOException {
        MessageDigest digest = sha256();
        try (FileChannel file = newFile(name)) {
            OutputStream out = new DigestOutputStream(Channels.newOutputStream(file), digest);
            while (values.hasNext()) {
                out.write(ControlClient.JSON.writeValueAsBytes(values.next()));
                out.write('\n');
            }
            file.force(true);
        }
        sums.put(name, HexFormat.of().formatHex(digest.digest()));
    }

    /** Makes the backup complete and durable. */
    void finish(List<SavedQueue> queues) throws IOException {
        write(
                MANIFEST,
                List.of(new Manifest(
                                FORMAT,
                                UUID.randomUUID().toString(),
                                Instant.now().toString(),
                                queues))
                        .iterator());
        String lines = sums.entrySet().stream()
                .map(each -> each.getValue() + GAP + each.getKey() + "\n")
                .collect(Collectors.joining());
        try (FileChannel file = newFile(SUMS)) {
            Channels.newOutputStream(file).write(lines.getBytes(StandardCharsets.UTF_8));
            file.force(true);
        }
        // Windows cannot open a folder.
        if (isPosix()) {
            try (FileChannel directory = FileChannel.open(folder)) {
                directory.force(true);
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
    Manifest verify() throws IOException {
        if (!Files.exists(folder.resolve(SUMS))) {
            throw unusable("it has no " + SUMS + ", so it was not finished");
        }
        for (String line : Files.readAllLines(folder.resolve(SUMS), StandardCharsets.ISO_8859_1)) {
            String[] parts = line.split(GAP, 2);
            sums.put(parts[parts.length - 1], parts[0]);
        }
        check(MANIFEST);
        JsonNode json = read(MANIFEST);
        if (json.path("format").asInt(0) != FORMAT) {
            throw unusable("it has format " + json.path("format") + ", and this version reads format " + FORMAT);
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

    private CtlFailure unusable(String why) {
        return CtlFailure.error(
                CtlFailure.DATA,
                "The backup in " + folder + " cannot be used: " + why + ". Nothing was restored. Use another backup.");
    }

    JsonNode read(String name) throws IOException {
        return ControlClient.JSON.readTree(Files.readAllBytes(folder.resolve(name)));
    }

    /** Reads the messages of a queue, one page at a time. */
    void forEachPage(SavedQueue queue, Consumer<JsonNode> action) throws IOException {
        try (BufferedReader lines = Files.newBufferedReader(folder.resolve(queue.file()))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                action.accept(ControlClient.JSON.readTree(line));
            }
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

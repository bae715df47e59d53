package io.leveret.node.setaside;

import io.leveret.model.Causes;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.UnknownFormatException;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores orphaned messages in a directory until an operator restores or discards them: see docs/internals/formats.md.
 * Blocking, and thread-safe. Holds one description per replica and one page of messages in memory.
 */
public final class SetAsideStore {
    private static final Logger LOG = LoggerFactory.getLogger(SetAsideStore.class);

    private static final String DESCRIPTION_FILE = "queue";
    private static final String MESSAGES_FILE = "messages";

    private static final String TEMP_SUFFIX = ".tmp";
    private static final String DISCARDED_SUFFIX = ".discarded" + TEMP_SUFFIX;
    private static final int PAGE_MESSAGES = 256;
    private static final int PAGE_BYTES = 1 << 20;

    private static final long LIST_TIMEOUT_MILLIS = 200;

    private final Path directory;
    private final NodeClock clock;
    /** Caches each stored queue's immutable description, because every status request lists the directory. */
    private Map<String, SetAsideQueue> cache = new HashMap<>();

    private final BlockingThread listingThread =
            new BlockingThread("set-aside", failure -> LOG.error("cannot list the set-aside messages", failure));
    /** Keeps {@link #deleteLeftovers} (write lock) from deleting temporary files that are in use (read lock). */
    private final ReadWriteLock cleanupLock = new ReentrantReadWriteLock();

    private final AtomicBoolean isListing = new AtomicBoolean();
    private volatile @Nullable List<SetAsideQueue> lastListing;

    /** @param deadlineMillis when the message expires, or is due in a delay queue; {@link Long#MAX_VALUE} for never */
    public record StoredMessage(Message message, long deadlineMillis) {}

    /** Supplies the messages of a replica, in order. */
    @FunctionalInterface
    public interface Source {
        /** Returns the next page of messages, or an empty list at the end. */
        List<StoredMessage> next() throws IOException;
    }

    /** A position in a replica's file: the number of preceding messages, and the byte offset. */
    public record Cursor(long messages, long offset) {}

    /** @param next the start of the next page */
    public record Page(List<StoredMessage> messages, Cursor next) {}

    public SetAsideStore(Path dataDir, NodeClock clock) {
        this.directory = dataDir.resolve("set-aside");
        this.clock = clock;
    }

    /** Stores messages durably. The same content must have the same id, so that a retry is idempotent. */
    public SetAsideQueue add(String id, @Nullable QueueDefinition queue, String reason, Source source)
            throws IOException {
        Optional<SetAsideQueue> existing = readDescription(id);
        if (existing.isPresent()) {
            return existing.get();
        }
        Path tempDir = directory.resolve(id + TEMP_SUFFIX);
        cleanupLock.readLock().lock();
        try {
            FileTree.createDirectories(tempDir);
            SetAsideQueue added = write(tempDir, id, queue, reason, source);
            Files.move(tempDir, directory.resolve(id), StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.fsyncDirectory(directory);
            LOG.warn("Set aside {}: {}. Use restore_set_aside or discard_set_aside", added, reason);
            return added;
        } catch (IOException e) {
            throw new IOException(
                    "cannot set messages aside in " + directory + ", so this node keeps its data unchanged: "
                            + Causes.describe(e),
                    e);
        } finally {
            deleteLeftover(tempDir);
            cleanupLock.readLock().unlock();
        }
    }

    /**
     * Deletes the leftovers of a killed process: unfinished copies, whose messages still exist at their source, and
     * partly deleted entries that were restored or discarded. Only the owner of the data directory may call this.
     */
    public synchronized void deleteLeftovers() {
        if (!cleanupLock.writeLock().tryLock()) {
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, "*" + TEMP_SUFFIX)) {
            entries.forEach(SetAsideStore::deleteLeftover);
        } catch (NoSuchFileException e) {
            LOG.debug("nothing was ever set aside");
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("{}", Causes.cannotRead(directory, e));
        } finally {
            cleanupLock.writeLock().unlock();
        }
    }

    private static void deleteLeftover(Path leftover) {
        try {
            FileTree.delete(leftover);
        } catch (IOException e) {
            LOG.warn("cannot delete {}, which is no longer needed: {}", leftover, Causes.describe(e));
        }
    }

    private SetAsideQueue write(Path tempDir, String id, @Nullable QueueDefinition queue, String reason, Source source)
            throws IOException {
        long messages = 0;
        long bytes = 0;
        try (FileOutputStream file =
                new FileOutputStream(tempDir.resolve(MESSAGES_FILE).toFile())) {
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(file));
            for (List<StoredMessage> page = source.next(); !page.isEmpty(); page = source.next()) {
                for (StoredMessage message : page) {
                    MessageFile.append(out, message.message(), message.deadlineMillis());
                    messages++;
                    bytes += message.message().body().length;
                }
            }
            out.flush();
            file.getFD().sync();
        }
        SetAsideQueue description = new SetAsideQueue(id, queue, messages, bytes, clock.currentTimeMillis(), reason);
        new AtomicFile(tempDir.resolve(DESCRIPTION_FILE)).write(description.encode());
        return description;
    }

    /** Stores an extra file, such as the definitions of this node's former cluster, and returns its path. */
    public Path addFile(String name, byte[] content) throws IOException {
        Path file = FileTree.createDirectories(directory).resolve(name);
        new AtomicFile(file).write(content);
        return file;
    }

    /** Lists all set-aside queues, oldest first. */
    public synchronized List<SetAsideQueue> list() throws IOException {
        Map<String, SetAsideQueue> descriptions = new HashMap<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path path : entries) {
                String id = path.getFileName().toString();
                if (cache.containsKey(id)) {
                    descriptions.put(id, cache.get(id));
                } else if (!id.contains(".") && FileTree.isDirectory(path)) {
                    readDescription(id).ifPresent(queue -> descriptions.put(id, queue));
                }
            }
        } catch (NoSuchFileException e) {
            return List.of();
        }
        cache = descriptions;
        return descriptions.values().stream()
                .sorted(Comparator.comparingLong(SetAsideQueue::sinceMillis).thenComparing(SetAsideQueue::id))
                .toList();
    }

    /** Like {@link #list}, for monitoring: if the disk is slow, returns the previous result. Null if unknown. */
    public @Nullable List<SetAsideQueue> listWithTimeout() {
        if (isListing.compareAndSet(false, true)) {
            CompletableFuture<Boolean> listingDone = new CompletableFuture<>();
            listingThread.execute(() -> {
                try {
                    lastListing = list();
                } catch (IOException e) {
                    lastListing = null;
                } finally {
                    isListing.set(false);
                    listingDone.complete(true);
                }
            });
            listingDone
                    .completeOnTimeout(false, LIST_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        return lastListing;
    }

    private Optional<SetAsideQueue> readDescription(String id) throws IOException {
        Path file = directory.resolve(id).resolve(DESCRIPTION_FILE);
        try {
            return new AtomicFile(file).read().map(bytes -> SetAsideQueue.decode(id, bytes));
        } catch (CodecException e) {
            String unknown = e.unsupported();
            if (unknown != null) {
                throw new UnknownFormatException(file, unknown);
            }
            // The messages have their own checksums, so an operator can still restore them into a chosen queue.
            return Optional.of(describeByCounting(id, file + " is corrupt, so their queue is not known"));
        }
    }

    /** Rebuilds a lost description from the message file. Corrupt ranges count as messages, to reveal the loss. */
    private SetAsideQueue describeByCounting(String id, String reason) throws IOException {
        long messages = 0;
        long bytes = 0;
        try (MessageFile file = new MessageFile(messagesPath(id), 0)) {
            for (Message message = file.next(); message != null; message = file.next()) {
                messages++;
                bytes += message.body().length;
            }
            return new SetAsideQueue(id, null, messages + file.corruptRanges(), bytes, 0, reason);
        }
    }

    /** Returns the cursor after the given number of intact messages. */
    public Cursor skip(SetAsideQueue queue, long messages) throws IOException {
        try (MessageFile file = new MessageFile(messagesPath(queue.id()), 0)) {
            long skipped = 0;
            while (skipped < messages && file.next() != null) {
                skipped++;
            }
            return new Cursor(messages, file.offset());
        }
    }

    /**
     * Reads a page of intact messages from the cursor. At the end of the file, returns an empty page, or throws if some
     * messages were corrupt or missing.
     */
    public Page read(SetAsideQueue queue, Cursor cursor) throws IOException {
        List<StoredMessage> messages = new ArrayList<>();
        long end = cursor.offset();
        try (MessageFile file = new MessageFile(messagesPath(queue.id()), end)) {
            while (messages.size() < PAGE_MESSAGES) {
                Message next = file.next();
                if (next == null || (!messages.isEmpty() && file.offset() - cursor.offset() > PAGE_BYTES)) {
                    break;
                }
                messages.add(new StoredMessage(next, file.deadlineMillis()));
                end = file.offset();
            }
        }
        if (messages.isEmpty() && cursor.messages() < queue.messages()) {
            throw new IOException(messagesPath(queue.id()) + " is corrupt. " + cursor.messages()
                    + " messages are restored, and the other " + (queue.messages() - cursor.messages())
                    + " cannot be read. The file stays until discard_set_aside");
        }
        return new Page(messages, new Cursor(cursor.messages() + messages.size(), end));
    }

    private Path messagesPath(String id) {
        return directory.resolve(id).resolve(MESSAGES_FILE);
    }

    /** Deletes the messages, if present. Renames the directory first, so that no listing sees a partial entry. */
    public synchronized void delete(SetAsideQueue queue) throws IOException {
        if (!FileTree.exists(directory.resolve(queue.id()))) {
            return;
        }
        Path discarded = directory.resolve(queue.id() + DISCARDED_SUFFIX);
        FileTree.delete(discarded);
        Files.move(directory.resolve(queue.id()), discarded, StandardCopyOption.ATOMIC_MOVE);
        cache.remove(queue.id());
        AtomicFile.fsyncDirectory(directory);
        FileTree.delete(discarded);
    }
}

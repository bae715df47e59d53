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
 * The folder in which a node keeps the messages that it has set aside: see docs/internals/formats.md. Only an
 * operator's command takes anything out of it. Any thread; the methods block. Bound: a description of each replica, and
 * one page of messages.
 */
public final class SetAsideStore {
    private static final Logger LOG = LoggerFactory.getLogger(SetAsideStore.class);

    private static final String DESCRIPTION = "queue";
    private static final String MESSAGES = "messages";

    private static final String INCOMPLETE = ".tmp";
    private static final String DISCARDED = ".discarded" + INCOMPLETE;
    private static final int PAGE_MESSAGES = 256;
    private static final int PAGE_BYTES = 1 << 20;

    private static final long GLANCE_MILLIS = 200;

    private final Path folder;
    private final NodeClock clock;
    /** Each status request lists the folder, and a description never changes. */
    private Map<String, SetAsideQueue> described = new HashMap<>();

    private final BlockingThread reader =
            new BlockingThread("set-aside", fault -> LOG.error("cannot list the set-aside messages", fault));
    /** Writers share this, and {@link #deleteLeftovers} takes it alone. */
    private final ReadWriteLock writing = new ReentrantReadWriteLock();

    private final AtomicBoolean isGlancing = new AtomicBoolean();
    private volatile @Nullable List<SetAsideQueue> glanced;

    /** @param deadlineMillis when it expires, or is due in a delay queue; {@link Long#MAX_VALUE} for never */
    public record StoredMessage(Message message, long deadlineMillis) {}

    /** The messages of a replica, in their order. */
    @FunctionalInterface
    public interface Source {
        /** The next ones; empty after the last. */
        List<StoredMessage> next() throws IOException;
    }

    /** A place in the file of a replica: after so many messages, at this byte. */
    public record Cursor(long messages, long offset) {}

    /** @param next where the next page begins */
    public record Page(List<StoredMessage> messages, Cursor next) {}

    /** @param data the data folder of a node */
    public SetAsideStore(Path data, NodeClock clock) {
        this.folder = data.resolve("set-aside");
        this.clock = clock;
    }

    /**
     * Stores messages. They are durable when this returns.
     *
     * @param id the same for the same content, so that an interrupted attempt can be repeated
     */
    public SetAsideQueue add(String id, @Nullable QueueDefinition queue, String reason, Source source)
            throws IOException {
        Optional<SetAsideQueue> earlier = describe(id);
        if (earlier.isPresent()) {
            return earlier.get();
        }
        Path draft = folder.resolve(id + INCOMPLETE);
        writing.readLock().lock();
        try {
            FileTree.createFolders(draft);
            SetAsideQueue added = write(draft, id, queue, reason, source);
            Files.move(draft, folder.resolve(id), StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.fsyncFolder(folder);
            LOG.warn("{} are set aside: {}. Use restore_set_aside or discard_set_aside", added, reason);
            return added;
        } catch (IOException e) {
            throw new IOException(
                    "cannot set messages aside in " + folder + ", so this node keeps its data unchanged: "
                            + Causes.describe(e),
                    e);
        } finally {
            deleteLeftover(draft);
            writing.readLock().unlock();
        }
    }

    /**
     * Deletes what a killed process has left: unfinished copies, whose messages are still where they came from, and the rest of
     * what an operator has restored or discarded. Only for the process that owns the data directory.
     */
    public synchronized void deleteLeftovers() {
        if (!writing.writeLock().tryLock()) {
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, "*" + INCOMPLETE)) {
            entries.forEach(SetAsideStore::deleteLeftover);
        } catch (NoSuchFileException e) {
            LOG.debug("nothing was ever set aside");
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("{}", Causes.cannotRead(folder, e));
        } finally {
            writing.writeLock().unlock();
        }
    }

    private static void deleteLeftover(Path leftover) {
        try {
            FileTree.delete(leftover);
        } catch (IOException e) {
            LOG.warn("cannot delete {}, which is no longer needed: {}", leftover, Causes.describe(e));
        }
    }

    private SetAsideQueue write(Path draft, String id, @Nullable QueueDefinition queue, String reason, Source source)
            throws IOException {
        long messages = 0;
        long bytes = 0;
        try (FileOutputStream file =
                new FileOutputStream(draft.resolve(MESSAGES).toFile())) {
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(file));
            for (List<StoredMessage> page = source.next(); !page.isEmpty(); page = source.next()) {
                for (StoredMessage each : page) {
                    MessageFile.append(out, each.message(), each.deadlineMillis());
                    messages++;
                    bytes += each.message().body().length;
                }
            }
            out.flush();
            file.getFD().sync();
        }
        SetAsideQueue written = new SetAsideQueue(id, queue, messages, bytes, clock.currentTimeMillis(), reason);
        new AtomicFile(draft.resolve(DESCRIPTION)).write(written.encode());
        return written;
    }

    /** Keeps a file beside the messages, such as the definitions of a cluster that this node has given up. @return its path */
    public Path addFile(String name, byte[] content) throws IOException {
        Path file = FileTree.createFolders(folder).resolve(name);
        new AtomicFile(file).write(content);
        return file;
    }

    /** Everything that is set aside, oldest first. */
    public synchronized List<SetAsideQueue> list() throws IOException {
        Map<String, SetAsideQueue> found = new HashMap<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            for (Path each : entries) {
                String id = each.getFileName().toString();
                if (described.containsKey(id)) {
                    found.put(id, described.get(id));
                } else if (!id.contains(".") && FileTree.isFolder(each)) {
                    describe(id).ifPresent(queue -> found.put(id, queue));
                }
            }
        } catch (NoSuchFileException e) {
            return List.of();
        }
        described = found;
        return found.values().stream()
                .sorted(Comparator.comparingLong(SetAsideQueue::sinceMillis).thenComparing(SetAsideQueue::id))
                .toList();
    }

    /** Like {@link #list}, for monitoring: while the disk is slow or hangs, this is the last list. Null if it is not known. */
    public @Nullable List<SetAsideQueue> glance() {
        if (isGlancing.compareAndSet(false, true)) {
            CompletableFuture<Boolean> isRead = new CompletableFuture<>();
            reader.execute(() -> {
                try {
                    glanced = list();
                } catch (IOException e) {
                    glanced = null;
                } finally {
                    isGlancing.set(false);
                    isRead.complete(true);
                }
            });
            isRead.completeOnTimeout(false, GLANCE_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        return glanced;
    }

    private Optional<SetAsideQueue> describe(String id) throws IOException {
        Path file = folder.resolve(id).resolve(DESCRIPTION);
        try {
            return new AtomicFile(file).read().map(bytes -> SetAsideQueue.decode(id, bytes));
        } catch (CodecException e) {
            String unknown = e.unknown();
            if (unknown != null) {
                throw new UnknownFormatException(file, unknown);
            }
            // The messages have checksums of their own, so they can still be restored into a queue that an operator
            // names.
            return Optional.of(counted(id, file + " is corrupt, so their queue is not known"));
        }
    }

    /** A damaged stretch counts as a message, so that a restore does not take the file for complete. */
    private SetAsideQueue counted(String id, String reason) throws IOException {
        long messages = 0;
        long bytes = 0;
        try (MessageFile file = new MessageFile(messagesOf(id), 0)) {
            for (Message each = file.next(); each != null; each = file.next()) {
                messages++;
                bytes += each.body().length;
            }
            return new SetAsideQueue(id, null, messages + file.gaps(), bytes, 0, reason);
        }
    }

    /** The place after so many intact messages. */
    public Cursor skip(SetAsideQueue queue, long messages) throws IOException {
        try (MessageFile file = new MessageFile(messagesOf(queue.id()), 0)) {
            long skipped = 0;
            while (skipped < messages && file.next() != null) {
                skipped++;
            }
            return new Cursor(messages, file.offset());
        }
    }

    /**
     * Some intact messages from a place on; none after the last.
     *
     * @throws IOException also after the last, if others are damaged or missing
     */
    public Page read(SetAsideQueue queue, Cursor from) throws IOException {
        List<StoredMessage> messages = new ArrayList<>();
        long end = from.offset();
        try (MessageFile file = new MessageFile(messagesOf(queue.id()), end)) {
            while (messages.size() < PAGE_MESSAGES) {
                Message next = file.next();
                if (next == null || (!messages.isEmpty() && file.offset() - from.offset() > PAGE_BYTES)) {
                    break;
                }
                messages.add(new StoredMessage(next, file.deadlineMillis()));
                end = file.offset();
            }
        }
        if (messages.isEmpty() && from.messages() < queue.messages()) {
            throw new IOException(messagesOf(queue.id()) + " is corrupt. " + from.messages()
                    + " messages are restored, and the other " + (queue.messages() - from.messages())
                    + " cannot be read. The file stays until discard_set_aside");
        }
        return new Page(messages, new Cursor(from.messages() + messages.size(), end));
    }

    private Path messagesOf(String id) {
        return folder.resolve(id).resolve(MESSAGES);
    }

    /** Deletes the messages, if they are still there. It renames first, so that no listing finds a part of them. */
    public synchronized void delete(SetAsideQueue queue) throws IOException {
        if (!FileTree.exists(folder.resolve(queue.id()))) {
            return;
        }
        Path discarded = folder.resolve(queue.id() + DISCARDED);
        FileTree.delete(discarded);
        Files.move(folder.resolve(queue.id()), discarded, StandardCopyOption.ATOMIC_MOVE);
        described.remove(queue.id());
        AtomicFile.fsyncFolder(folder);
        FileTree.delete(discarded);
    }
}

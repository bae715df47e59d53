package io.leveret.node.setaside;

import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.NodeClock;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder in which a node keeps the messages that it has set aside: see docs/formats.md. Only an operator's command takes
 * anything out of it. Any thread; the methods block. Bound: a description of each replica, and one page of messages.
 */
public final class SetAside {
    private static final Logger LOG = LoggerFactory.getLogger(SetAside.class);

    private static final String DESCRIPTION = "queue";
    private static final String MESSAGES = "messages";

    private static final String INCOMPLETE = ".tmp";
    private static final int PAGE_MESSAGES = 256;
    private static final int PAGE_BYTES = 1 << 20;

    private final Path folder;
    private final NodeClock clock;
    /** Each status request lists the folder, and a description never changes. */
    private Map<String, SetAsideQueue> described = new HashMap<>();

    /** @param deadlineMillis when it expires, or is due in a delay queue; {@link Long#MAX_VALUE} for never */
    public record Kept(Message message, long deadlineMillis) {}

    /** The messages of a replica, in their order. */
    @FunctionalInterface
    public interface Source {
        /** The next ones; empty after the last. */
        List<Kept> next() throws IOException;
    }

    /** A place in the file of a replica: after so many messages, at this byte. */
    public record Cursor(long messages, long offset) {}

    /** @param next where the next page begins */
    public record Page(List<Kept> messages, Cursor next) {}

    /** @param data the data folder of a node */
    public SetAside(Path data, NodeClock clock) {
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
        try {
            FileTree.createFolders(draft);
            SetAsideQueue added = write(draft, id, queue, reason, source);
            Files.move(draft, folder.resolve(id), StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.fsyncFolder(folder);
            LOG.warn("{} are set aside: {}. Use restore_set_aside or discard_set_aside", added, reason);
            return added;
        } catch (IOException e) {
            FileTree.delete(draft);
            throw new IOException(
                    "messages cannot be set aside in " + folder + ", so this node keeps its data as it is: "
                            + e.getMessage(),
                    e);
        }
    }

    private SetAsideQueue write(Path draft, String id, @Nullable QueueDefinition queue, String reason, Source source)
            throws IOException {
        long messages = 0;
        long bytes = 0;
        try (FileOutputStream file =
                new FileOutputStream(draft.resolve(MESSAGES).toFile())) {
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(file));
            for (List<Kept> page = source.next(); !page.isEmpty(); page = source.next()) {
                for (Kept each : page) {
                    byte[] record = encode(each);
                    out.writeInt(record.length);
                    out.write(record);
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

    private static byte[] encode(Kept kept) {
        RecordWriter out = new RecordWriter();
        out.putFixedLong(kept.deadlineMillis());
        out.putFlag(kept.message().isPersistent());
        out.putText(kept.message().exchange());
        out.putText(kept.message().routingKey());
        out.putBytes(kept.message().header());
        out.putBytes(kept.message().body());
        return out.sealed();
    }

    private static Kept decode(byte[] record) {
        RecordReader in = RecordReader.ofSealed(record);
        long deadline = in.getFixedLong();
        boolean isPersistent = in.getFlag();
        return new Kept(new Message(in.getText(), in.getText(), in.getBytes(), in.getBytes(), isPersistent), deadline);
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

    private Optional<SetAsideQueue> describe(String id) throws IOException {
        Path file = folder.resolve(id).resolve(DESCRIPTION);
        try {
            return new AtomicFile(file).read().map(bytes -> SetAsideQueue.decode(id, bytes));
        } catch (CodecException e) {
            // The messages have checksums of their own, so they can still be restored into a queue that an operator
            // names.
            return Optional.of(
                    new SetAsideQueue(id, null, 0, 0, 0, file + " cannot be read, so their number is not known"));
        }
    }

    /** The place after so many messages. */
    public Cursor skip(SetAsideQueue queue, long messages) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(messagesOf(queue).toFile(), "r")) {
            for (long left = messages; left > 0; left--) {
                file.seek(length(file, queue) + file.getFilePointer());
            }
            return new Cursor(messages, file.getFilePointer());
        }
    }

    /** Some messages from a place on; none after the last. */
    public Page read(SetAsideQueue queue, Cursor from) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(messagesOf(queue).toFile(), "r")) {
            List<Kept> messages = new ArrayList<>();
            file.seek(from.offset());
            for (long at = from.offset();
                    at < file.length() && messages.size() < PAGE_MESSAGES;
                    at = file.getFilePointer()) {
                byte[] record = new byte[length(file, queue)];
                if (!messages.isEmpty() && at + record.length - from.offset() > PAGE_BYTES) {
                    file.seek(at);
                    break;
                }
                file.readFully(record);
                messages.add(decode(record));
            }
            if (messages.isEmpty() && from.messages() < queue.messages()) {
                throw damaged(queue, "it ends after " + from.messages() + " of " + queue.messages() + " messages");
            }
            return new Page(messages, new Cursor(from.messages() + messages.size(), file.getFilePointer()));
        } catch (CodecException e) {
            throw damaged(queue, "after message " + from.messages() + ": " + e.getMessage());
        }
    }

    private int length(RandomAccessFile file, SetAsideQueue queue) throws IOException {
        long left = file.length() - file.getFilePointer() - Integer.BYTES;
        int length = left < 0 ? -1 : file.readInt();
        if (length < 0 || length > left) {
            throw damaged(queue, "a message is cut off");
        }
        return length;
    }

    private Path messagesOf(SetAsideQueue queue) {
        return folder.resolve(queue.id()).resolve(MESSAGES);
    }

    private IOException damaged(SetAsideQueue queue, String how) {
        return new IOException(messagesOf(queue) + " is damaged (" + how + "), and stays as it is");
    }

    /** Deletes the messages. It renames first, so that no listing finds a part of them. */
    public synchronized void delete(SetAsideQueue queue) throws IOException {
        Path discarded = folder.resolve(queue.id() + INCOMPLETE);
        FileTree.delete(discarded);
        Files.move(folder.resolve(queue.id()), discarded, StandardCopyOption.ATOMIC_MOVE);
        described.remove(queue.id());
        AtomicFile.fsyncFolder(folder);
        FileTree.delete(discarded);
    }
}

package io.leveret.node.broker.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What does not fit into memory is written and read in pieces. */
class RecordPiecesTest {
    private static final int PIECE = 64;

    private static void write(RecordWriter out, Random random) {
        for (int i = 0; i < 200; i++) {
            switch (random.nextInt(6)) {
                case 0 -> out.putByte(i);
                case 1 -> out.putVarint(random.nextLong());
                case 2 -> out.putFixedLong(random.nextLong());
                case 3 -> out.putText("text " + i);
                case 4 -> out.putBytes(new byte[random.nextInt(3 * PIECE)]);
                default -> out.putRanges(IdRangeSet.of(new MessageId(1, i), new MessageId(1, i + 2)));
            }
        }
    }

    private static List<Object> read(RecordReader in, Random random) {
        List<Object> values = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            switch (random.nextInt(6)) {
                case 0 -> values.add(in.getByte());
                case 1 -> values.add(in.getVarint() == random.nextLong());
                case 2 -> values.add(in.getFixedLong() == random.nextLong());
                case 3 -> values.add(in.getText());
                case 4 -> values.add(in.getBytes().length == random.nextInt(3 * PIECE));
                default -> values.add(in.getRanges());
            }
        }
        in.expectEnd();
        return values;
    }

    @Test
    void piecesGiveTheSameAsOneArray() {
        for (int seed = 0; seed < 50; seed++) {
            RecordWriter whole = new RecordWriter();
            write(whole, new Random(seed));
            ByteBuffer joined = ByteBuffer.allocate(whole.length());
            RecordWriter out = new RecordWriter(PIECE, joined::put);
            write(out, new Random(seed));
            out.flush();
            assertThat(joined.array()).as("seed %d", seed).isEqualTo(whole.toByteArray());

            Random sizes = new Random(seed);
            joined.flip();
            RecordReader in = new RecordReader(joined.remaining(), () -> {
                int length = Math.min(joined.remaining(), 1 + sizes.nextInt(PIECE));
                ByteBuffer piece = joined.slice(joined.position(), length);
                joined.position(joined.position() + length);
                return piece;
            });
            assertThat(read(in, new Random(seed)))
                    .as("seed %d", seed)
                    .isEqualTo(read(new RecordReader(whole.toByteArray()), new Random(seed)))
                    .doesNotContain(false);
        }
    }

    @Test
    void aWriterWithASinkKeepsOnePieceInMemory() {
        List<Integer> lengths = new ArrayList<>();
        RecordWriter out = new RecordWriter(PIECE, piece -> lengths.add(piece.remaining()));
        for (int i = 0; i < 1000; i++) {
            out.putFixedLong(i);
        }
        out.flush();
        assertThat(lengths).allMatch(each -> each <= PIECE).hasSizeLessThan(2 * 8000 / PIECE);
        assertThat(lengths.stream().mapToInt(Integer::intValue).sum()).isEqualTo(8000);
    }

    @Test
    void aPartStaysReadableWhenItsReaderGoesOn() {
        Queue<byte[]> pieces = new ArrayDeque<>(List.of(new byte[] {1, 2, 3}, new byte[] {4, 5, 6}, new byte[] {7}));
        RecordReader in = new RecordReader(7, () -> ByteBuffer.wrap(pieces.remove()));
        RecordReader part = in.slice(4);
        assertThat(in.getRaw(3)).containsExactly(5, 6, 7);
        assertThat(part.getRaw(4)).containsExactly(1, 2, 3, 4);
    }

    @Test
    void noMorePiecesAreAskedForThanThereAre() {
        RecordReader in = new RecordReader(2, () -> ByteBuffer.wrap(new byte[] {(byte) 0xFF, 0x7F}));
        assertThatThrownBy(in::getFixedLong).isInstanceOf(CodecException.class);
        assertThatThrownBy(in::getCount).isInstanceOf(CodecException.class);
        assertThatThrownBy(in::getByte).isInstanceOf(CodecException.class);
    }
}

package io.leveret.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.Seams;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The tables of docs/internals/replication.md must have an entry for each rule, message, record and command, and no
 * others.
 */
class ReplicationPageTest {
    /** The first cell of a row that names code. */
    private static final Pattern ENTRY = Pattern.compile("^\\| (`[^|]+`) \\|", Pattern.MULTILINE);

    private static final Pattern NAME = Pattern.compile("`(\\w+)`");

    @Test
    void everyRuleIsExplained() throws IOException {
        assertThat(entries("## Rules")).containsExactlyInAnyOrderElementsOf(Seams.rules());
    }

    @Test
    void everyMessageIsExplained() throws IOException {
        assertThat(entries("### Mirror and leader")).isEqualTo(records(ReplicaMessage.class));
        assertThat(entries("### Origin and leader")).isEqualTo(records(OriginMessage.class));
        assertThat(entries("### Records of a replica")).isEqualTo(records(ReplicaRecord.class));
    }

    @Test
    void everyMetadataCommandIsExplained() throws IOException {
        assertThat(entries("## Metadata commands")).isEqualTo(records(ClusterCommand.class));
    }

    /** The names of all records that implement a sealed interface. */
    private static Set<String> records(Class<?> type) {
        Set<String> names = new TreeSet<>();
        for (Class<?> each : type.getPermittedSubclasses()) {
            if (each.isRecord()) {
                names.add(each.getSimpleName());
            } else {
                names.addAll(records(each));
            }
        }
        return names;
    }

    /** The entries between a heading and the next heading of the same or a higher level. */
    private static Set<String> entries(String heading) throws IOException {
        String page = Files.readString(Path.of("..").resolve("docs/internals/replication.md"));
        int start = page.indexOf("\n" + heading + "\n");
        assertThat(start).as(heading).isNotNegative();
        String rest = page.substring(start + heading.length() + 1);
        String section = rest.split("\n#{1," + heading.indexOf(' ') + "} ", 2)[0];
        Set<String> names = new TreeSet<>();
        for (MatchResult row : ENTRY.matcher(section).results().toList()) {
            NAME.matcher(row.group(1)).results().forEach(name -> names.add(name.group(1)));
        }
        return names;
    }
}

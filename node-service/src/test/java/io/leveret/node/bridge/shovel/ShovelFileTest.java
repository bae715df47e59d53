package io.leveret.node.bridge.shovel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.VhostName;
import io.leveret.testing.SavedAs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ShovelFileTest {
    private static final String ENDS = "'src-uri':'amqp://','src-queue':'a','dest-uri':'amqp://u:secret@b'";

    @TempDir
    private Path directory;

    private List<ShovelDefinition> read(String text) throws Exception {
        return ShovelFile.read(Files.writeString(directory.resolve("shovels.json"), text.replace('\'', '"')));
    }

    @Test
    void aShovelHasTheKeysOfItsParameterAndAVhost() throws Exception {
        List<ShovelDefinition> shovels =
                read("{'one':{" + ENDS + ",'reconnect-delay':7},'two':{'vhost':'shop','paused':true," + ENDS + "}}");

        assertThat(shovels).extracting(ShovelDefinition::name).containsExactly("one", "two");
        assertThat(shovels)
                .extracting(ShovelDefinition::vhost)
                .containsExactly(new VhostName("/"), new VhostName("shop"));
        assertThat(shovels.get(0).reconnectSeconds()).isEqualTo(7);
        assertThat(shovels.get(0).creator()).isNull();
        assertThat(shovels.get(1).isPaused()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "[]|the file must contain a JSON object",
                "{'a':{}|line 1 is not valid JSON",
                "{'a':{ENDS},'a':{ENDS}}|a duplicate key",
                "{'a':5}|shovel 'a': the value of a shovel must be an object",
                "{'a':{ENDS,'colour':1}}|shovel 'a': Key ",
                "{'a':{ENDS,'vhost':1}}|shovel 'a': vhost must be a string, actually was 1",
                "{'a':{ENDS,'src-delete-after':5}}|shovel 'a': src-delete-after must be never",
            })
    void anErrorNamesFileShovelAndMember(String text, String reason) {
        assertThatThrownBy(() -> read(text.replace("ENDS", ENDS)))
                .isInstanceOf(ShovelFile.InvalidFileException.class)
                .hasMessageContaining("shovels.json: ")
                .hasMessageContaining(reason)
                .message()
                .doesNotContain("secret");
    }

    @Test
    void aMissingFileIsNamed() {
        assertThatThrownBy(() -> ShovelFile.read(directory.resolve("none.json")))
                .hasMessageContaining("none.json: the file cannot be read: ");
    }

    @ParameterizedTest
    @EnumSource
    void theEncodingOfTheFileDoesNotMatter(SavedAs form, @TempDir Path directory) throws Exception {
        String json = "{\"s\": {\"src-uri\": \"amqp://\",\n\"src-queue\": \"q\", \"dest-uri\": \"amqp://\"}}\n";
        Path file = Files.write(directory.resolve("shovels.json"), form.encode(json));

        assertThat(ShovelFile.read(file))
                .extracting(ShovelDefinition::sourceQueue)
                .containsExactly("q");
    }
}

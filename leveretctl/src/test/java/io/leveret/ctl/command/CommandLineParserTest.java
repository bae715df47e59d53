package io.leveret.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.ctl.verb.Verbs;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandLineParserTest {
    private static CommandLineParser.ParsedArgs parse(String line) {
        String[] words = line.split(" ");
        return CommandLineParser.parse(Verbs.find(CommandLineParser.findVerbName(words)), words);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-q -p a delete_queue -1",
                "delete_queue -qpa -1",
                "delete_queue -1 --vhost=a --quiet --if-empty=false",
                "-p b -p=a delete_queue -q -- -1"
            })
    void optionsHaveSeveralSpellingsAndPlaces(String line) {
        assertThat(parse(line))
                .isEqualTo(new CommandLineParser.ParsedArgs(List.of("-1"), Map.of("vhost", "a", "quiet", "")));
    }

    @Test
    void twoDashesEndTheOptions() {
        assertThat(parse("add_user me -- -pass").positionals()).containsExactly("me", "-pass");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ping -n", "ping -n -q", "ping -qx", "ping --quiet=maybe", "ping --bogus"})
    void wrongOptionsAreRefused(String line) {
        assertThatThrownBy(() -> parse(line)).hasMessageContaining("argument validation");
    }
}

package io.leveret.node.broker.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnnouncedSettingTest {
    /** Release 1.3.0 keeps exactly these fields when it decodes an announcement and writes a snapshot. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void isStoredAmongTheFeatures(boolean value) {
        DefinitionChange.SetRelease change =
                new DefinitionChange.SetRelease("a", new InternalState.Release("1", 2, List.of("mqtt"), null, value));

        InternalStateCodec.StoredGlobal stored = InternalStateCodec.encode(change);

        List<String> features = List.of("mqtt", "mqtt_mirror_sessions=" + value);
        assertThat(stored.value()).isEqualTo(Map.of("version", "1", "boot", 2L, "features", features));
        assertThat(InternalStateCodec.decodeGlobal(stored.name(), stored.value()))
                .isEqualTo(change);
    }
}

package io.leveret.node.broker.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.definitions.Feature.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FeatureTest {
    private static final Path SOURCES = Path.of("src/main/java/io/leveret/node");

    private static Level levelOf(Feature feature) {
        return Feature.levelOf(List.of(feature.flag()));
    }

    private static InternalState stateWith(Feature feature) {
        return InternalState.EMPTY.withFlag(feature.flag(), true);
    }

    private static Stream<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
    }

    private static Set<Feature> readByRules() throws IOException {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (String directory : List.of("broker/definitions", "cluster/metadata")) {
            try (Stream<Path> files = Files.list(SOURCES.resolve(directory))) {
                for (Path file : files.filter(each -> each.toString().matches(".*(Rules|Edit|Change|Removal)\\.java"))
                        .toList()) {
                    find("isEnabled\\(Feature\\.(\\w+)", Files.readString(file))
                            .forEach(name -> features.add(Feature.valueOf(name)));
                }
            }
        }
        return features;
    }

    /** Older nodes apply the same log, and read each flag on its own. */
    @Test
    void rulesReadOnlyFeaturesThatNoLevelImplies() throws IOException {
        assertThat(Stream.of(Feature.values()).filter(Feature::isReadByRules)).containsExactlyElementsOf(readByRules());
    }

    @ParameterizedTest
    @EnumSource
    void aFlagEnablesTheReleasedFeaturesUpToItsLevel(Feature stored) {
        for (Feature feature : Feature.values()) {
            boolean isImplied = levelOf(feature).compareTo(levelOf(stored)) <= 0
                    && levelOf(feature).compareTo(Level.LAST_RELEASED) <= 0
                    && !feature.isReadByRules();
            assertThat(stateWith(stored).isEnabled(feature))
                    .as(feature.flag())
                    .isEqualTo(feature == stored || isImplied);
        }
    }

    @Test
    void aFlagOfAnEarlierLevelDisablesNothing() {
        InternalState state = stateWith(Feature.MQTT).withFlag("queue_backup", true);
        assertThat(state.isEnabled(Feature.MQTT)).isTrue();
    }

    @Test
    void unknownAndRemovedFlagsEnableNothing() {
        InternalState state =
                stateWith(Feature.QUEUE_BACKUP).withFlag("time_travel", true).withFlag("queue_backup", false);
        assertThat(Feature.values()).noneMatch(state::isEnabled);
    }

    /** {@code UpgradeIT} compares the same table with the flags of the released programs. */
    @Test
    void upgradeGuideListsEachFlagWithItsRelease() throws IOException {
        String guide = Files.readString(Path.of("..", "docs/operating/upgrading.md"));
        for (Level level : EnumSet.complementOf(EnumSet.of(Level.NONE))) {
            String version = level.name().substring(1).replace('_', '.');
            assertThat(find("(?m)^\\| " + version + " \\| (`.*)", guide).flatMap(row -> find("`(\\w+)`", row)))
                    .as(version)
                    .containsExactlyInAnyOrderElementsOf(Stream.of(Feature.values())
                            .filter(feature -> levelOf(feature) == level)
                            .map(Feature::flag)
                            .toList());
        }
    }
}

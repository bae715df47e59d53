package io.leveret.node.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.ChangeCodec;
import io.leveret.node.broker.definitions.DefinitionChange.PutParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutVhost;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.message.RecordReader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VhostDefinitionsTest {
    @Test
    void aGrantReachesAFollowerInAFormThatTheLastReleaseCanRead() throws LinkException {
        VhostName vhost = new VhostName("v");
        Creator ann = new Creator(new UserName("ann"), new Creator.Grant("ldap", List.of(), List.of("read:v/q")));
        ParameterDefinition shovel = new ParameterDefinition(vhost, "shovel", "s", Map.of("src-queue", "q"), ann);
        DefinitionsImage image = new PutVhost(new VhostDefinition(vhost, "", List.of()))
                .applyTo(DefinitionsImage.EMPTY)
                .image();
        DefinitionsSnapshot snapshot =
                new VhostDefinitions(new PutParameter(shovel).applyTo(image).image(), vhost).snapshot();

        assertThat(VhostDefinitions.of(snapshot, vhost).image().parameter(vhost, "shovel", "s"))
                .isEqualTo(shovel);
        assertThat(new RecordReader(snapshot.bytes()).getList(ChangeCodec::read))
                .filteredOn(PutParameter.class::isInstance)
                .extracting(each -> ((PutParameter) each).parameter().creator())
                .containsExactly(new Creator(new UserName("(an external user)")));
    }
}

package io.leveret.node.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.ChangeCodec;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionChange.PutParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutVhost;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.QueuePause;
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

    @Test
    void aPauseReachesAFollowerInAFormThatTheLastReleaseIgnores() throws LinkException {
        QueueName queue = QueueName.of("v", "q");
        DefinitionsImage image = DefinitionsImage.EMPTY;
        for (DefinitionChange change : List.of(
                new PutVhost(new VhostDefinition(queue.vhost(), "", List.of())),
                new DefinitionChange.DeclareQueue(new QueueDefinition(queue, true, false, false, Map.of()), null),
                new DefinitionChange.PauseQueue(queue, new QueuePause(1, 2)))) {
            image = change.applyTo(image).image();
        }

        DefinitionsSnapshot snapshot = new VhostDefinitions(image, queue.vhost()).snapshot();

        assertThat(VhostDefinitions.of(snapshot, queue.vhost()).image().pause(queue))
                .isEqualTo(new QueuePause(1, 2));
        assertThat(new RecordReader(snapshot.bytes()).getList(ChangeCodec::read))
                .noneMatch(DefinitionChange.PauseQueue.class::isInstance);
    }

    @Test
    void hidesInheritingPolicyFromOlderFollowers() throws LinkException {
        VhostName vhost = new VhostName("v");
        PolicyDefinition policy = new PolicyDefinition(vhost, "p", "", ApplyTo.ALL, 0, Map.of("inherit", true));
        DefinitionsImage image = new PutVhost(new VhostDefinition(vhost, "", List.of()))
                .applyTo(DefinitionsImage.EMPTY)
                .image();

        DefinitionsSnapshot snapshot = new VhostDefinitions(
                        new DefinitionChange.PutPolicy(policy).applyTo(image).image(), vhost)
                .snapshot();

        assertThat(VhostDefinitions.of(snapshot, vhost).image().policies(vhost)).containsValue(policy);
        assertThat(new RecordReader(snapshot.bytes()).getList(ChangeCodec::read))
                .noneMatch(DefinitionChange.PutPolicy.class::isInstance);
    }

    @Test
    void convertsTextValuesForOlderFollowers() throws LinkException {
        VhostName vhost = new VhostName("v");
        PolicyDefinition text = new PolicyDefinition(vhost, "p", "", ApplyTo.ALL, 0, Map.of("diagnosis-period", "0"));
        PolicyDefinition typed = new PolicyDefinition(vhost, "p", "", ApplyTo.ALL, 0, Map.of("diagnosis-period", 0L));
        DefinitionsImage image = DefinitionsImage.EMPTY;
        for (DefinitionChange change : List.of(
                new PutVhost(new VhostDefinition(vhost, "", List.of())),
                new DefinitionChange.PutPolicy(text),
                new DefinitionChange.PutOperatorPolicy(text))) {
            image = change.applyTo(image).image();
        }

        DefinitionsSnapshot snapshot = new VhostDefinitions(image, vhost).snapshot();

        assertThat(new RecordReader(snapshot.bytes()).getList(ChangeCodec::read))
                .contains(new DefinitionChange.PutPolicy(typed), new DefinitionChange.PutOperatorPolicy(typed))
                .doesNotContain(new DefinitionChange.PutPolicy(text), new DefinitionChange.PutOperatorPolicy(text));
        DefinitionsImage copy = VhostDefinitions.of(snapshot, vhost).image();
        assertThat(copy.policies(vhost)).containsValue(text);
        assertThat(copy.operatorPolicies(vhost)).containsValue(text);
    }
}

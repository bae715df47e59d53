package io.leveret.node.control.resource.broker;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.api.SilenceOperations;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.model.view.MessageOutcome;
import io.leveret.model.view.SilenceKind;
import io.leveret.model.view.SilenceView;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Silence;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.runtime.NodeClock;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Routes that list, set and end the silences of diagnoses. */
public final class SilenceResource {
    private static final int MAX_NOTE_CHARS = 200;

    private final ResourceContext resources;
    private final NodeClock clock;

    public SilenceResource(ResourceContext resources, NodeClock clock) {
        this.resources = resources;
        this.clock = clock;
    }

    public void addTo(Routes routes) {
        routes.add(SilenceOperations.LIST, request -> listAll())
                .add(
                        SilenceOperations.LIST_IN_VHOST,
                        request -> list(resources.requireVhost(request.vhost()).definitions(), Set.of(request.vhost())))
                .add(SilenceOperations.SET_FOR_QUEUE, request -> set(request, authorizeQueue(request)))
                .add(SilenceOperations.CLEAR_FOR_QUEUE, request -> clear(request, authorizeQueue(request)))
                .add(SilenceOperations.SET_FOR_EXCHANGE, request -> set(request, authorizeExchange(request)))
                .add(SilenceOperations.CLEAR_FOR_EXCHANGE, request -> clear(request, authorizeExchange(request)));
    }

    private HandlerResponse listAll() {
        DefinitionsImage image = resources.cluster().image().definitions();
        return list(image, image.vhosts().keySet());
    }

    private HandlerResponse list(DefinitionsImage image, Set<VhostName> vhosts) {
        long now = clock.currentTimeMillis();
        return HandlerResponse.ok(vhosts.stream()
                .flatMap(vhost -> image.silences(vhost).values().stream())
                .filter(silence -> silence.isActive(now))
                .map(SilenceResource::view)
                .toList());
    }

    private static SilenceView view(Silence silence) {
        Silence.Key key = silence.key();
        Long until = silence.untilMillis() == Silence.PERMANENT ? null : silence.untilMillis();
        return new SilenceView(
                key.vhost().value(), key.type(), key.name(), key.kind(), silence.sinceMillis(), until, silence.note());
    }

    private Silence.Key authorizeQueue(ControlRequest request) {
        QueueName name = QueueResource.name(request);
        resources.permissions(request).checkSilence(name);
        return Silence.Key.of(name.vhost(), name.value(), kind(request, DiagnosisKind::isFoundByLeader));
    }

    private Silence.Key authorizeExchange(ControlRequest request) {
        ExchangeName name = ExchangeResource.name(request);
        resources.permissions(request).checkSilence(name);
        return Silence.Key.of(name.vhost(), name.value(), kind(request, DiagnosisKind.UNROUTABLE::equals));
    }

    private static SilenceKind kind(ControlRequest request, Predicate<DiagnosisKind> isAllowed) {
        String word = request.pathParam("kind");
        SilenceKind kind = SilenceKind.parse(word);
        if (kind == null && word.startsWith("discarding:") && isAllowed.test(DiagnosisKind.DISCARDING)) {
            throw ControlApiException.badRequest("the reason for discards must be one of: "
                    + SilenceKind.REASONS.stream().map(MessageOutcome::word).collect(Collectors.joining(", ")));
        } else if (kind == null || !isAllowed.test(kind.diagnosis())) {
            throw ControlApiException.badRequest("the kind of diagnosis must be one of: "
                    + Stream.of(DiagnosisKind.values())
                            .filter(isAllowed)
                            .map(DiagnosisKind::word)
                            .collect(Collectors.joining(", ")));
        }
        return kind;
    }

    private HandlerResponse set(ControlRequest request, Silence.Key key) {
        JsonNode body = request.json();
        String note = body.path("note").asString("");
        if (note.length() > MAX_NOTE_CHARS) {
            throw ControlApiException.badRequest("the note must have at most " + MAX_NOTE_CHARS + " characters");
        }
        long now = clock.currentTimeMillis();
        long until = EndTimeParser.parse("silence", body, now).orElse(Silence.PERMANENT);
        resources.requireFeature(Feature.DIAGNOSIS_SILENCES);
        return resources.submitAndRespond(request, new DefinitionChange.PutSilence(new Silence(key, now, until, note)));
    }

    private HandlerResponse clear(ControlRequest request, Silence.Key key) {
        resources.requireWritable();
        // A stored silence also shows that the feature flag is on.
        if (!resources.cluster().image().definitions().silences(key.vhost()).containsKey(key)) {
            throw ControlApiException.notFound();
        }
        return resources.submitAndRespond(request, new DefinitionChange.DeleteSilence(key));
    }
}

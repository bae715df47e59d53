package io.leveret.admin.web.page;

import io.leveret.model.problem.ProblemKind;
import io.leveret.model.view.Diagnosis;
import io.leveret.model.view.DiagnosisKind;

/** The diagnosis of a queue's message flow, formatted for display. */
public record DiagnosisNotice(Diagnosis diagnosis) {
    public Pill pill() {
        return Pill.of(diagnosis.isCritical() ? "bad" : "warn", diagnosis.label());
    }

    public String text() {
        return diagnosis.text();
    }

    public String rowClass() {
        return diagnosis.isCritical() ? "lost" : "risk";
    }

    public boolean needsRetries() {
        return DiagnosisKind.of(diagnosis.kind()) == DiagnosisKind.REDELIVERY_LOOP;
    }

    /** Returns the next step, or an empty string for a kind that a later release has added. */
    public String advice() {
        DiagnosisKind kind = DiagnosisKind.of(diagnosis.kind());
        return kind == null ? "" : ProblemKind.forDiagnosis(kind).nextStep();
    }
}

package dev.parvi.samples.recipes;

import static dev.parvi.entity.Rejection.Code.FAILED_PRECONDITION;

import dev.parvi.entity.Rejection;
import dev.parvi.process.ProcessContext;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Texts one technician after the other, until one of them confirms. */
@NullMarked
public final class Callout extends CalloutProcess {
    private final Texts texts;

    /** A service that sends text messages, and recognises a repeated request by its key. */
    public interface Texts {
        void send(String key, String technician, String text);
    }

    public Callout(Texts texts) {
        this.texts = texts;
    }

    @Override
    protected CalloutResult run(CalloutRequest request, ProcessContext process) {
        for (var technician : request.getTechniciansList()) {
            process.step("text", technician, key -> texts.send(key, technician, request.getText()));
            if (awaitConfirm(process, Duration.ofMinutes(10)).isPresent())
                return CalloutResult.newBuilder().setTechnician(technician).build();
        }
        throw Rejection.of(FAILED_PRECONDITION, "no technician has confirmed");
    }
}

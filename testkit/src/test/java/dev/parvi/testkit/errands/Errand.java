package dev.parvi.testkit.errands;

import dev.parvi.process.ProcessContext;
import java.time.Duration;
import java.util.Optional;

/** A process whose function a test sets, and replaces as a new release would. */
public final class Errand extends ErrandProcess {
    private volatile Body body;

    /** The function. */
    public interface Body {
        Note run(Note request, ProcessContext process) throws Exception;
    }

    public Errand(Body body) {
        this.body = body;
    }

    public void replace(Body next) {
        body = next;
    }

    public static Optional<Note> nudge(ProcessContext process, Duration timeout) {
        return awaitNudge(process, timeout);
    }

    @Override
    protected Note run(Note request, ProcessContext process) throws Exception {
        return body.run(request, process);
    }
}

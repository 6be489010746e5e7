package dev.parvi.runtime.management;

import dev.parvi.core.limits.Limits;
import dev.parvi.protobuf.LimitView;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes of the management port that list, pause and resume the limits of steps. */
public final class LimitRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(LimitRoutes.class);
    private static final Duration CONFIRMED_WITHIN = Duration.ofSeconds(4);

    private final Limits limits;

    public LimitRoutes(Limits limits) {
        this.limits = limits;
    }

    public void addTo(ManagementServer server) {
        server.onSlow("GET", "/limits", request -> ExplainRoutes.json(limits.view()))
                .onSlow("POST", "/pause/*", request -> setPaused(request.rest(), true))
                .onSlow("POST", "/resume/*", request -> setPaused(request.rest(), false));
    }

    private Answer setPaused(String name, boolean isPaused) {
        var all = limits.view().getLimitsList();
        var known = all.stream().filter(limit -> limit.getName().equals(name)).findAny();
        if (known.isEmpty())
            return Answer.problem(
                    404,
                    "not-found",
                    "No step has used a limit \"" + name
                            + "\" since the start, and parvi.limits does not name it; there is "
                            + (all.isEmpty()
                                    ? "none"
                                    : all.stream().map(LimitView::getName).collect(Collectors.joining(", ")))
                            + ".");
        if (known.get().getRule().getPaused() && !isPaused)
            return Answer.problem(
                    409, "rejected", "The setting parvi.limits pauses this limit; change it, and restart the nodes.");
        LOG.info("An operator {} the limit {}", isPaused ? "pauses" : "resumes", name);
        return limits.setPaused(name, isPaused)
                .thenApply(confirmed -> ExplainRoutes.json(limits.view()))
                .completeOnTimeout(
                        Answer.problem(504, "outcome-unknown", "The oldest node has not confirmed the change yet."),
                        CONFIRMED_WITHIN.toMillis(),
                        TimeUnit.MILLISECONDS)
                .join();
    }
}

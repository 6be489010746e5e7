package dev.parvi.testkit.simulation;

import dev.parvi.core.schema.ConsumerCheck;
import dev.parvi.entity.EventConsumer;
import dev.parvi.persistence.EventStore;
import dev.parvi.testkit.simulation.application.Application;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.List;
import java.util.stream.Stream;

/** Deploys the next release by a rolling update, and sometimes rolls it back. The store has the real catalog of consumers. */
final class Releases {
    private final Run run;
    private final EventLoop loop;
    private final Application application;
    private List<EventConsumer<?>> current;
    private boolean hasChanged;
    private int updates;

    Releases(Run run) {
        this.run = run;
        this.loop = run.loop();
        this.application = run.application();
        this.current = application.consumers();
    }

    List<EventConsumer<?>> current() {
        return current;
    }

    boolean hasChanged() {
        return hasChanged;
    }

    boolean isUpdating() {
        return updates > 0;
    }

    /** Returns the consumers that every release so far has had. */
    List<EventConsumer<?>> lasting() {
        var next = namesOf(hasChanged ? application.nextRelease() : application.consumers());
        return application.consumers().stream()
                .filter(consumer -> next.contains(consumer.name()))
                .toList();
    }

    /** Returns the consumers that a release has dropped, if only until its rollback. */
    List<EventConsumer<?>> gone() {
        var lasting = namesOf(lasting());
        return Stream.concat(application.consumers().stream(), application.nextRelease().stream())
                .filter(consumer -> hasChanged && !lasting.contains(consumer.name()))
                .filter(consumer ->
                        current == application.consumers() || !namesOf(current).contains(consumer.name()))
                .toList();
    }

    /** Records the consumers of the current release, as a starting node does. The others stay in the catalog, unless they are removed. */
    void declare(EventStore store, boolean removesOthers) {
        var others = gone().stream()
                .filter(consumer -> !namesOf(current).contains(consumer.name()))
                .toList();
        var declared = current.stream()
                .map(consumer -> ConsumerCheck.describe(consumer, false))
                .toList();
        var mayRemove = hasChanged && (removesOthers || current != application.consumers());
        new ConsumerCheck(store, application.types(), declared, mayRemove ? namesOf(others) : List.of()).record();
    }

    void update() {
        loop.trace(() -> "the operator begins a rolling update");
        hasChanged = true;
        deploy(application.nextRelease(), () -> {
            if (!loop.chance(30)) return;
            loop.trace(() -> "the operator rolls the release back");
            deploy(application.consumers(), () -> {});
        });
    }

    private void deploy(List<EventConsumer<?>> release, Runnable then) {
        updates++;
        current = release;
        declare(run.cluster().direct(), false);
        replaceNext(then);
    }

    private void replaceNext(Runnable then) {
        var cluster = run.cluster();
        var outdated = cluster.nodes().stream()
                .filter(node -> node.consumers() != current)
                .findFirst();
        outdated.ifPresent(node -> cluster.restart(node, loop.chance(50)));
        loop.after(loop.below(outdated.isPresent() ? 2_000 : 10_000), () -> {
            if (outdated.isPresent()) {
                replaceNext(then);
                return;
            }
            updates--;
            then.run();
        });
    }

    private static List<String> namesOf(List<EventConsumer<?>> consumers) {
        return consumers.stream().map(EventConsumer::name).toList();
    }
}

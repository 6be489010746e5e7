package dev.parvi.scenarios.pockets;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.ReadEffect;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** The entities and consumers. Each type adds amounts. */
public final class Pockets {
    /** The pocket that gets each amount of the others. */
    public static final String SUM = "sum";

    private Pockets() {}

    /** Returns the arguments of {@code parvi run} for a jar that only names the classes, which are on the class path. */
    public static List<String> arguments(Path folder) throws IOException {
        return arguments(folder, List.of(Pocket.class, Visit.class, Profile.class));
    }

    public static List<String> arguments(Path folder, List<Class<?>> entities) throws IOException {
        var jars = Files.createDirectories(folder.resolve("jars"));
        try (var jar = new JarOutputStream(Files.newOutputStream(jars.resolve("pockets.jar")))) {
            jar.putNextEntry(new JarEntry("META-INF/services/" + Entity.class.getName()));
            for (var entity : entities) jar.write((entity.getName() + "\n").getBytes(StandardCharsets.UTF_8));
        }
        return List.of("--entities", jars.toString(), "--set=parvi.sharding.snapshot-every=2");
    }

    private static Total sum(Total state, Added event) {
        return Total.newBuilder()
                .setTotal(state.getTotal() + event.getAmount())
                .setNote(event.getNote())
                .build();
    }

    private static Amount amount(int amount, String note) {
        return Amount.newBuilder().setAmount(amount).setNote(note).build();
    }

    public static final class Pocket extends PocketEntity {
        @Override
        protected Effect<Total> add(Total state, Amount command, CommandContext context) {
            return command.getAmount() == 0
                    ? reply(state)
                    : persist(added(command.getAmount(), command.getNote())).thenReply(after -> after);
        }

        @Override
        protected ReadEffect<Total> get(Total state, Nothing query, CommandContext context) {
            return reply(state);
        }

        @Override
        protected Total added(Total state, Added event) {
            return sum(state, event);
        }
    }

    public static final class Visit extends VisitEntity {
        @Override
        protected Effect<Total> add(Total state, Amount command, CommandContext context) {
            return command.getAmount() == 0
                    ? reply(state)
                    : persist(added(command.getAmount(), command.getNote())).thenReply(after -> after);
        }

        @Override
        protected ReadEffect<Total> get(Total state, Nothing query, CommandContext context) {
            return reply(state);
        }

        @Override
        protected Total added(Total state, Added event) {
            return sum(state, event);
        }
    }

    public static final class Profile extends ProfileEntity {
        @Override
        protected Effect<Total> add(Total state, Amount command, CommandContext context) {
            return command.getAmount() == 0
                    ? reply(state)
                    : persist(added(command.getAmount(), command.getNote())).thenReply(after -> after);
        }

        @Override
        protected Effect<Total> scrub(Total state, Nothing command, CommandContext context) {
            return persist(added(0, "")).thenForget().thenReply(after -> after);
        }

        @Override
        protected ReadEffect<Total> get(Total state, Nothing query, CommandContext context) {
            return reply(state);
        }

        @Override
        protected Total added(Total state, Added event) {
            return sum(state, event);
        }
    }

    public static final class Summing extends PocketConsumer {
        @Override
        protected void added(Added event, EventContext context) {
            if (!context.id().equals(SUM)) PocketClient.of(context).add(SUM, amount(event.getAmount(), ""));
        }
    }

    /** Counts the expired visits. */
    public static final class Visiting extends VisitConsumer {
        @Override
        protected void entityExpired(EventContext context) {
            ProfileClient.of(context).add("expired", amount(1, ""));
        }
    }

    /** Leaves the note everywhere: in a step, in the answer to a query, in a reply without events, and in an intent. */
    public static final class Profiling extends ProfileConsumer {
        @Override
        protected void added(Added event, EventContext context) {
            if (event.getAmount() != 100) return;
            var profiles = ProfileClient.of(context);
            var note = context.once("check", String.class, event::getNote);
            profiles.get(context.id(), Nothing.getDefaultInstance()).join();
            profiles.add(context.id(), amount(0, note)).join();
            profiles.add(context.id(), amount(1, note)).join();
            PocketClient.of(context).add("fees", amount(1, ""));
        }
    }
}

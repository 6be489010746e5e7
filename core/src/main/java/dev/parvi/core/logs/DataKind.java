package dev.parvi.core.logs;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The catalogue of everything that a store contains. Each kind says whose data it holds, and what a copy, a restore and each removal do with it.
 * A row is all that a new log needs if copies take its entries; other ways of copying it need code. The names are stored, so they must never change.
 */
public enum DataKind {
    // spotless:off
    //                name                     about            copy           restore                  deletion           erasure            age
    // The events of an entity, with the outcomes of their commands.
    EVENTS(           "",                      About.ENTITY,    Copy.ENTRIES,  Restore.AS_COPIED,       Rule.BEFORE_STATE, Rule.BEFORE_STATE, Rule.BEFORE_STATE),
    SNAPSHOTS(        null,                    About.ENTITY,    Copy.ENTRIES,  Restore.AS_COPIED,       Rule.WITH_EVENTS,  Rule.WITH_EVENTS,  Rule.WITH_EVENTS),
    // The places of an entity in lists.
    INDEX_ENTRIES(    null,                    About.ENTITY,    Copy.NONE,     Restore.ANEW,            Rule.BY_THE_EVENT, Rule.BY_THE_EVENT, Rule.KEPT),
    // An entity's decisions on commands of consumers, timers and connectors.
    OUTCOMES(         ".outcomes/",            About.ENTITY,    Copy.ENTRIES,  Restore.WITHOUT_INTENTS, Rule.DECISIONS,    Rule.DECISIONS,    Rule.DECISIONS),
    // The time of the newest removed key, and erased outcomes.
    REMOVED_OUTCOMES( ".removed/",             About.ENTITY,    Copy.ENTRIES,  Restore.AS_COPIED,       Rule.KEPT,         Rule.KEPT,         Rule.OLD_ENTRIES),
    // The digests of removed keys that contain no time.
    REMOVED_KEYS(     ".keys/",                About.ENTITY,    Copy.ENTRIES,  Restore.AS_COPIED,       Rule.OF_CLIENTS,   Rule.KEPT,         Rule.OF_CLIENTS),
    // The commands, results of steps and answers that a consumer has recorded for an entity's events.
    STEPS(            ".steps/",               About.DELIVERY,  Copy.ENTRIES,  Restore.AS_COPIED,       Rule.OF_EVENTS,    Rule.OF_EVENTS,    Rule.OF_EVENTS),
    // Up to which event the outcomes of a sender may be removed.
    HANDLED_MARKS(    ".done/",                About.DELIVERY,  Copy.ENTRIES,  Restore.AS_COPIED,       Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    TIMERS(           null,                    About.DELIVERY,  Copy.PROGRESS, Restore.AS_COPIED,       Rule.NEVER_SENT,   Rule.NEVER_SENT,   Rule.KEPT),
    // This and the next: what consumers continue with after a restore or an import.
    BACKLOGS(         ".consumer/.backlog/",   About.STORE,     Copy.PROGRESS, Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    IMPORTS(          ".consumer/.imports/",   About.STORE,     Copy.PROGRESS, Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    // This and the next: the progress of a pass over a type.
    RETENTION_PASSES( ".consumer/.retention/", About.STORE,     Copy.NONE,     Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    ANSWER_PASSES(    ".consumer/.answers/",   About.STORE,     Copy.NONE,     Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    // Hashes of the partitions of a Pekko journal that the next pass can skip.
    JOURNAL_PASSES(   ".consumer/.journals/",  About.STORE,     Copy.NONE,     Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    // The last write with which a node has shown that it can work.
    WORK_CHECKS(      ".consumer/.checks/",    About.STORE,     Copy.NONE,     Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    // The claims of copies, for which removals wait.
    COPIES(           ".consumer/.copies",     About.STORE,     Copy.NONE,     Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    // The cursor and the held events of a worker. An append also fences the worker's timers.
    POSITIONS(        ".consumer/",            About.STORE,     Copy.PROGRESS, Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    // This and the next two: what releases have declared.
    CONSUMERS(        ".consumers",            About.STORE,     Copy.CATALOG,  Restore.AS_COPIED,       Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    SCHEMAS(          ".schema",               About.STORE,     Copy.CATALOG,  Restore.AS_COPIED,       Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    RPCS(             ".rpcs",                 About.STORE,     Copy.CATALOG,  Restore.AS_COPIED,       Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    // The ids that a Kafka topic has had, where its groups began, and its latest gaps.
    TOPICS(           ".topics/",              About.STORE,     Copy.ENTRIES,  Restore.AS_COPIED,       Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    // This and the next four: the state of this store.
    INDEXES(          ".indexes",              About.STORE,     Copy.NONE,     Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    ROSTER(           ".members",              About.STORE,     Copy.NONE,     Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    CLUSTER(          ".cluster",              About.STORE,     Copy.NONE,     Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    ROLE(             ".role",                 About.STORE,     Copy.NONE,     Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    SPOOL(            ".following",            About.STORE,     Copy.NONE,     Restore.ANEW,            Rule.KEPT,         Rule.KEPT,         Rule.KEPT),
    /** A log of a later release. */
    UNKNOWN(          ".",                     About.STORE,     Copy.ENTRIES,  Restore.AS_COPIED,       Rule.KEPT,         Rule.KEPT,         Rule.KEPT);
    // spotless:on

    /** The start of the names of all of Parvi's own logs. No entity type and no consumer of a user can begin with it. */
    public static final String OWN = ".";

    private static final List<DataKind> OWN_LOGS =
            Stream.of(values()).filter(kind -> kind.isLog() && kind != EVENTS).toList();

    private final @Nullable String name;
    private final About about;
    private final Copy copy;
    private final Restore restore;
    private final Rule onDeletion;
    private final Rule onErasure;
    private final Rule byAge;

    /** @param name that of the log, or the start of the names of several; null for records that are no log */
    DataKind(
            @Nullable String name,
            About about,
            Copy copy,
            Restore restore,
            Rule onDeletion,
            Rule onErasure,
            Rule byAge) {
        this.name = name;
        this.about = about;
        this.copy = copy;
        this.restore = restore;
        this.onDeletion = onDeletion;
        this.onErasure = onErasure;
        this.byAge = byAge;
    }

    /** Whose data a kind holds. */
    public enum About {
        /** One entity. The name of a log ends with {@code TYPE/ID}. */
        ENTITY,
        /** What one consumer has done for one entity. The name of a log ends with {@code CONSUMER/TYPE/ID}. */
        DELIVERY,
        /** The store as a whole. */
        STORE
    }

    /** What an export, a backup and a standby take. */
    public enum Copy {
        /** Each entry, as it is stored. */
        ENTRIES,
        /** The unhandled events and the timers of each worker, because a cursor is valid in one store only. */
        PROGRESS,
        /** The last entry, with each cut. */
        CATALOG,
        NONE
    }

    /** What the target of a copy gets. */
    public enum Restore {
        AS_COPIED,
        /** No owner can still append the events of an intent there, and the entity may have been copied before they were decided. */
        WITHOUT_INTENTS,
        /** The target writes its own. */
        ANEW
    }

    /** What a removal takes. {@code RemovalPlan} has the details. */
    public enum Rule {
        KEPT,
        /** The events before one that contains the state, or before the tombstone. */
        BEFORE_STATE,
        /** The store removes them together with their events. */
        WITH_EVENTS,
        /** The append of the event has replaced them. */
        BY_THE_EVENT,
        /** The earlier decisions. Their outcomes leave what a retry needs. */
        DECISIONS,
        /** The old entries. Their outcomes leave what a retry needs. */
        OLD_ENTRIES,
        /** The digests of clients' keys, once the entity is deleted. */
        OF_CLIENTS,
        /** What has followed from events that go or are gone. */
        OF_EVENTS,
        /** The replies of one entity type. */
        REPLIES,
        /** The timers that no consumer will send or cancel, because theirs is gone. */
        NEVER_SENT
    }

    /** Returns the kind of a log. */
    public static DataKind of(String log) {
        if (isEntity(log)) return EVENTS;
        for (var kind : OWN_LOGS)
            if (kind.prefix().endsWith("/") ? log.startsWith(kind.prefix()) : log.equals(kind.prefix())) return kind;
        return UNKNOWN;
    }

    /** Returns whether the log has the events of an entity, or of another persistent actor. */
    public static boolean isEntity(String log) {
        return !isReserved(log);
    }

    /** Returns whether Parvi keeps this name of a log, an entity type or a consumer for itself. */
    public static boolean isReserved(String name) {
        return name.startsWith(OWN);
    }

    /** Returns the entity whose data a log holds, with its type. Returns the name of any other log unchanged. */
    public static String entityOf(String log) {
        var kind = of(log);
        return switch (kind.about) {
            case ENTITY -> log.substring(kind.prefix().length());
            case DELIVERY -> log.substring(log.indexOf('/', kind.prefix().length()) + 1);
            case STORE -> log;
        };
    }

    /** Returns the consumer in the name of a log of this kind. */
    public String consumerIn(String log) {
        return log.substring(prefix().length(), log.indexOf('/', prefix().length()));
    }

    public boolean isLog() {
        return name != null;
    }

    /** Returns the name of the only log of this kind, or the start of the names of all. */
    public String prefix() {
        return Objects.requireNonNull(name, "the kind is no log");
    }

    /** Returns the name of the log for an entity, a type or a worker. */
    public String logOf(String subject) {
        return prefix() + subject;
    }

    public String logOf(String consumer, String subject) {
        return logOf(consumer + "/" + subject);
    }

    /** Returns the logs of this kind that may hold data of an entity, or the starts of those for a type's prefix. */
    public List<String> logsOf(String entity, List<String> consumers) {
        if (!isLog()) return List.of();
        return switch (about) {
            case ENTITY -> List.of(logOf(entity));
            case DELIVERY ->
                consumers.stream().map(consumer -> logOf(consumer, entity)).toList();
            case STORE -> List.of();
        };
    }

    public Copy copy() {
        return copy;
    }

    public Restore restore() {
        return restore;
    }

    public Rule on(RemovalReason reason) {
        return switch (reason) {
            case DELETION -> onDeletion;
            case ERASURE -> onErasure;
            case AGE -> byAge;
            case NEW_OPTION -> this == STEPS ? Rule.REPLIES : Rule.KEPT;
        };
    }
}

package dev.parvi.core.lists;

import com.google.protobuf.ByteString;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.schema.ListIndex;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Adds up entries of an index. An entity counts once, also if it has several of the wanted values or moves during the scan. Not thread-safe. */
public final class IndexTotals {
    public static final int GROUPS_MAX = 1_000;

    /** Limits the memory for the entities that were counted. */
    private static final int REMEMBERED_MAX = 100_000;

    /** Takes about a second. */
    public static final int ENTRIES_MAX = 1_000_000;

    private final TotalsPlan plan;
    private final int entriesMax;
    private final boolean mayRepeat;
    private final Total all;
    private final Map<ByteString, Total> groups = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private int entries;

    /** For a scan during which entities may move. */
    public IndexTotals(TotalsPlan plan, int entriesMax) {
        this(plan, entriesMax, true);
    }

    private IndexTotals(TotalsPlan plan, int entriesMax, boolean mayRepeat) {
        this.plan = plan;
        this.entriesMax = entriesMax;
        this.mayRepeat = mayRepeat;
        this.all = new Total(null);
    }

    /** For a scan that sees one moment. An entity then has several entries only in an index with a repeated field. */
    public static IndexTotals ofOneMoment(TotalsPlan plan) {
        var mayRepeat = plan.list().index().fields().stream().anyMatch(ListIndex.Field::isRepeated);
        return new IndexTotals(plan, mayRepeat ? REMEMBERED_MAX : ENTRIES_MAX, mayRepeat);
    }

    /** Throws a {@link Rejection} if there are too many entries or groups, or a value has no exact total. */
    public void add(Object entity, ByteString key) {
        add(entity, key, 1);
    }

    /** Adds the first of several entries that {@link TotalsPlan#endOfEqualKeys} has found to be alike, for all of them. */
    public void add(Object entity, ByteString key, int count) {
        entries += count;
        if (entries > entriesMax) throw tooMany();
        var values = new KeyValues(plan.list().index(), key);
        var groupBy = plan.groupBy();
        var isNew = all.add(entity, values, count);
        if (groupBy == null || !isNew && !groupBy.isRepeated()) return;
        groups.computeIfAbsent(values.bytesOf(groupBy), first -> new Total(values.textOf(groupBy)))
                .add(entity, values, count);
        if (groups.size() > GROUPS_MAX)
            throw Rejection.ofField(
                    Rejection.Code.OUT_OF_RANGE,
                    "groupBy",
                    "has more than " + GROUPS_MAX + " values, which is the limit for groups");
    }

    public Rejection tooMany() {
        return Rejection.ofField(
                Rejection.Code.OUT_OF_RANGE,
                "filter",
                String.format(
                        Locale.ROOT, "selects more than %,d entries, which is the limit for these totals", entriesMax));
    }

    public Total all() {
        return all;
    }

    /** Returns the groups in the order of their values. */
    public List<Total> groups() {
        return List.copyOf(groups.values());
    }

    /** @param names those of the summed fields, as the caller has spelled them */
    public ListQuery.Sums toSums(List<String> names) {
        var byValue = new LinkedHashMap<@Nullable String, ListQuery.Sums>();
        for (var group : groups.values()) byValue.put(group.value, group.toSums(names, Map.of()));
        return all.toSums(names, Collections.unmodifiableMap(byValue));
    }

    /** The totals of some entities. */
    public final class Total {
        private final @Nullable String value;
        private final Set<Object> entities = new HashSet<>();
        private final List<BigDecimal> sums =
                new ArrayList<>(Collections.nCopies(plan.sums().size(), BigDecimal.ZERO));
        private int count;

        private Total(@Nullable String value) {
            this.value = value;
        }

        private boolean add(Object entity, KeyValues values, int more) {
            if (mayRepeat && !entities.add(entity)) return false;
            count += more;
            for (var n = 0; n < sums.size(); n++)
                sums.set(n, sums.get(n).add(values.numberOf(plan.sums().get(n))));
            return true;
        }

        private ListQuery.Sums toSums(List<String> names, Map<@Nullable String, ListQuery.Sums> parts) {
            var distinct = names.stream().distinct().toList();
            if (distinct.size() != sums.size()) throw new IllegalArgumentException("sum: names a field twice");
            var byName = new LinkedHashMap<String, BigDecimal>();
            for (var name : distinct)
                byName.put(
                        name,
                        new BigDecimal(
                                sums.get(byName.size()).stripTrailingZeros().toPlainString()));
            return new ListQuery.Sums(count, Collections.unmodifiableMap(byName), parts);
        }

        /** Returns the value of the group as in the parameters of a list; null if the field is not set. */
        public @Nullable String value() {
            return value;
        }

        public int count() {
            return count;
        }

        /** Returns a sum for each field of the plan. A missing value counts as zero. */
        public List<BigDecimal> sums() {
            return List.copyOf(sums);
        }
    }
}

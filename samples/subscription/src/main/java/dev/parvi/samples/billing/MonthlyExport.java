package dev.parvi.samples.billing;

import com.google.protobuf.Empty;
import dev.parvi.entity.Retry;
import dev.parvi.entity.Settings;
import dev.parvi.process.ProcessContext;
import java.time.Duration;

/** One long step, which continues with its next page after a crash. */
public final class MonthlyExport extends ExportProcess {
    private final Provider provider;

    public MonthlyExport(Settings settings) {
        provider = Provider.at(settings.uri("provider.url"));
    }

    @Override
    protected Empty run(Empty request, ProcessContext process) {
        process.step("export", process.id(), Retry.forever().within(Duration.ofHours(1)), key -> {
            for (var page = process.lastProgress().orElse("1"); !page.equals("end"); process.recordProgress(page))
                page = provider.post(key + page, "export", process.id(), page);
        });
        return request;
    }
}

package dev.parvi.protobuf;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.parvi.protobuf.schema.ProcessService;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The code that can be generated for a service, selected by the plugin's option. */
enum Part {
    /** The base class of the entity or process, and a client for use inside a node. */
    ENTITY("entity", List.of("Entity", "Client")),
    /** The base class of consumers, which react to events. */
    CONSUMER("consumer", List.of("Consumer")),
    /** The client for use outside of the cluster. */
    HTTP_CLIENT("http-client", List.of("HttpClient"));

    private final String word;
    private final List<String> suffixes;

    Part(String word, List<String> suffixes) {
        this.word = word;
        this.suffixes = suffixes;
    }

    /** Parses the option, a comma-separated list; the default is {@code entity}. Throws if a name is unknown. */
    static Set<Part> parse(String option) {
        if (option.isBlank()) return EnumSet.of(ENTITY);
        return Arrays.stream(option.split(",", -1))
                .map(String::strip)
                .map(Part::ofWord)
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Part.class)));
    }

    /** Returns the simple names of the generated classes, the main one first. */
    List<String> classesOf(ServiceDescriptor service) {
        var ofProcess =
                this == ENTITY && ProcessService.isProcess(service) ? Stream.of("Process") : Stream.<String>empty();
        return Stream.concat(suffixes.stream(), ofProcess)
                .map(suffix -> service.getName() + suffix)
                .toList();
    }

    private static Part ofWord(String word) {
        return Arrays.stream(values())
                .filter(part -> part.word.equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the option \"" + word
                        + "\" is unknown; use entity, consumer or http-client, or several of them with commas"));
    }
}

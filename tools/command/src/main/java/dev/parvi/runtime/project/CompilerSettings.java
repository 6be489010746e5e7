package dev.parvi.runtime.project;

import static dev.parvi.runtime.project.Pom.find;
import static dev.parvi.runtime.project.Pom.has;
import static dev.parvi.runtime.project.Pom.text;

import dev.parvi.protobuf.classes.ProjectClasses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/**
 * The settings with which the build tool compiles the main sources.
 *
 * @param options for {@code javac}
 * @param needsTool whether other settings change the result, such as further annotation processors or excluded files
 */
record CompilerSettings(List<String> options, boolean checksClasses, boolean needsTool) {
    private static final Set<String> UNDERSTOOD = Set.of(
            "release",
            "source",
            "target",
            "parameters",
            "debug",
            "debuglevel",
            "encoding",
            "compilerArgs",
            "annotationProcessorPaths",
            "showWarnings",
            "showDeprecation",
            "useIncrementalCompilation");

    /** Only lists the entities for the builds of IDEs. */
    private static final String OWN_ARGUMENT = "-Aparvi.services";

    /** @param project of an effective POM */
    static CompilerSettings of(Element project) {
        var plugins = find(project, "build", "plugins", "plugin")
                .filter(plugin -> has(plugin, "artifactId", "maven-compiler-plugin"))
                .toList();
        var executions = plugins.stream()
                .flatMap(plugin -> find(plugin, "executions", "execution"))
                .filter(each -> has(each, "id", "default-compile"));
        // An execution has the settings of its plugin too, and these precede the properties.
        var settings = new HashMap<String, Element>();
        find(project, "properties", "*")
                .filter(property -> property.getTagName().matches("maven\\.compiler\\.(?!test).+"))
                .forEach(property ->
                        settings.put(property.getTagName().substring("maven.compiler.".length()), property));
        Stream.concat(plugins.stream(), executions)
                .flatMap(each -> find(each, "configuration", "*"))
                .forEach(setting -> settings.put(setting.getTagName(), setting));
        UnaryOperator<String> value = name -> settings.containsKey(name) ? text(settings.get(name)) : "";
        Function<String, Stream<Element>> items =
                name -> Stream.ofNullable(settings.get(name)).flatMap(list -> find(list, "*"));

        var options = new ArrayList<String>();
        for (var name : value.apply("release").isEmpty() ? List.of("source", "target") : List.of("release"))
            if (!value.apply(name).isEmpty()) options.addAll(List.of("--" + name, value.apply(name)));
        if (value.apply("parameters").equals("true")) options.add("-parameters");
        if (!value.apply("debug").equals("false"))
            options.add(value.apply("debuglevel").isEmpty() ? "-g" : "-g:" + value.apply("debuglevel"));
        var encodings = Stream.concat(
                Stream.ofNullable(settings.get("encoding")),
                find(project, "properties", "project.build.sourceEncoding"));
        var needsTool = !UNDERSTOOD.containsAll(settings.keySet())
                || find(project, "build", "plugins", "plugin")
                        .anyMatch(plugin -> has(plugin, "artifactId", "kotlin-maven-plugin"))
                || !Pom.folders(project, "sourceDirectory").allMatch(folder -> folder.endsWith(ProjectFiles.JAVA))
                || !encodings.allMatch(encoding -> text(encoding).matches("(?i)UTF-?8"))
                || !items.apply("compilerArgs")
                        .allMatch(argument -> text(argument).equals(OWN_ARGUMENT))
                || !items.apply("annotationProcessorPaths").allMatch(path -> has(path, "groupId", "dev.parvi"));
        var isUnchecked = find(project, "properties").anyMatch(all -> has(all, ProjectClasses.CHECK, "false"));
        return new CompilerSettings(options, !isUnchecked, needsTool);
    }
}

package dev.parvi.runtime.project;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.xml.sax.SAXException;

/** Reads effective POMs. */
final class Pom {
    private Pom() {}

    /** Returns the projects in the order in which Maven builds them. */
    static List<Element> projects(Path file) throws IOException {
        try {
            var factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            var root = factory.newDocumentBuilder().parse(file.toFile()).getDocumentElement();
            return root.getTagName().equals("projects") ? find(root, "project").toList() : List.of(root);
        } catch (ParserConfigurationException | SAXException failure) {
            throw new IOException(file + " is no POM", failure);
        }
    }

    /** @param path the names of nested elements; {@code *} for any */
    static Stream<Element> find(Element root, String... path) {
        var found = Stream.of(root);
        for (var name : path)
            found = found.flatMap(parent ->
                            Stream.iterate(parent.getFirstChild(), Objects::nonNull, org.w3c.dom.Node::getNextSibling))
                    .flatMap(node -> node instanceof Element element
                                    && (name.equals("*") || element.getTagName().equals(name))
                            ? Stream.of(element)
                            : Stream.empty());
        return found;
    }

    /** Returns the folders that these elements of {@code build} name. */
    static Stream<Path> folders(Element project, String... path) {
        return find(project, "build")
                .flatMap(build -> find(build, path))
                .map(folder -> Path.of(text(folder)).normalize());
    }

    static boolean has(Element parent, String name, String value) {
        return find(parent, name).anyMatch(child -> text(child).equals(value));
    }

    static String text(Element element) {
        return element.getTextContent().strip();
    }
}

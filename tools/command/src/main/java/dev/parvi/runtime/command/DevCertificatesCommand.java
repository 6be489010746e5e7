package dev.parvi.runtime.command;

import dev.parvi.http.tls.CertificateAuthority;
import dev.parvi.runtime.config.StartFailure;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code parvi dev certificates} command: issues certificates for TLS on a developer's machine. */
@Command(
        name = "certificates",
        description = "Issues certificates for nodes and clients, with an authority for tests.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "The first call creates the authority. Later ones issue more certificates, or replace certificates with the same name.",
            "",
            "Examples:",
            "  parvi dev certificates",
            "  parvi dev certificates --host shop.test --client alice",
            "  parvi dev certificates --client carol --role operator"
        })
final class DevCertificatesCommand implements Callable<Integer> {
    private static final List<String> THIS_MACHINE = List.of("localhost", "127.0.0.1", "::1");
    /** Each name is also a folder. */
    private static final Pattern NAME = Pattern.compile("[\\w@-][\\w@.-]*");

    @Option(
            names = "--folder",
            paramLabel = "DIR",
            defaultValue = "data/certificates",
            description = "Folder for the certificates. Default: ./data/certificates")
    private Path folder = Path.of("data", "certificates");

    @Option(
            names = "--host",
            paramLabel = "NAME",
            description = "Name or address of the nodes besides localhost. Can be repeated")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--client", paramLabel = "NAME", description = "Name of a client. Can be repeated")
    private List<String> clients = new ArrayList<>();

    @Option(names = "--role", paramLabel = "ROLE", description = "Role of these clients. Can be repeated")
    private List<String> roles = new ArrayList<>();

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() {
        for (var client : clients)
            if (!NAME.matcher(client).matches() || client.equals("node") || client.equals("authority"))
                throw StartFailure.usage("--client must be a name of letters, digits, @, _, - and dots other than"
                        + " \"node\" and \"authority\", but is \"" + client + "\".");
        try {
            issue();
        } catch (UncheckedIOException | IllegalArgumentException failure) {
            throw StartFailure.of(
                    StartFailure.Exit.MACHINE, "The certificates cannot be written: " + failure.getMessage() + ".");
        }
        return StartFailure.Exit.OK.code();
    }

    /** On macOS, the files of a client "Node" would replace the files of the nodes. */
    private Path folderOf(String client) {
        var own = folder.resolve(client);
        var names = folder.toAbsolutePath().toFile().list();
        if (Files.exists(own) && names != null && !List.of(names).contains(client))
            throw StartFailure.usage("--client \"" + client + "\" differs only in case from a name in " + folder
                    + ", and this file system ignores case.");
        return own;
    }

    private void issue() {
        var authority = authority(folder.resolve("authority"));
        var node = folder.resolve("node");
        var names = new ArrayList<>(THIS_MACHINE);
        names.addAll(hosts);
        authority.issue(node, "node", List.of(), names);
        for (var client : clients) authority.issue(folderOf(client), client, roles, List.of());

        var out = spec.commandLine().getOut();
        out.println("nodes    " + node + "  for " + String.join(", ", names));
        for (var client : clients) out.println("client   " + folder.resolve(client));
        out.println();
        out.println("parvi run --set parvi.http.tls.folder=" + node);
        out.println("curl --cacert " + node.resolve("ca.crt") + " https://localhost:8080/openapi.json");
        out.flush();
    }

    private static CertificateAuthority authority(Path folder) {
        if (Files.exists(folder)) return CertificateAuthority.read(folder);
        var created = CertificateAuthority.create("Parvi test authority");
        created.write(folder);
        return created;
    }
}

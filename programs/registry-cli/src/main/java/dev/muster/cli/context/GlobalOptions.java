// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.context;

import dev.muster.cli.output.Format;
import dev.muster.config.DurationText;
import dev.muster.config.SecretFile;
import dev.muster.config.TokenFile;
import dev.muster.config.node.Endpoints;
import dev.muster.tls.TlsFiles;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The options of every command, valid at any position of the command line. Filled by picocli. Each option has an
 * environment variable: MUSTER_ and its name in capitals.
 */
public final class GlobalOptions {
    public static final String DEFAULT_TIMEOUT = "5s";

    @Option(
            names = "--endpoints",
            scope = ScopeType.INHERIT,
            paramLabel = "HOST:PORT,...",
            description = "Client addresses of the nodes. Default: peers in the file MUSTER_CONFIG or "
                    + "/etc/muster/muster.yaml, else ports 7440, 7450 and 7460 on this host")
    private @Nullable String endpoints;

    @Option(
            names = "--namespace",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description = "Namespace of the services. Default: default")
    private @Nullable String namespace;

    @Option(
            names = {"-w", "--write-out"},
            scope = ScopeType.INHERIT,
            paramLabel = "FORMAT",
            description = "table: fits a terminal of 120 or more columns; wide: a table with all columns; json; "
                    + "simple: tab-separated, no header. Default: table")
    private @Nullable String writeOut;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "DURATION",
            description = "The timeout of a call to the registry, 10ms to 1h. Default: " + DEFAULT_TIMEOUT
                    + ", and longer if this machine is slow")
    private @Nullable String timeout;

    @Option(
            names = "--token-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "File with the token that identifies you. Default: the token in MUSTER_TOKEN, if any")
    private @Nullable String tokenFile;

    @Option(
            names = "--cacert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Encrypts connections, and trusts the CAs in this PEM file")
    private @Nullable String authorities;

    @Option(
            names = "--cert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "PEM file with your certificate")
    private @Nullable String certificate;

    @Option(
            names = "--key",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "PEM file with the private key of your certificate")
    private @Nullable String key;

    /**
     * Returns the settings from the options, the environment and the defaults, in this order.
     *
     * @param warnings receives one line for each secret that is not protected
     * @throws CliException if a value is invalid; the message names its source
     */
    public CommandSettings resolve(Map<String, String> environment, Consumer<String> warnings) {
        CommandSettings settings = new CommandSettings(
                Endpoints.find(endpoints, environment),
                true,
                resolve("namespace", namespace, environment, "", Function.identity()),
                resolve("write-out", writeOut, environment, Format.TABLE.toString(), Format::parse),
                resolve("timeout", timeout, environment, DEFAULT_TIMEOUT, DurationText::require),
                token(environment, warnings),
                tls(environment));
        settings.tls().flatMap(TlsFiles::key).flatMap(SecretFile::warning).ifPresent(warnings);
        return settings;
    }

    /** Returns the value of {@code --namespace}, or an empty string. */
    String namespaceOption() {
        return namespace == null ? "" : namespace;
    }

    private Optional<Supplier<String>> token(Map<String, String> environment, Consumer<String> warnings) {
        return resolve("token-file", tokenFile, environment, "", file -> TokenFile.find(file, environment, warnings));
    }

    private Optional<TlsFiles> tls(Map<String, String> environment) {
        String authorityFile = resolve("cacert", authorities, environment, "", Function.identity());
        String certificateFile = resolve("cert", certificate, environment, "", Function.identity());
        String keyFile = resolve("key", key, environment, "", Function.identity());
        return Converters.parse(
                "--cacert, --cert, --key", () -> TlsFiles.parse(authorityFile, certificateFile, keyFile));
    }

    private static <T> T resolve(
            String name,
            @Nullable String option,
            Map<String, String> environment,
            String defaultValue,
            Function<String, T> parser) {
        String variable = "MUSTER_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
        String variableValue = environment.getOrDefault(variable, "");
        String text = option != null ? option : variableValue.isEmpty() ? defaultValue : variableValue;
        return Converters.parse(option != null ? "--" + name : variable, () -> parser.apply(text));
    }
}

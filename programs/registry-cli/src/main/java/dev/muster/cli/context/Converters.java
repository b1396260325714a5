// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.context;

import dev.muster.cli.output.EventView;
import dev.muster.client.AccessRule;
import dev.muster.client.Consistency;
import dev.muster.client.Endpoint;
import dev.muster.client.EventType;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceDefinition;
import dev.muster.config.DurationText;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the arguments of the command line to values. Stateless. */
public final class Converters {
    private static final Pattern ENDPOINT =
            Pattern.compile("(?:([^=/]+)=)?([^=:/]+)://(\\[[^\\]/]+\\]|[^:/\\[\\]]+):(\\d{1,9})");
    private static final Pattern SHARE = Pattern.compile("(\\d{1,9})/(\\d{1,9})");
    private static final String BOUNDED_PREFIX = "bounded=";

    private Converters() {}

    /** Registers all converters for a command and its subcommands. */
    public static void register(CommandLine commands) {
        commands.registerConverter(Duration.class, converter(DurationText::require));
        commands.registerConverter(InstanceKey.class, converter(Converters::instanceKey));
        commands.registerConverter(Target.class, converter(Converters::target));
        commands.registerConverter(Endpoint.class, converter(Converters::endpoint));
        commands.registerConverter(InstanceStatus.class, converter(Converters::status));
        commands.registerConverter(Key.class, converter(Key::parse));
        commands.registerConverter(KeyspaceDefinition.Share.class, converter(Converters::share));
        commands.registerConverter(AccessRule.class, converter(AccessRule::parse));
        commands.registerConverter(EventType.class, converter(Converters::eventType));
        commands.registerConverter(MomentArgument.class, converter(MomentArgument::parse));
        commands.registerConverter(SinceArgument.class, converter(SinceArgument::parse));
        commands.registerConverter(Consistency.class, converter(Converters::consistency));
    }

    static InstanceKey instanceKey(String text) {
        Target target = target(text);
        if (target.id().isEmpty()) {
            throw new IllegalArgumentException(text + " (expected: SERVICE/ID, for instance orders/orders-1)");
        }
        return InstanceKey.of(target.service(), target.id());
    }

    static Target target(String text) {
        String[] parts = text.split("/", -1);
        if (parts.length > 2 || Arrays.asList(parts).contains("")) {
            throw new IllegalArgumentException(
                    text + " (expected: SERVICE or SERVICE/ID, for instance orders/orders-1; the namespace is"
                            + " given with --namespace)");
        }
        return new Target(parts[0], parts.length == 2 ? parts[1] : "");
    }

    public static Endpoint endpoint(String text) {
        Matcher parts = ENDPOINT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    text + " (expected: [NAME=]PROTOCOL://HOST:PORT, for instance grpc=grpc://10.0.0.5:8080)");
        }
        String protocol = parts.group(2);
        String name = parts.group(1) == null ? protocol : parts.group(1);
        String host = parts.group(3);
        return new Endpoint(
                name,
                protocol,
                host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                Integer.parseInt(parts.group(4)));
    }

    public static InstanceStatus status(String text) {
        return Arrays.stream(InstanceStatus.values())
                .filter(status -> status.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(text + " (expected: "
                        + Arrays.stream(InstanceStatus.values())
                                .map(status -> status.name().toLowerCase(Locale.ROOT))
                                .collect(Collectors.joining(", "))
                        + ")"));
    }

    private static KeyspaceDefinition.Share share(String text) {
        Matcher parts = SHARE.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(text + " (expected: PART/PARTS with 2 to 1024 parts, for instance 2/4)");
        }
        return new KeyspaceDefinition.Share(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
    }

    static EventType eventType(String text) {
        return Arrays.stream(EventType.values())
                .filter(type ->
                        selector(type).equals(text.toLowerCase(Locale.ROOT).replace('_', '-')))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(text + " (expected: "
                        + Arrays.stream(EventType.values())
                                .map(Converters::selector)
                                .collect(Collectors.joining(", "))
                        + ")"));
    }

    /**
     * Returns the name of a type for {@code --type}. {@code UNKNOWN} stands for keyspace-changed, the only type of this release without a
     * constant.
     */
    private static String selector(EventType type) {
        return type == EventType.UNKNOWN ? "keyspace-changed" : EventView.name(type);
    }

    public static Consistency consistency(String text) {
        if (text.equals("linearizable")) {
            return Consistency.LINEARIZABLE;
        }
        if (text.equals("local")) {
            return Consistency.LOCAL;
        }
        if (text.startsWith(BOUNDED_PREFIX)) {
            return Consistency.bounded(DurationText.require(text.substring(BOUNDED_PREFIX.length())));
        }
        throw new IllegalArgumentException(
                text + " (expected: linearizable, local or bounded=DURATION, for instance bounded=5s)");
    }

    /**
     * Runs a parser whose exception message names the invalid value. Converts the exception to an error of the command that begins
     * with {@code source}, such as the name of the option.
     */
    public static <T> T parse(String source, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new CliException(ExitCode.INVALID, source + ": " + e.getMessage(), e);
        }
    }

    /** Like {@link #parse(String, Supplier)}, for a parser whose message only says what it expects. */
    public static <T> T parse(String source, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new CliException(ExitCode.INVALID, source + ": " + text + " (expected: " + e.getMessage() + ")", e);
        }
    }

    private static <T> ITypeConverter<T> converter(Function<String, T> parser) {
        return text -> {
            try {
                return parser.apply(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        };
    }

    /**
     * A service, or one instance of it. Immutable.
     *
     * @param service the name of the service
     * @param id the id of the instance, or an empty string for all instances
     */
    public record Target(String service, String id) {}
}

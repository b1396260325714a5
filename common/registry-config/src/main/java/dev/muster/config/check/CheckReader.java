// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.check;

import dev.muster.config.Spelling;
import dev.muster.config.ValueParsers;
import dev.muster.config.check.Check.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Validates the declaration of one check. Immutable. */
final class CheckReader {
    private static final Pattern ENDPOINT = Pattern.compile("[a-z0-9][a-z0-9._-]{0,62}");
    private static final Pattern PATH = Pattern.compile("/[!-~]{0,511}");
    private static final Pattern SERVICE = Pattern.compile("[ -~]{0,127}");
    /** Matches an empty string or a DNS name. The last label must not be a number, so an IP address does not match. */
    private static final Pattern SERVER_NAME =
            Pattern.compile("(?:(?=.{1,253}$)(?:[\\w-]{1,63}\\.)*(?![0-9]+\\.?$)[\\w-]{1,63}\\.?)?");

    private final Map<String, String> fields;

    CheckReader(Map<String, String> fields) {
        this.fields = fields;
    }

    Check read() {
        for (String key : fields.keySet()) {
            if (!Check.KEYS.contains(key)) {
                throw invalid(
                        key,
                        "a key of a check, such as "
                                + Spelling.similar(key, Check.KEYS).orElse(String.join(", ", Check.KEYS)));
            }
        }
        Kind kind = kind();
        allowOnly("path", kind == Kind.HTTP, "http");
        allowOnly("service", kind == Kind.GRPC, "grpc");
        allowOnly("server-name", kind != Kind.TCP, "http or grpc");
        allowOnly("verify", kind != Kind.TCP, "http or grpc");
        FailureThreshold threshold = get("failures", FailureThreshold::parse);
        return new Check(
                kind,
                text(kind.key(), ENDPOINT, "the name of an endpoint of the instance, not an address"),
                text("path", PATH, "'/' and up to 511 visible ASCII characters; write others as %XX"),
                text("service", SERVICE, "up to 127 ASCII characters"),
                text("server-name", SERVER_NAME, "a host name such as api.example.com, without a port; not an address"),
                get("verify", ValueParsers::bool),
                get("every", ValueParsers.duration(Check.MIN_EVERY, Check.MAX_EVERY)),
                get("timeout", ValueParsers.duration(Check.MIN_TIMEOUT, Check.MAX_TIMEOUT)),
                threshold.failures(),
                threshold.window(),
                get("passes", ValueParsers.number(1, Check.MAX_PROBES)),
                text("group", CheckerNames.GROUP, CheckerNames.GROUP_RULE),
                Optional.of("remove-after")
                        .filter(fields::containsKey)
                        .map(key -> get(key, ValueParsers.duration(Check.MIN_EVERY, Check.MAX_REMOVE_AFTER))));
    }

    private Kind kind() {
        List<Kind> kinds = Stream.of(Kind.values())
                .filter(kind -> fields.containsKey(kind.key()))
                .toList();
        if (kinds.size() != 1) {
            throw new InvalidCheckException(
                    "", String.join(", ", fields.keySet()), "exactly one of the keys tcp, http and grpc");
        }
        return kinds.get(0);
    }

    private void allowOnly(String key, boolean isAllowed, String kinds) {
        if (fields.containsKey(key) && !isAllowed) {
            throw invalid(key, "only together with " + kinds);
        }
    }

    private String text(String key, Pattern pattern, String expected) {
        if (!pattern.matcher(value(key)).matches()) {
            throw invalid(key, expected);
        }
        return value(key);
    }

    private <T> T get(String key, Function<String, T> parser) {
        try {
            return parser.apply(value(key));
        } catch (IllegalArgumentException expected) {
            throw invalid(key, String.valueOf(expected.getMessage()));
        }
    }

    private String value(String key) {
        return fields.getOrDefault(key, Check.DEFAULTS.getOrDefault(key, ""));
    }

    private InvalidCheckException invalid(String key, String expected) {
        return new InvalidCheckException(key, value(key), expected);
    }
}

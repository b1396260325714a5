// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.Arguments.Option;
import java.io.IOException;
import java.io.InputStream;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns a {@link ServiceCommand} into {@link Arguments}. Refuses invalid values. For one use. */
final class ServiceArguments {
    private static final String KEYSPACE = "[a-zA-Z0-9][a-zA-Z0-9._-]*\\*?";
    private static final String RELEASE = "[0-9a-f]{12}";

    private final ServiceTarget target;
    private final List<String> hosts;
    private final Map<Option, List<String>> options = new EnumMap<>(Option.class);

    ServiceArguments(ServiceTarget target, String tls, boolean isDryRun) throws IOException {
        this.target = target;
        this.hosts = target.hosts();
        options.put(Option.TLS, List.of(tls));
        if (isDryRun) {
            options.put(Option.DRY_RUN, List.of());
        }
    }

    Arguments of(ServiceCommand command, InputStream standardInput, Terminal terminal) {
        if (command instanceof ServiceCommand.Deploy deploy) {
            put(Option.KEYSPACE, deploy.keyspaces(), KEYSPACE, "the name of a keyspace");
            if (deploy.verify().filter(String::isBlank).isPresent()) {
                throw CommandFailure.refused("--verify: empty (expected: a command for the shell)");
            }
            ServiceSettings settings = new ServiceSettings(
                    deploy.secrets().map(file -> Secrets.read(file, standardInput, terminal)),
                    deploy.verify().map(text -> new Verification(text, deploy.verifyTimeout())),
                    deploy.label(),
                    ServiceCommand.Data.ASK);
            return arguments("deploy", List.of(target.manifest(), deploy.artifact()), settings);
        }
        if (command instanceof ServiceCommand.Rollback rollback) {
            put(
                    Option.TO,
                    rollback.release().stream().toList(),
                    RELEASE,
                    "the 12 characters of a release; see \"muster history\"");
            return byName("rollback", ServiceCommand.Data.ASK);
        }
        return command instanceof ServiceCommand.Undeploy undeploy
                ? byName("undeploy", undeploy.data())
                : byName("restart-service", ServiceCommand.Data.ASK);
    }

    private void put(Option option, List<String> values, String pattern, String expected) {
        for (String value : values) {
            if (!value.matches(pattern)) {
                throw CommandFailure.refused("--" + option.word() + ": " + value + " (expected: " + expected + ")");
            }
        }
        options.put(option, values);
    }

    private Arguments byName(String command, ServiceCommand.Data data) {
        return arguments(
                command, List.of(target.name()), new ServiceSettings(Optional.empty(), Optional.empty(), "", data));
    }

    private Arguments arguments(String command, List<String> operands, ServiceSettings settings) {
        return new Arguments(
                command, operands, hosts, Optional.empty(), Optional.empty(), Map.copyOf(options), settings);
    }
}

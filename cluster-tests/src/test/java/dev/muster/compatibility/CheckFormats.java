// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.CheckerNames;
import dev.muster.config.check.ServicePatterns;
import dev.muster.sync.checker.CheckerOptions;
import dev.muster.sync.probe.AllowList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Lists what checkers of different releases have to agree on: checks, results, their own instances, and who runs a check. */
final class CheckFormats {
    private static final List<String> CHECKS = List.of(
            "{\"tcp\":\"sql\"}",
            "{\"http\":\"api\",\"path\":\"/primary?a=1\",\"verify\":false,\"failures\":3}",
            "{\"grpc\":\"rpc\",\"service\":\"shop.Orders\",\"every\":\"1m\",\"timeout\":\"500ms\",\"failures\":\"3 of 5\","
                    + "\"passes\":\"4\",\"group\":\"dmz\",\"remove-after\":\"2h\"}");
    private static final List<String> ALLOWED = List.of("10.1.0.0/16,10.2.0.7:5432,8000-8999", "[fd00::/8]:*");

    private final Set<String> names = new TreeSet<>();

    private CheckFormats() {}

    static Set<String> names() {
        CheckFormats formats = new CheckFormats();
        CHECKS.forEach(formats::addCheck);
        formats.addResults();
        formats.addCheckers();
        return formats.names;
    }

    /** The metadata omits defaults, so they are part of the format. */
    private void addCheck(String json) {
        Check check = Check.parse(json);
        names.add(json + " is stored as " + Check.METADATA_KEY + "=" + check.toJson());
        names.addAll(Reflection.components(json + " has ", check));
    }

    private void addResults() {
        Arrays.stream(CheckProblem.class.getFields())
                .forEach(problem -> names.add("problem: " + Reflection.value(problem, null)));
        CheckResult result = CheckResult.of(CheckProblem.http(503), "alpha");
        Stream.of(result, result.confirmed("beta"), result.overruled("beta"), result.waiting())
                .forEach(each -> names.add(CheckResult.METADATA_KEY + "=" + each.toJson()));
    }

    private void addCheckers() {
        ServiceInstance special =
                checker("delta", "host-3", ServicePatterns.parse(List.of("db-*", "shop/*"), "default"));
        names.addAll(InstanceFields.of("checker: ", special));
        List<ServiceInstance> checkers = List.of(
                checker("alpha", "host-1", ServicePatterns.ALL),
                checker("beta", "host-1", ServicePatterns.ALL),
                checker("gamma", "host-2", ServicePatterns.ALL),
                special);
        Object group = Reflection.callStatic("dev.muster.sync.checker.Group", "of", checkers);
        for (String service : List.of("db-main", "orders")) {
            for (int id = 1; id <= 6; id++) {
                Object roles = Reflection.call(group, "roles", "alpha", InstanceKey.of(service, "i" + id));
                names.add("%s/i%d is checked by %s, then by %s"
                        .formatted(service, id, Reflection.call(roles, "first"), Reflection.call(roles, "second")));
            }
        }
    }

    private static ServiceInstance checker(String name, String host, ServicePatterns services) {
        CheckerOptions options =
                new CheckerOptions(name, host, CheckerNames.DEFAULT_GROUP, services, AllowList.parse(ALLOWED));
        return (ServiceInstance) Reflection.call(options, "instance");
    }
}

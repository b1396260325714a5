// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import dev.muster.bridge.TextRequest;
import dev.muster.core.Rejection;
import dev.muster.support.fuzz.Parser;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gives the fuzz target in {@code agent} access to {@link ConsulQuery}. */
public final class QueryParser {
    private QueryParser() {}

    public static Parser create() {
        return Parser.ofText("query", QueryParser::read)
                .refusingWith(Rejection.class)
                .samples("dc=dc1&ns=shop&index=4711&wait=+1m30.5s&passing=true&tag=a&tag=b&consistent&filter=");
    }

    private static boolean read(String query) {
        Map<String, List<String>> parameters = new HashMap<>();
        for (String parameter : query.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            parameters.computeIfAbsent(parts[0], name -> new ArrayList<>()).add(parts.length > 1 ? parts[1] : "");
        }
        return ConsulQuery.of(new TextRequest(parameters, Map.of()), "dc1").passing();
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Creates the requests that a client of Eureka sends about one instance. */
record EurekaClient(String app, String id) {
    static final String JSON = "application/json";
    static final String XML = "application/xml";

    /** What Spring Cloud sends. */
    private static final String INSTANCE = """
            {"hostName": "host-1", "ipAddr": "192.0.2.1", "status": "UP", "overriddenStatus": "UNKNOWN", "countryId": 1,
             "port": {"$": 8080, "@enabled": "true"}, "securePort": {"$": 443, "@enabled": "false"},
             "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
             "leaseInfo": {"renewalIntervalInSecs": 30, "durationInSecs": 600}, "metadata": {"management.port": "8080"},
             "homePageUrl": "http://host-1:8080/", "statusPageUrl": "http://host-1:8080/actuator/info",
             "healthCheckUrl": "http://host-1:8080/actuator/health", "vipAddress": "vip", "secureVipAddress": "vip",
             "isCoordinatingDiscoveryServer": "false", "lastUpdatedTimestamp": "1000", "lastDirtyTimestamp": "1000"}""";

    static Request read(String path, String form) {
        return Request.of("GET", "/eureka/" + path).withHeader("Accept", form);
    }

    /** Registers the usual instance with these changes, in lenient JSON without the braces. {@code null} removes a field. */
    Request register(String changes) {
        JsonObject instance = JsonParser.parseString(INSTANCE).getAsJsonObject();
        instance.addProperty("app", app);
        instance.addProperty("instanceId", id);
        instance.asMap()
                .putAll(JsonParser.parseString("{" + changes + "}")
                        .getAsJsonObject()
                        .asMap());
        instance.entrySet().removeIf(field -> field.getValue().isJsonNull());
        return post(JSON, "{\"instance\":" + instance + "}");
    }

    Request post(String form, String body) {
        return Request.of("POST", "/eureka/apps/" + app).withBody(form, body).withHeader("Accept", JSON);
    }

    /** Returns a request for the path of the instance, followed by {@code rest}. */
    Request call(String method, String rest) {
        String segment = URLEncoder.encode(id, StandardCharsets.UTF_8).replace("+", "%20");
        return Request.of(method, "/eureka/apps/" + app + "/" + segment + rest).withHeader("Accept", JSON);
    }
}

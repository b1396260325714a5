// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.common.collect.Lists;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.muster.bridge.BridgeRequest;
import dev.muster.core.Rejection;
import dev.muster.core.access.AccessControl;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.response.LazyTexts;
import dev.muster.v1.Instance;

/** The two wire formats of Eureka. */
enum EurekaFormat {
    JSON("application/json") {
        @Override
        JsonObject read(String body) {
            try {
                if (JsonParser.parseString(body) instanceof JsonObject posted
                        && posted.get("instance") instanceof JsonObject instance) {
                    return instance;
                }
                throw new JsonParseException("no instance");
            } catch (JsonParseException e) {
                throw Rejection.invalid("body", body, "a JSON object: {\"instance\": {...}}");
            }
        }

        @Override
        String instance(Instance instance, AccessControl access) {
            return "{\"instance\":" + EurekaInstance.write(instance, access) + "}";
        }

        @Override
        Iterable<String> application(ServiceEntry service, AccessControl access) {
            return LazyTexts.enclosed("{\"application\":", listEntry(service, access), "}");
        }

        @Override
        Iterable<String> listEntry(ServiceEntry service, AccessControl access) {
            return LazyTexts.list(
                    "{\"name\":\"" + EurekaInstance.application(service.service()) + "\",\"instance\":[",
                    Lists.transform(
                            service.instances(),
                            instance -> EurekaInstance.write(instance.toInstance(), access)
                                    .toString()),
                    ",",
                    "]}");
        }

        @Override
        String listStart(int version, String hashCode) {
            return "{\"applications\":{\"versions__delta\":\"" + version + "\",\"apps__hashcode\":\"" + hashCode
                    + "\",\"application\":[";
        }

        @Override
        String separator() {
            return ",";
        }

        @Override
        String listEnd() {
            return "]}}";
        }
    },

    XML("application/xml") {
        @Override
        JsonObject read(String body) {
            return XmlTree.read(body);
        }

        @Override
        String instance(Instance instance, AccessControl access) {
            JsonObject written = EurekaInstance.write(instance, access);
            // Eureka's XML spells this name in lower case. The camel-case name is written too, because it was the only
            // one in release 0.3.0.
            written.add("overriddenstatus", written.get("overriddenStatus"));
            return XmlTree.write("instance", written);
        }

        @Override
        Iterable<String> application(ServiceEntry service, AccessControl access) {
            return listEntry(service, access);
        }

        @Override
        Iterable<String> listEntry(ServiceEntry service, AccessControl access) {
            return LazyTexts.enclosed(
                    "<application><name>" + EurekaInstance.application(service.service()) + "</name>",
                    Lists.transform(service.instances(), instance -> instance(instance.toInstance(), access)),
                    "</application>");
        }

        @Override
        String listStart(int version, String hashCode) {
            return "<applications><versions__delta>" + version + "</versions__delta><apps__hashcode>" + hashCode
                    + "</apps__hashcode>";
        }

        @Override
        String separator() {
            return "";
        }

        @Override
        String listEnd() {
            return "</applications>";
        }
    };

    private final String contentType;

    EurekaFormat(String contentType) {
        this.contentType = contentType;
    }

    /** Returns the format for the response. Clients that do not ask for JSON expect XML. */
    static EurekaFormat acceptedBy(BridgeRequest request) {
        return request.header("accept").orElse("").contains("json") ? JSON : XML;
    }

    static EurekaFormat sentBy(BridgeRequest request) {
        return request.header("content-type").orElse("").contains("xml") ? XML : JSON;
    }

    String contentType() {
        return contentType;
    }

    /** Reads the instance that a client registers. */
    abstract JsonObject read(String body);

    abstract String instance(Instance instance, AccessControl access);

    abstract Iterable<String> application(ServiceEntry service, AccessControl access);

    /** Returns an application as a part of a list. */
    abstract Iterable<String> listEntry(ServiceEntry service, AccessControl access);

    abstract String listStart(int version, String hashCode);

    /** What stands between two applications of a list. */
    abstract String separator();

    abstract String listEnd();
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.muster.bridge.BridgeRequest;
import dev.muster.core.Rejection;
import dev.muster.core.access.AccessControl;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.v1.Instance;

/** The two forms in which clients of Eureka exchange instances. */
enum EurekaForm {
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
        String application(ServiceEntry service, AccessControl access) {
            StringBuilder text = new StringBuilder("{\"application\":");
            appendApplication(service, access, text);
            return text.append('}').toString();
        }

        @Override
        void appendApplication(ServiceEntry service, AccessControl access, StringBuilder out) {
            out.append("{\"name\":\"")
                    .append(EurekaInstance.application(service.service()))
                    .append("\",\"instance\":[");
            String separator = "";
            for (InstanceRecord instance : service.instances()) {
                out.append(separator).append(EurekaInstance.write(instance.toInstance(), access));
                separator = ",";
            }
            out.append("]}");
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
            // The name in the XML of Eureka. Release 0.3.0 had only the other one.
            written.add("overriddenstatus", written.get("overriddenStatus"));
            return XmlTree.write("instance", written);
        }

        @Override
        String application(ServiceEntry service, AccessControl access) {
            StringBuilder text = new StringBuilder();
            appendApplication(service, access, text);
            return text.toString();
        }

        @Override
        void appendApplication(ServiceEntry service, AccessControl access, StringBuilder out) {
            out.append("<application><name>")
                    .append(EurekaInstance.application(service.service()))
                    .append("</name>");
            for (InstanceRecord instance : service.instances()) {
                out.append(instance(instance.toInstance(), access));
            }
            out.append("</application>");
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

    EurekaForm(String contentType) {
        this.contentType = contentType;
    }

    /** Clients that do not ask for JSON expect XML. */
    static EurekaForm acceptedBy(BridgeRequest request) {
        return request.header("accept").orElse("").contains("json") ? JSON : XML;
    }

    static EurekaForm sentBy(BridgeRequest request) {
        return request.header("content-type").orElse("").contains("xml") ? XML : JSON;
    }

    String contentType() {
        return contentType;
    }

    /** Reads the instance that a client registers. */
    abstract JsonObject read(String body);

    abstract String instance(Instance instance, AccessControl access);

    abstract String application(ServiceEntry service, AccessControl access);

    /** Appends an application as a part of a list. */
    abstract void appendApplication(ServiceEntry service, AccessControl access, StringBuilder out);

    abstract String listStart(int version, String hashCode);

    /** What stands between two applications of a list. */
    abstract String separator();

    abstract String listEnd();
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.request;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.hosts.wire.Frame;
import java.net.ProtocolException;

/**
 * A request on its way to a host. Immutable.
 *
 * @param release the release that the command installs; empty if it installs none
 */
public record Envelope(String release, HostRequest request) {
    private static final Gson JSON = new Gson();

    /** Refuses a release that could lead into another directory. */
    public Envelope {
        if (release.contains("/") || release.startsWith(".")) {
            throw new IllegalArgumentException(release + " (expected: the name of a release)");
        }
    }

    public Frame toFrame() {
        JsonObject json = new JsonObject();
        json.addProperty("release", release);
        json.addProperty("type", request.getClass().getName());
        json.add("request", JSON.toJsonTree(request));
        return Frame.of(Frame.Type.REQUEST, json.toString());
    }

    /** Reads the result of {@link #toFrame}. */
    public static Envelope of(Frame frame) throws ProtocolException {
        try {
            JsonObject json = JsonParser.parseString(frame.text()).getAsJsonObject();
            Class<? extends HostRequest> type = Class.forName(
                            json.get("type").getAsString(), false, Envelope.class.getClassLoader())
                    .asSubclass(HostRequest.class);
            return new Envelope(json.get("release").getAsString(), JSON.fromJson(json.get("request"), type));
        } catch (ClassNotFoundException | RuntimeException e) {
            // The message names only the type of the exception, because its text may quote a private key from the
            // request.
            throw new ProtocolException("an invalid request (" + e.getClass().getSimpleName() + ")");
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A request for the parsers of parameters and headers, at a node without instances. */
public record TextRequest(Map<String, List<String>> parameters, Map<String, String> headers) implements BridgeRequest {
    @Override
    public String method() {
        return "GET";
    }

    @Override
    public String path() {
        return "/";
    }

    @Override
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }

    @Override
    public String address() {
        return "10.0.0.5";
    }

    @Override
    public String body() {
        return "";
    }

    @Override
    public BridgeCaller caller(Optional<String> token) {
        return new RecordingNode();
    }

    @Override
    public boolean isAbandoned() {
        return false;
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RequestTargetTest {
    @ParameterizedTest
    @CsvSource({
        "/v1/services?contains=b\u00c3\u00bcro, /v1/services?contains=b%C3%BCro, true",
        "/v1/services?contains=b\u00fcro, /v1/services?contains=b%FCro, false",
        "/v1/services?contains=b%c3%bcro, /v1/services?contains=b%c3%bcro, true",
        "http://10.0.0.1/v1/node, /v1/node, true",
    })
    void bytesThatAreSentAsTheyAreCountAsEncoded(String sent, String target, boolean isUtf8) {
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, sent);
        RequestTarget.normalize(request);
        assertThat(request.uri()).isEqualTo(target);
        assertThat(RequestTarget.isUtf8(target)).isEqualTo(isUtf8);
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Creates stubs of Ratis interfaces that implement only some methods. */
public final class Fake {
    private Fake() {}

    /** The implementation of a method. */
    @FunctionalInterface
    public interface Method {
        @Nullable
        Object call(Object[] arguments) throws Exception;
    }

    /** Creates an object that implements the interfaces with these methods, by name. Calls of other methods fail. */
    public static Object of(Map<String, Method> methods, Class<?>... types) {
        return Proxy.newProxyInstance(
                Fake.class.getClassLoader(),
                types,
                (proxy, method, arguments) -> Objects.requireNonNull(methods.get(method.getName()), method.getName())
                        .call(arguments));
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.host;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Consumer;

/**
 * Receives the signals that usually end a process. Uses {@code sun.misc.Signal} by reflection, because Java has no other way to tell
 * them apart, and the compiler warns about each direct use. Stateless.
 */
final class SignalHandlers {
    private static final List<String> NAMES = List.of("HUP", "INT", "TERM", "USR1", "USR2");

    private SignalHandlers() {}

    /** Passes the name of each signal to the receiver from now on. The signals no longer end this process. */
    static void receive(Consumer<String> receiver) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            for (String name : NAMES) {
                Object receiverOfOne = Proxy.newProxyInstance(
                        handler.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                            receiver.accept(name);
                            return null;
                        });
                signal.getMethod("handle", signal, handler)
                        .invoke(null, signal.getConstructor(String.class).newInstance(name), receiverOfOne);
            }
        } catch (ReflectiveOperationException e) {
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            throw new IllegalStateException("this Java runtime cannot receive signals", cause);
        }
    }
}

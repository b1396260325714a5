// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.validation;

/**
 * The field paths of an instance key, such as {@code key.namespace}, for the messages of rejections. They are created once, because the
 * validation of every change needs them.
 */
record InstanceKeyFieldPaths(String key, String namespace, String service, String id) {
    /** The key of a request. */
    static final InstanceKeyFieldPaths OF_REQUEST = under("key");

    /** The key of the instance in a registration. */
    static final InstanceKeyFieldPaths OF_INSTANCE = under("instance.key");

    private static InstanceKeyFieldPaths under(String key) {
        return new InstanceKeyFieldPaths(key, key + ".namespace", key + ".service", key + ".id");
    }
}

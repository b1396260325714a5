// SPDX-License-Identifier: Apache-2.0
package org.apache.ratis.server.storage;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Passes the accesses of Ratis to its vote file to another implementation. This class is part of Muster. It is in a
 * package of Ratis, because Ratis 3.3.1 accepts only a subclass of its own class, which is not public. Thread-safe.
 */
public final class MusterMetadataFile extends RaftStorageMetadataFileImpl {
    private final RaftStorageMetadataFile replacement;

    private MusterMetadataFile(File file, RaftStorageMetadataFile replacement) {
        super(file);
        this.replacement = replacement;
    }

    /** Makes the storage use the replacement from now on. */
    @SuppressWarnings("unchecked") // Justification: this is the declared type of the field.
    public static void install(RaftStorage storage, RaftStorageMetadataFile replacement) {
        try {
            var current = (AtomicReference<RaftStorageMetadataFileImpl>) read(read(storage, "metaFile"), "ref");
            current.set(new MusterMetadataFile(
                    ((RaftStorageImpl) storage).getStorageDir().getMetaFile(), replacement));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the class path has another release of Ratis than Muster was built with", e);
        }
    }

    private static Object read(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Override
    public RaftStorageMetadata getMetadata() throws IOException {
        return replacement.getMetadata();
    }

    @Override
    public void persist(RaftStorageMetadata metadata) throws IOException {
        replacement.persist(metadata);
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.invoices;

import dev.muster.spring.jpa.MusterId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.jspecify.annotations.Nullable;

/** A row, and who has taken its number. */
@Entity
class Invoice {
    @Id
    @MusterId("invoice")
    @Nullable
    Long id;

    String source = "spring";
}

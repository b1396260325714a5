// SPDX-License-Identifier: Apache-2.0
package dev.muster.tickets;

import dev.muster.spring.jpa.MusterId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.jspecify.annotations.Nullable;

/** A row. */
@Entity
class Ticket {
    @Id
    @MusterId("ticket")
    @Nullable
    Long id;
}

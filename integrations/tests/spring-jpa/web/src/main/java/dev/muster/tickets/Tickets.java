// SPDX-License-Identifier: Apache-2.0
package dev.muster.tickets;

import org.springframework.data.repository.CrudRepository;

/** The table. */
interface Tickets extends CrudRepository<Ticket, Long> {}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.invoices;

import org.springframework.data.repository.CrudRepository;

/** The table. */
interface Invoices extends CrudRepository<Invoice, Long> {}

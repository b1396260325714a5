// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.v1.ListFleetServicesRequest;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SearchTest extends FleetFixture {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                        | orders[] 0, web[] 0
        ORD                       | orders[] 0
        k7f                       | orders[k7f-2] 1
        w-                        | web[w-1, w-2, w-3] 4
        10.0.0.5                  | orders[k7f-2] 1
        10.0.0.5:80               | orders[k7f-2] 1
        10.0.0.5:81               | ''
        http://10.0.0.5/health    | orders[k7f-2] 1
        http://DB.example:80/?a=b | web[w-1] 1
        [FD00:0::1]:80            | web[w-2] 1
        fd00:0::1                 | web[w-2] 1
        2.1-rc                    | orders[k7f-2] 1
        team=Pay                  | orders[k7f-2] 1
        team=pay                  | ''
        team=                     | orders[k7f-2] 1, web[w-3] 1
        owner=Pay                 | ''
        gone-1                    | orders[gone-1] 1
        10.0.9.9:80               | orders[gone-1] 1
        web/w-2                   | web[w-2] 1
        default/orders/gone-1     | orders[gone-1] 1
        orders/w-2                | ''
        api=http://10.0.0.5:80    | orders[k7f-2] 1
        version==2.1-RC           | orders[k7f-2] 1
        team,team!=Pay            | web[w-3] 1
        !team                     | web[w-1, w-2, w-10] 3
        team,                     | ''
        =                         | ''
        """)
    void findsInstancesByIdAddressVersionAndMetadata(String text, String expected) {
        register(instance("orders/k7f-2", "10.0.0.5").setVersion("2.1-RC").putMetadata("team", "Pay"), 0);
        register(instance("web/w-1", "db.example"), 0);
        register(instance("web/w-2", "fd00::1"), 0);
        register(instance("web/w-3", "h").putMetadata("team", "Payroll"), 0);
        register(instance("web/w-10", "h"), 0);
        expire(leased("10.0.9.9", "orders/gone-1"));

        assertThat(services(ListFleetServicesRequest.newBuilder().setSearch(text)).getServicesList().stream()
                        .map(each -> each.getService() + each.getFoundList() + " " + each.getFoundTotal())
                        .collect(Collectors.joining(", ")))
                .isEqualTo(expected);
    }
}

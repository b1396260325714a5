// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.bridge.consul.ConsulEntry;
import dev.muster.config.check.Check;
import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.validation.Validation;
import dev.muster.v1.Instance;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Status;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PostedServiceTest {
    @Test
    void namesMayHaveAnyCaseAndAbsentFieldsHaveDefaults() {
        PostedService posted = read("{'name':'orders','PORT':80,'unknown':[1],'tags':null,'check':{'ttl':'30s'}}");

        assertThat(posted.name()).hasToString("default/orders/orders@10.0.0.5");
        assertThat(posted.instance().getEndpoints(0).getHost()).isEqualTo("10.0.0.5");
        assertThat(posted.instance().getWeight()).isEqualTo(Limits.DEFAULT_WEIGHT);
        assertThat(posted.entry().check().id()).isEqualTo("service:orders");
        assertThat(ConsulEntry.of(posted.with(Status.STATUS_UP, posted.entry())))
                .contains(posted.entry());
    }

    @Test
    void furtherFieldsOfOtherClientsAreIgnored() {
        PostedService posted = read(
                "{'Name':'orders','Port':80,'Ports':[{'Name':'a'}],'Adress':'','Tags':['a'],'Tag':'a',"
                        + "'Check':{'TTL':'30s','ID':'a','ServiceID':'orders','Script':'a','FailuresBeforeWarning':1}}");

        assertThat(posted.name()).hasToString("default/orders/orders@10.0.0.5");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'HTTP':'http://me:secret@10.0.0.5/'",
                "'HTTP':'http://secret@10.0.0.5/'",
                "'HTTP':'http://me:secret/2@10.0.0.5/'",
                "'HTTP':'htp://me:secret@10.0.0.5/'",
                "'GRPC':'me:secret@10.0.0.5:80'"
            })
    void credentialsInATargetAreRefusedAndNotRepeated(String target) {
        assertThatThrownBy(() -> read("{'Name':'orders','Port':80,'Check':{" + target + "}}"))
                .hasMessageContaining("a user name or a password")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'Check':{'TTL':'30s'}                                             | service:o1   | 30000 | 3600000
            'Check':{'TTL':30000000000,'DeregisterCriticalServiceAfter':'5m'} | service:o1   | 30000 | 330000
            'Check':{'TTL':'0.1s','deregister_critical_service_after':'1s'}   | service:o1   | 1000  | 61000
            'Check':{'TTL':'30s','DeregisterCriticalServiceAfter':'90m'}      | service:o1   | 30000 | 3600000
            'Check':{},'Checks':[{'TTL':'5s'}]                                | service:o1   | 5000  | 3600000
            'Check':{'TCP':'h:80','TTL':'0s'},'Checks':[{'TTL':'5s'}]         | service:o1:2 | 5000  | 3600000
            'Checks':[{'TTL':'5s','CheckID':'own'},{'GRPC':'h:80'}]           | own          | 5000  | 3600000
            """)
    void checkWithATtlCounts(String checks, String id, int ttlMillis, int removalMillis) {
        PostedService posted = read("{'ID':'o1','Name':'orders','Port':80," + checks + "}");

        assertThat(posted.entry().check().id()).isEqualTo(id);
        assertThat(posted.entry().check().ttlMillis()).isEqualTo(ttlMillis);
        assertThat(posted.removalMillis()).isEqualTo(removalMillis);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'Check':null                         | no check with a TTL; add a check
            'Check':{}                           | add one check by HTTP, TCP or GRPC
            'Check':{}                           | with Stork, set health-check-url to an absolute URL
            'Check':{'Args':['true']}            | only a single check by HTTP, TCP or GRPC (it has 1: Args)
            'Check':{'TCP':'h:1'},'Checks':[{'TCP':'h:2'}]        | (it has 2: TCP)
            'Check':{'TCP':'h:1','GRPC':'h:2'}                    | (it has 1: TCP, GRPC)
            'Check':{'GRPC':'h:80'}                               | the Address of the service, 10.0.0.5
            'Check':{'HTTP':'http://localhost/'}                  | the Address of the service, 10.0.0.5
            'Check':{'HTTP':'http://localhost:80/a@b'}            | the Address of the service, 10.0.0.5
            'Port':null,'Portt':80                                | did you mean Port?
            'Check':{'TCP':'10.0.0.5'}                            | a port at
            'Check':{'TCP':'10.0.0.5:65536'}                      | a port at
            'Check':{'HTTP':'10.0.0.5/health'}                    | a URL with
            'Check':{'HTTP':'http://10.0.0.5/a b'}                | Check.HTTP: path
            'Check':{'HTTP':'http://10.0.0.5','Method':'POST'}    | another Method than GET
            'Check':{'HTTP':'http://10.0.0.5','Header':{'a':[]}}  | do not support Header
            'Check':{'TCP':'10.0.0.5:80','Timeout':'11s'}         | at most 10s
            'Checks':[{'TTL':'5s'}]              | one for each service
            'Check':{'TTL':'61m'}                | at most 1h
            'Check':{'TTL':'30'}                 | Check.TTL
            'Check':{'TTL':'5s','Status':'up'}   | passing, warning or critical
            'Name':''                            | the name of a service
            'Port':0                             | the port of the service
            'Port':65536                         | 1 to 65535
            'Tags':'a'                           | a list
            'Meta':{'a':{}}                      | Meta.a
            'Meta':{'muster.consul':'{}'}        | uses this one itself
            'Kind':'connect-proxy'               | no service mesh
            'Connect':{'SidecarService':{}}      | no service mesh
            'Port':                              | a JSON object
            """)
    void errorSaysWhatIsExpected(String field, String expected) {
        assertThatThrownBy(() -> read("{'Name':'orders','Port':80,'Check':{'TTL':'30s'}," + field + "}"))
                .isInstanceOf(Rejection.class)
                .hasMessageContaining(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'HTTP':'http://10.0.0.5/a?b=c#d','Header':{},'Method':'GET' | http://80             | http=http, path=/a?b=c
            'HTTP':'HTTP://10.0.0.5:81?b'                               | http://80 http://81   | http=check, path=/?b
            'HTTP':'https://10.0.0.5','TLSSkipVerify':true              | http://80 https://443 | http=check, verify=false
            'GRPC':'10.0.0.5:80/a.B'                                    | http://80             | grpc=http, service=a.B
            'GRPC':'10.0.0.5:80','GRPCUseTLS':true                      | http://80 grpcs://80  | grpc=check
            'TCP':'10.0.0.5:80','Interval':'1ms'                        | http://80             | tcp=http, every=1s
            'TCP':'10.0.0.5:80','FailuresBeforeCritical':3              | http://80             | tcp=http, failures=3 of 3
            'TCP':'10.0.0.5:80','DeregisterCriticalServiceAfter':'5s'   | http://80             | tcp=http, remove-after=1m
            'TCP':'10.0.0.5:80','Timeout':'','SuccessBeforePassing':0   | http://80             | tcp=http, timeout=10s, passes=1
            """)
    void checkWithoutATtlBecomesOneForCheckers(String check, String endpoints, String keys) {
        Instance instance = read("{'Name':'orders','Port':80,'Check':{'Timeout':'2s','SuccessBeforePassing':2," + check
                        + "}}")
                .instance();

        assertThat(instance.getEndpointsList())
                .map(each -> each.getProtocol() + "://" + each.getPort())
                .containsExactly(endpoints.split(" "));
        assertThat(Check.parse(instance.getMetadataOrThrow(Check.METADATA_KEY)).fields())
                .hasToString("{" + keys + "}");
    }

    @ParameterizedTest
    @CsvSource({"fd00::5, [FD00:0::5]", "orders_1.example, Orders_1.example"})
    void checkMaySpellTheAddressDifferently(String address, String inCheck) {
        PostedService posted = read("{'Name':'orders','Port':80,'Address':'%s','Check':{'HTTP':'http://%s:81'}}"
                .formatted(address, inCheck));

        assertThat(posted.instance().getEndpoints(1).getHost()).isEqualTo(address);
    }

    @Test
    void eachIdOfConsulHasAValidIdOfItsOwn() {
        List<String> ids = List.of("a b", "a/b", "a-b", "_a", "a..b", "\u00fc", "x".repeat(200), "x".repeat(201));

        List<PostedService> posted = ids.stream()
                .map(id -> read("{'ID':'" + id + "','Name':'orders','Port':80,'Check':{'TTL':'30s'}}"))
                .toList();

        assertThat(posted).extracting(PostedService::name).doesNotHaveDuplicates();
        posted.forEach(service -> Validation.forFeatureLevel(Limits.FEATURE_LEVEL)
                .register(RegisterRequest.newBuilder()
                        .setInstance(service.instance())
                        .build()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'Adress':'10.0.0.9'                                   | did you mean Address?
            'Check':{'TTL':'5s','DeregisterCriticalAfter':'5m'}   | did you mean DeregisterCriticalServiceAfter?
            'Check':{},'Checks':[{'TTL':'5s','check_ids':'a'}]    | did you mean CheckID?
            'Weights':{'Pasing':5}                                | did you mean Passing?
            'TaggedAddresses':{'wan':{'Adderss':'h'}}             | did you mean Address?
            """)
    void misspeltFieldIsIgnoredAndNamed(String field, String hint) {
        String json = "{'Name':'orders','Port':80,'Check':{'TTL':'30s'}," + field + "}";

        assertThat(read(json).instance().getEndpoints(0).getHost()).isEqualTo("10.0.0.5");
        assertThat(PostedService.misspelling(ConsulJsonReader.parse(json.replace('\'', '"')))
                        .orElseThrow())
                .contains(hint);
    }

    private static PostedService read(String json) {
        return PostedService.of(ConsulJsonReader.parse(json.replace('\'', '"')), "10.0.0.5", "");
    }
}

package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.PhysicalAddress;
import org.jgroups.protocols.Discovery;
import org.jgroups.protocols.PingData;
import org.jgroups.protocols.PingHeader;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.StackType;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SeedDiscoveryTest {
    private static final int PORT = 17_001;
    private static final Address SELF = new UUID(0, 1);
    private static final Address MEMBER = new UUID(0, 2);
    private static final Address THIRD = new UUID(0, 3);

    @Test
    void aSeedWithANewAddressIsLookedUpAgain() throws Exception {
        assertEquals(List.of(new IpAddress("127.0.0.1", PORT)), placesOf("localhost"));
    }

    @Test
    void anAddressIsKeptWhileItsNameIsUnknown() throws Exception {
        assertEquals(List.of(new IpAddress("127.0.0.9", PORT)), placesOf("unknown.invalid"));
    }

    @Test
    void aMemberThatSearchesForOtherViewsIsOnlyToldOfTheAskedNode() throws Exception {
        assertEquals(Set.of(SELF), toldTo(MEMBER, false, null));
    }

    @Test
    void aNodeThatMayLackAddressesIsToldOfTheWholeView() throws Exception {
        Set<Address> all = Set.of(SELF, MEMBER, THIRD);

        assertEquals(all, toldTo(new UUID(0, 4), false, null), "from another view");
        assertEquals(all, toldTo(MEMBER, true, null), "still joining");
        assertEquals(all, toldTo(MEMBER, false, List.of(THIRD)), "asks for an address");
    }

    /** The nodes in the answer to a request. */
    private static Set<Address> toldTo(Address asker, boolean isStarting, @Nullable List<Address> wanted)
            throws Exception {
        IpAddress place = new IpAddress("127.0.0.1", PORT);
        Set<Address> told = new HashSet<>();
        SeedDiscovery discovery = new SeedDiscovery();
        discovery.setInitialHosts2(List.of(place)).returnEntireCache(true).setClusterName("test");
        try (LoneProtocol lone = new LoneProtocol(discovery, SELF)) {
            lone.knows(Map.of(SELF, place, MEMBER, place, THIRD, place));
            lone.install(1, SELF, MEMBER, THIRD);
            lone.onSend(answer -> assertDoesNotThrow(
                            () -> Discovery.deserialize(answer.getArray(), answer.getOffset(), answer.getLength()))
                    .forEach(node -> told.add(node.getAddress())));
            PingHeader header = new PingHeader(PingHeader.GET_MBRS_REQ);
            discovery.up(new BytesMessage(SELF)
                    .setSrc(asker)
                    .putHeader(discovery.getId(), header.clusterName("test").initialDiscovery(isStarting))
                    .setArray(Discovery.marshal(new PingData(asker, false, null, place).mbrs(wanted))));
        }
        return told;
    }

    /** Where a node looks for a seed with this name after a lookup. The name meant 127.0.0.9 before. */
    private static List<PhysicalAddress> placesOf(String name) throws Exception {
        SeedDiscovery discovery = new SeedDiscovery();
        discovery.setPortRange(0);
        discovery.setInitialHosts2(List.of(new IpAddress("127.0.0.9", PORT)));
        discovery.setValue("initial_hosts_str", name + "[" + PORT + "]");
        discovery.setValue("stack_type", StackType.IPv4);

        discovery.lookUpSeeds();
        discovery.lookUpSeeds(); // the first one must not replace the name

        return List.copyOf(discovery.getInitialHosts());
    }
}

package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.cli.support.Columns;
import io.weirlog.client.PartitionRef;
import io.weirlog.common.BrokerId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ColumnsTest {
    @Test
    void aMissingValueIsADashInTheTableAndNullOrAbsentInJson() {
        var columns = new Columns<Optional<BrokerId>>()
                .partition(_ -> new PartitionRef("t", 0))
                .column("LEADER", "leader", leader -> leader)
                .jsonIfPresent("ids", leader -> leader.map(List::of))
                .column("LED", "led", Optional::isPresent, led -> led ? "yes" : "no");
        List<Optional<BrokerId>> rows = List.of(Optional.of(new BrokerId(7)), Optional.empty());
        assertEquals(
                List.of("PARTITION   LEADER   LED", "t-0              7   yes", "t-0              -   no"),
                columns.table(rows).lines().toList());
        assertEquals("""
            [{"topic":"t","partition":0,"leader":7,"ids":[7],"led":true},\
            {"topic":"t","partition":0,"leader":null,"led":false}]""", columns.array(rows).toString());
    }
}

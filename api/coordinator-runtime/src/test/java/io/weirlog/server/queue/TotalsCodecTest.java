package io.weirlog.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.weirlog.coordinator.queue.message.Totals;
import io.weirlog.storage.v1.QueueTotalsRecord;
import org.junit.jupiter.api.Test;

class TotalsCodecTest {
    @Test
    void theBytesNeverChange() throws Exception {
        var totals =
                new Totals(1, 2, 3, 4, 5, 6, new Totals.GoneBy(10, 11, 12, 13, 14, 15), new Totals.Intake(7, -8, 9));
        var golden = ByteString.fromHex("0801100218032004280530063807400f4809500a580b600c680d700e780f");
        assertEquals(golden, TotalsCodec.value(totals).toByteString());
        assertEquals(totals, TotalsCodec.totals(QueueTotalsRecord.parseFrom(golden)));
    }
}

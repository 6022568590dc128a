package io.weirlog.server.network;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.WorkMemory;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.WriteRequest;
import io.weirlog.wire.Framed;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Parses requests, and refuses unreadable ones with a reason. gRPC itself would return a generic error and log it.
///
/// It also refuses requests that would be far larger as objects than on the wire: an empty nested message takes two
/// bytes there, and thirty times as much on the heap. Large requests are scanned for this before they are parsed.
///
/// If the node's state leaves little heap, a large request is parsed only if its objects fit. It cannot wait for room,
/// because appends are parsed on the network's threads.
public final class RequestDecoder {
    /// Smaller uncompressed requests are harmless and are not scanned.
    private static final int LOOKED_THROUGH_BYTES_MIN = 64 * 1024;
    /// A request may have one nested message per this many bytes of heap, so that all processors can parse such
    /// requests at once.
    private static final int HEAP_BYTES_PER_MESSAGE = 512;

    private static final int MESSAGES_MIN = 100_000;
    private static final int DEPTH_MAX = 100;
    /// A program may add this many receipts to a `Write` that has as many records as the limit allows.
    private static final int WRITE_RECEIPTS_MAX = 10_000;

    /// The parser's input, its result, and the copy that a service makes or that a list of appends needs.
    private static final int HEAP_COPIES = 3;

    /// The copies of a piece are large enough for [WorkMemory] to count them. G1 gives no piece a region of its own.
    private static final int PIECE_BYTES = 400 << 10;

    private static final int OBJECT_BYTES = 100;
    /// An append's encoded batch stays outside the heap, unless the append is in a list.
    private static final String PAYLOAD_FIELD = "batch";

    private final long messagesMax;
    private final WorkMemory work;

    /// @param heapBytes the heap that parsing takes, or 0 for a small request
    private record Scanned(InputStream stream, long heapBytes) {}

    /// With a known length it is parsed like a plain request, whose encoded batches leave the heap.
    private static final class Unpacked extends FilterInputStream implements KnownLength {
        Unpacked(ByteString bytes) {
            super(bytes.newInput());
        }
    }

    /// Creates a decoder that refuses no request for lack of heap.
    ///
    /// @param heapBytesMax the maximum heap of this process
    public RequestDecoder(long heapBytesMax) {
        this(heapBytesMax, HeapAccount.unlimited().work());
    }

    public RequestDecoder(long heapBytesMax, WorkMemory work) {
        this.work = work;
        this.messagesMax = Math.max(MESSAGES_MIN, heapBytesMax / HEAP_BYTES_PER_MESSAGE);
    }

    /// Wraps a service so that its requests are checked before they are parsed.
    public ServerServiceDefinition guarded(ServerServiceDefinition service) {
        var guarded = new ServiceBuilder(service.getServiceDescriptor());
        service.getMethods().forEach(method -> guarded.add(guarded(method)));
        return guarded.build();
    }

    private <Q, R> ServerMethodDefinition<Q, R> guarded(ServerMethodDefinition<Q, R> method) {
        var descriptor = method.getMethodDescriptor();
        return descriptor.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
                ? ServerMethodDefinition.create(
                        guarded(descriptor, schema.getMethodDescriptor().getInputType()),
                        sparing(method.getServerCallHandler()))
                : method;
    }

    private <Q, R> MethodDescriptor<Q, R> guarded(MethodDescriptor<Q, R> method, Descriptor request) {
        var inner = method.getRequestMarshaller();
        return method.toBuilder(
                        new Marshaller<Q>() {
                            @Override
                            public InputStream stream(Q value) {
                                return inner.stream(value);
                            }

                            @Override
                            public @Nullable Q parse(InputStream stream) {
                                try {
                                    var scanned = lookedThrough(stream, request);
                                    return scanned.isEmpty() ? null : parseIfItFits(inner, scanned.get());
                                } catch (StatusRuntimeException e) {
                                    refuse(e);
                                    return null;
                                } catch (OutOfMemoryError e) {
                                    refuse(e);
                                    return null;
                                }
                            }
                        },
                        method.getResponseMarshaller())
                .build();
    }

    private <Q> @Nullable Q parseIfItFits(Marshaller<Q> parser, Scanned request) {
        long bytes = request.heapBytes();
        var call = bytes > 0 && work.isTight() ? InboundRequest.KEY.get() : null;
        if (call == null) {
            return parser.parse(request.stream());
        }
        var lease =
                bytes > work.requestBytesMax() ? Optional.<WorkMemory.Lease>empty() : work.take(bytes, Duration.ZERO);
        if (lease.isEmpty()) {
            refuseForHeap(call);
            return null;
        }
        try (var _ = lease.get()) {
            return parser.parse(request.stream());
        }
    }

    private void refuseForHeap(InboundRequest call) {
        call.refuse(ServerProblems.overloaded("heap for large requests (" + work.advice() + ")"));
    }

    /// Ends the current call asynchronously.
    private static void refuse(StatusRuntimeException e) {
        var call = InboundRequest.KEY.get();
        if (call == null) {
            throw e;
        }
        var why = e.getCause() == null
                ? e.getStatus().getDescription()
                : e.getCause().getMessage();
        call.refuse(ServerProblems.invalidRequest("the request cannot be read: " + why));
    }

    /// The pools do not count the allocator's gaps, nor the copy of a message while it is parsed. gRPC would reset the
    /// stream with an error that no client retries.
    private static void refuse(OutOfMemoryError e) {
        var call = InboundRequest.KEY.get();
        if (call == null) {
            throw e;
        }
        call.refuse(ServerProblems.overloaded("memory for parsing requests"));
    }

    /// Hides an unreadable message from the service, along with later messages and the half-close.
    private static <Q, R> ServerCallHandler<Q, R> sparing(ServerCallHandler<Q, R> service) {
        return (call, headers) -> new SimpleForwardingServerCallListener<>(service.startCall(call, headers)) {
            private boolean broken;

            @Override
            public void onMessage(@Nullable Q message) {
                if (message == null || broken) {
                    broken = true;
                    if (message instanceof Framed<?> framed) {
                        framed.close();
                    }
                } else {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!broken) {
                    super.onHalfClose();
                }
            }
        };
    }

    /// Returns empty if it has refused the call for lack of heap.
    private Optional<Scanned> lookedThrough(InputStream stream, Descriptor type) {
        var leases = new ArrayList<WorkMemory.Lease>();
        try {
            boolean plain = stream instanceof KnownLength;
            if (plain && stream.available() < LOOKED_THROUGH_BYTES_MIN) {
                return Optional.of(new Scanned(stream, 0));
            }
            var call = InboundRequest.KEY.get();
            if (call != null && call.isOpen()) {
                return Optional.of(new Scanned(small(stream), 0));
            }
            var readable = plain && stream.markSupported() ? Optional.of(stream) : unpacked(stream, call, leases);
            return readable.isEmpty() ? Optional.empty() : Optional.of(scan(readable.get(), type));
        } catch (IOException e) {
            throw Status.INVALID_ARGUMENT.withCause(e).asRuntimeException();
        } finally {
            leases.forEach(WorkMemory.Lease::close);
        }
    }

    /// Decompresses a request, whose size gRPC limits but does not tell. So a tight room is leased piece by piece.
    /// Returns empty if it has refused the call.
    private Optional<InputStream> unpacked(
            InputStream stream, @Nullable InboundRequest call, List<WorkMemory.Lease> leases) throws IOException {
        var bytes = ByteString.EMPTY;
        while (true) {
            var piece = stream.readNBytes(PIECE_BYTES);
            bytes = bytes.concat(UnsafeByteOperations.unsafeWrap(piece));
            if (piece.length < PIECE_BYTES) {
                return Optional.of(new Unpacked(bytes));
            }
            if (call != null && work.isTight()) {
                var lease = (long) HEAP_COPIES * bytes.size() > work.requestBytesMax()
                        ? Optional.<WorkMemory.Lease>empty()
                        : work.take(HEAP_COPIES * PIECE_BYTES, Duration.ZERO);
                if (lease.isEmpty()) {
                    refuseForHeap(call);
                    return Optional.empty();
                }
                leases.add(lease.get());
            }
        }
    }

    private Scanned scan(InputStream bytes, Descriptor type) throws IOException {
        bytes.mark(Integer.MAX_VALUE);
        long allowance = type.equals(WriteRequest.getDescriptor()) ? WRITE_RECEIPTS_MAX : 0;
        var input = CodedInputStream.newInstance(bytes);
        var payloadBytes = new AtomicLong();
        long found = count(input, type, -allowance, 0, payloadBytes);
        if (found > messagesMax) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("it has more than " + messagesMax
                            + " messages within it, too many for the broker's heap: send less at once")
                    .asRuntimeException();
        }
        bytes.reset();
        long plainBytes = input.getTotalBytesRead() - payloadBytes.get();
        return new Scanned(bytes, HEAP_COPIES * plainBytes + OBJECT_BYTES * (found + allowance));
    }

    /// Decompresses a request that needs no login only up to its size limit.
    private static InputStream small(InputStream stream) throws IOException {
        var bytes = stream.readNBytes(InboundRequest.OPEN_BYTES_MAX + 1);
        if (bytes.length > InboundRequest.OPEN_BYTES_MAX) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription(InboundRequest.tooLargeForOpenMethod().getMessage())
                    .asRuntimeException();
        }
        return new ByteArrayInputStream(bytes);
    }

    /// Counts the objects that parsing creates: nested messages, the strings and bytes of lists, and unknown fields,
    /// which protobuf retains. Lists of numbers become arrays. Stops once the limit is exceeded.
    ///
    /// @param payloadBytes gets the size of the encoded batches; null within a list
    private long count(
            CodedInputStream input, Descriptor type, long before, int depth, @Nullable AtomicLong payloadBytes)
            throws IOException {
        long found = before;
        int openGroups = 0;
        for (int tag = input.readTag(); tag != 0 && found <= messagesMax; tag = input.readTag()) {
            var field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            if (wireType == WireFormat.WIRETYPE_START_GROUP) {
                found++;
                openGroups++;
            } else if (wireType == WireFormat.WIRETYPE_END_GROUP && openGroups > 0) {
                openGroups--;
            } else if (field == null || openGroups > 0 || !accepts(field, wireType)) {
                found++;
                input.skipField(tag);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && depth < DEPTH_MAX) {
                int outer = input.pushLimit(input.readRawVarint32());
                found = count(
                        input, field.getMessageType(), found + 1, depth + 1, field.isRepeated() ? null : payloadBytes);
                input.skipRawBytes(Math.max(0, input.getBytesUntilLimit()));
                input.popLimit(outer);
            } else {
                found += field.isRepeated() && !field.isPackable() ? 1 : 0;
                int start = input.getTotalBytesRead();
                input.skipField(tag);
                if (payloadBytes != null && field.getName().equals(PAYLOAD_FIELD)) {
                    payloadBytes.addAndGet(input.getTotalBytesRead() - start);
                }
            }
        }
        return found;
    }

    /// Protobuf treats a field with another wire type as unknown.
    private static boolean accepts(FieldDescriptor field, int wireType) {
        return wireType == field.getLiteType().getWireType()
                || (field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED);
    }
}

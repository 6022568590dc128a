package main

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"os"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"

	v1 "shop/weirlog/v1"
)

var programs = map[string]func(context.Context, *grpc.ClientConn, string){"produce": produce, "work": work}

func main() {
	if len(os.Args) != 3 || programs[os.Args[1]] == nil {
		log.Fatal("usage: shop produce TOPIC | shop work QUEUE")
	}
	config := must(os.ReadFile("service_config.json"))
	tls := must(credentials.NewClientTLSFromFile(os.Getenv("WEIRLOG_TLS_CA"), ""))
	brokers := must(grpc.Dial(os.Getenv("WEIRLOG_TARGET"), grpc.WithTransportCredentials(tls),
		grpc.WithDefaultServiceConfig(string(config)), grpc.WithDefaultCallOptions(grpc.MaxRetryRPCBufferSize(9<<20)),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 15 * time.Second, Timeout: 5 * time.Second})))
	ctx := metadata.AppendToOutgoingContext(context.Background(), "authorization", "Bearer "+os.Getenv("WEIRLOG_TOKEN"))
	programs[os.Args[1]](ctx, brokers, os.Args[2])
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// produce stores each line of its input once. The first word is the key.
func produce(ctx context.Context, brokers *grpc.ClientConn, topic string) {
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		key, value, _ := bytes.Cut(lines.Bytes(), []byte(" "))
		records := []*v1.TopicRecords{{Topic: topic, Records: []*v1.Record{{Key: key, Value: value}}}}
		request := &v1.WriteRequest{Records: records, RequestId: make([]byte, 16)}
		must(rand.Read(request.RequestId))
		must(v1.NewTransactionServiceClient(brokers).Write(ctx, request))
		fmt.Printf("stored %s %s\n", key, value)
	}
	must(0, lines.Err())
}

// work prints the jobs of a queue. Each call settles the jobs of the call before.
func work(ctx context.Context, brokers *grpc.ClientConn, queue string) {
	request := &v1.TakeRequest{Queue: queue, MaxJobs: 10, RequestId: make([]byte, 16)}
	for {
		must(rand.Read(request.RequestId))
		response := must(v1.NewQueueServiceClient(brokers).Take(ctx, request))
		request.Done = nil
		for _, job := range response.Jobs {
			fmt.Printf("did %s %s\n", job.Record.Key, job.Record.Value)
			request.Done = append(request.Done, job.Receipt)
		}
	}
}

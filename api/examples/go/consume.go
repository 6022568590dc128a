package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	v1 "shop/weirlog/v1"
)

func init() { programs["consume"] = consume }

// consume prints its share of a topic as a member of the group "readers". It ends if only a person can help.
func consume(ctx context.Context, brokers *grpc.ClientConn, topic string) {
	member := &v1.GroupSubscription{GroupId: "readers", Topics: []string{topic}}
	for {
		err := read(ctx, brokers, member)
		switch status.Code(err) {
		case codes.InvalidArgument, codes.NotFound, codes.Unauthenticated, codes.PermissionDenied,
			codes.OutOfRange, codes.Unimplemented, codes.DataLoss:
			log.Fatal(err)
		}
		log.Print("opening another stream: ", err)
		time.Sleep(200 * time.Millisecond)
	}
}

// read runs one stream until it fails, and commits what it has printed.
func read(ctx context.Context, brokers *grpc.ClientConn, member *v1.GroupSubscription) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := v1.NewConsumerServiceClient(brokers).Consume(ctx, grpc.MaxCallRecvMsgSize(64<<20))
	if err != nil {
		return err
	}
	initial := &v1.ConsumeInitial{Subscription: &v1.ConsumeInitial_Group{Group: member},
		Credit: &v1.Credit{Records: 10_000, Bytes: 4 << 20}}
	stream.Send(&v1.ConsumeRequest{Request: &v1.ConsumeRequest_Initial{Initial: initial}}) // Recv reports failures.
	for {
		response, err := stream.Recv()
		if err != nil {
			return err
		} else if joined := response.GetInitial(); joined != nil {
			member.MemberId = joined.MemberId // The next stream takes over this member.
		} else if batch := response.GetBatch(); batch != nil {
			for _, record := range batch.GetRecords().GetRecords() {
				fmt.Println("read", record.Offset, string(record.Key), string(record.Value))
			}
			done := []*v1.CommitPosition{{Assignment: batch.Assignment, NextOffset: batch.NextOffset, LastLeaderEpoch: batch.LeaderEpoch}}
			used := &v1.Credit{Records: int64(batch.RecordCount), Bytes: int64(batch.GetCreditBytes())}
			stream.Send(&v1.ConsumeRequest{Request: &v1.ConsumeRequest_Commit{Commit: &v1.Commit{Positions: done}}})
			stream.Send(&v1.ConsumeRequest{Request: &v1.ConsumeRequest_Credit{Credit: used}})
		} else if lost := response.GetRevoking(); lost != nil {
			stream.Send(&v1.ConsumeRequest{Request: &v1.ConsumeRequest_Revoked{Revoked: &v1.Revoked{Assignments: lost.Assignments}}})
		} else if response.GetDraining() != nil {
			stream.CloseSend() // The broker finishes the commits, and ends the stream.
		} else if problem := response.GetProblem().GetProblem(); problem != nil {
			return status.Error(codes.Code(problem.Code), problem.Message)
		} else if problem := response.GetCommitted().GetProblem(); problem != nil {
			return status.Error(codes.Code(problem.Code), problem.Message)
		}
	}
}

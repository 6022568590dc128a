apiVersion: v2
name: weirlog
description: A partitioned, replicated, persistent log that any language with gRPC can use
type: application
version: 0.7.0
appVersion: 0.7.0
keywords: [log, broker, streaming, grpc]

apiVersion: v2
name: rondo
description: A Redis-compatible cluster that manages itself
type: application
version: 0.1.0
appVersion: 0.1.0-SNAPSHOT

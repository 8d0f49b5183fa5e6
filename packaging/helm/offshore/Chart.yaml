apiVersion: v2
name: offshore
description: An OFFSHORE cluster, and a CSI driver for shared volumes
version: 0.2.0
appVersion: 0.2.0
kubeVersion: ">=1.29.0-0"

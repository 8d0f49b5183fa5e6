apiVersion: v2
name: offshore
description: An OFFSHORE cluster, and a CSI driver for shared volumes
version: 0.3.0-dev
appVersion: 0.3.0-dev
kubeVersion: ">=1.29.0-0"

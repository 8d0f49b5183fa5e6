# One machine of several: a tracker and a seeder in containers, on the machine's own network. Copy node.env to .env beside this file and fill it in.
#   docker-compose --profile tracker up -d      on three of the machines, each with the same secret in TRACKER_DISK/secrets/1
#   docker-compose run --rm shell               the prompt: login (paste the secret), then invite seeder seeder-MACHINE
#   docker-compose --profile seeder up -d       on every machine, with its invitation in .env
#   docker-compose --profile gateway up -d      on one machine or more, likewise: console, WebDAV and links
# docs/operations.md, "Containers", has the steps.
# Written in the subset that docker-compose 1.29 and Compose v2 both accept.

x-image: &image
  image: offshore:${OFFSHORE_TAG:?the version to run}
  network_mode: host
  # Reaps what exec and health checks leave behind, and passes signals on.
  init: true
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *image
  user: "1000:1000"
  restart: unless-stopped
  # A tracker hands its leadership over, a seeder signs out. Both end within 35 s.
  stop_grace_period: 40s
  ulimits: { nofile: "${OPEN_FILES:-65536}" }
  logging: { driver: json-file, options: { max-size: 50m, max-file: "5" } }

services:
  tracker:
    <<: *node
    profiles: [tracker]
    command: ["--role=tracker", "--data=/disk", "--require-secret=${REQUIRE_SECRET:-true}"]
    environment:
      OFFSHORE_ID: tracker-${MACHINE:?name of this machine}
      OFFSHORE_LISTEN: ${ADDRESS:?address of this machine}:7000
      OFFSHORE_PEERS: ${PEERS:?the initial trackers of the cluster}
      OFFSHORE_INVITE: ${TRACKER_INVITE:-}
    volumes: ["${TRACKER_DISK:-/srv/offshore/tracker}:/disk"]
    healthcheck: { test: ["CMD", "offshore", "health", "--url", "http://${ADDRESS}:7000"], interval: 10s, timeout: 5s, retries: 6, start_period: 60s }

  seeder:
    <<: *node
    profiles: [seeder]
    command: ["--role=seeder", "--data=/disk"]
    environment:
      OFFSHORE_ID: seeder-${MACHINE}
      # Copies are spread over hosts and zones.
      OFFSHORE_HOST: ${MACHINE}
      OFFSHORE_ZONE: ${ZONE:-default}
      OFFSHORE_LISTEN: ${ADDRESS}:7101
      OFFSHORE_TRACKERS: ${TRACKERS:?URLs of the trackers}
      OFFSHORE_INVITE: ${SEEDER_INVITE:-}
    volumes: ["${SEEDER_DISK:-/srv/offshore/disk1}:/disk"]
    healthcheck: { test: ["CMD", "offshore", "health", "--url", "http://${ADDRESS}:7101"], interval: 10s, timeout: 5s, retries: 6, start_period: 60s }

  # Links lead to the first one that starts, until "config set gateway URL" says otherwise, such as the URL of a proxy with TLS before it.
  gateway:
    <<: *node
    profiles: [gateway]
    command: ["--role=gateway", "--data=/disk"]
    environment:
      OFFSHORE_ID: gateway-${MACHINE}
      OFFSHORE_LISTEN: ${ADDRESS}:7201
      OFFSHORE_TRACKERS: ${TRACKERS}
      OFFSHORE_INVITE: ${GATEWAY_INVITE:-}
    volumes: ["gateway-key:/disk"]
    healthcheck: { test: ["CMD", "offshore", "health", "--url", "http://${ADDRESS}:7201"], interval: 10s, timeout: 5s, retries: 6, start_period: 60s }

  shell:
    <<: *image
    profiles: [shell]
    command: [shell]
    environment: { OFFSHORE_TRACKER: "${TRACKERS}", HOME: /tmp, OFFSHORE_KEY: null }
    stdin_open: true
    tty: true
    tmpfs: [/tmp]

volumes:
  gateway-key: {}

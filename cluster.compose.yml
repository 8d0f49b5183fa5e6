# 3 trackers, 3 seeders, a gateway and an S3 role on one machine, each in a container of its own, data in .disks/<node>.
#   docker-compose up -d              start (Compose v2: docker compose …); .env names this file; --build after a change
#   docker-compose run --rm shell     the prompt; the project's folder is /host there
#   docker-compose run --rm shell put notes.txt /
#   docker-compose run --rm shell share /notes.txt     a link that opens in this machine's browser
#   docker-compose up -d --scale gateway-1=0           without the gateway
#   docker-compose down               stop; the data stays
# Data belongs to the addresses it was founded with: that of ./scripts/start, in the same folders, is not for this cluster, nor the reverse.
# Written in the subset that docker-compose 1.29 and Compose v2 both accept.

x-trackers: &trackers http://11.56.1.21:7000,http://11.56.1.22:7000,http://11.56.1.23:7000

# What the roles and every command in their containers know.
x-tracker-environment: &tracker-environment
  OFFSHORE_TRACKER: *trackers
  OFFSHORE_PEERS: tracker-1=http://11.56.1.21:7000,tracker-2=http://11.56.1.22:7000,tracker-3=http://11.56.1.23:7000

# What seeders know, and gateways.
x-seeder-environment: &seeder-environment
  OFFSHORE_TRACKER: *trackers
  OFFSHORE_TRACKERS: *trackers

x-image: &image
  build:
    context: .
    args: { OFFSHORE_REVISION: "${OFFSHORE_REVISION:-}" }
  image: offshore:${OFFSHORE_TAG:-local}
  # Reaps what exec and health checks leave behind, and passes signals on.
  init: true
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *image
  restart: unless-stopped
  # A tracker hands its leadership over, a seeder signs out. Both end within 35 s.
  stop_grace_period: 40s
  # Trackers must not wait for each other's health: all of them are needed to found the cluster.
  depends_on:
    disks: { condition: service_completed_successfully }
  healthcheck:
    test: ["CMD", "offshore", "health", "--url", "http://127.0.0.1:7000"]
    interval: 5s
    timeout: 5s
    retries: 12
    start_period: 20s

x-tracker: &tracker
  <<: *node
  command: ["--role=tracker", "--listen=0.0.0.0:7000", "--data=/disk"]

x-seeder: &seeder
  <<: *node
  command: ["--role=seeder", "--listen=0.0.0.0:7000", "--data=/disk"]

services:
  # Runs once, before the nodes. It gives a new cluster its secret and invitations, and the shell root's key; disks that have data and no secret stay open.
  # Bind mounts arrive owned by root: the nodes run as uid 1000, and the shell as the owner of the project's folder.
  disks:
    <<: *image
    user: "0:0"
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    network_mode: none
    entrypoint: ["/bin/sh", "-c"]
    command: ["offshore prepare-disks /disks && chown -R 1000:1000 /disks/* && chown -R --reference=/project /shell"]
    environment: { <<: *tracker-environment, XDG_CONFIG_HOME: /shell }
    volumes:
      - ./.disks/tracker-1:/disks/tracker-1
      - ./.disks/tracker-2:/disks/tracker-2
      - ./.disks/tracker-3:/disks/tracker-3
      - ./.disks/seeder-1:/disks/seeder-1
      - ./.disks/seeder-2:/disks/seeder-2
      - ./.disks/seeder-3:/disks/seeder-3
      - ./.disks/gateway-1:/disks/gateway-1
      - ./.disks/s3-1:/disks/s3-1
      - ./.disks/shell:/shell
      - ./:/project:ro

  tracker-1:
    <<: *tracker
    hostname: tracker-1
    environment: { <<: *tracker-environment, OFFSHORE_ID: tracker-1 }
    volumes: ["./.disks/tracker-1:/disk"]
    networks: { offshore: { ipv4_address: 11.56.1.21 } }
  tracker-2:
    <<: *tracker
    hostname: tracker-2
    environment: { <<: *tracker-environment, OFFSHORE_ID: tracker-2 }
    volumes: ["./.disks/tracker-2:/disk"]
    networks: { offshore: { ipv4_address: 11.56.1.22 } }
  tracker-3:
    <<: *tracker
    hostname: tracker-3
    environment: { <<: *tracker-environment, OFFSHORE_ID: tracker-3 }
    volumes: ["./.disks/tracker-3:/disk"]
    networks: { offshore: { ipv4_address: 11.56.1.23 } }

  # Copies are spread over hosts: the name must stay the same when a container is made anew.
  seeder-1:
    <<: *seeder
    hostname: seeder-1
    environment: { <<: *seeder-environment, OFFSHORE_ID: seeder-1, OFFSHORE_ADVERTISE: "http://11.56.1.41:7000" }
    volumes: ["./.disks/seeder-1:/disk"]
    networks: { offshore: { ipv4_address: 11.56.1.41 } }
  seeder-2:
    <<: *seeder
    hostname: seeder-2
    environment: { <<: *seeder-environment, OFFSHORE_ID: seeder-2, OFFSHORE_ADVERTISE: "http://11.56.1.42:7000" }
    volumes: ["./.disks/seeder-2:/disk"]
    networks: { offshore: { ipv4_address: 11.56.1.42 } }
  seeder-3:
    <<: *seeder
    hostname: seeder-3
    environment: { <<: *seeder-environment, OFFSHORE_ID: seeder-3, OFFSHORE_ADVERTISE: "http://11.56.1.43:7000" }
    volumes: ["./.disks/seeder-3:/disk"]
    networks: { offshore: { ipv4_address: 11.56.1.43 } }

  # Serves the links of share, and keeps only its key. Port 7200 is free beside the cluster of ./scripts/start. For people at other machines: publish
  # "7200:7000", and say where links lead: docker-compose run --rm shell config set gateway http://NAME-OF-THIS-MACHINE:7200
  gateway-1:
    <<: *node
    hostname: gateway-1
    command: ["--role=gateway", "--listen=0.0.0.0:7000", "--data=/disk"]
    volumes: ["./.disks/gateway-1:/disk"]
    environment: { <<: *seeder-environment, OFFSHORE_ID: gateway-1, OFFSHORE_ADVERTISE: "http://127.0.0.1:7200" }
    ports: ["127.0.0.1:7200:7000"]
    networks: { offshore: { ipv4_address: 11.56.1.61 } }

  # Serves the directories in /s3 to S3 programs, at http://127.0.0.1:7100 of this machine: docker-compose run --rm shell key add --s3
  # Disks that are open have no keys: it ends at once then, and stays off.
  s3-1:
    <<: *node
    restart: on-failure:3
    hostname: s3-1
    command: ["--role=s3", "--listen=0.0.0.0:7000", "--data=/disk"]
    volumes: ["./.disks/s3-1:/disk"]
    environment: { <<: *seeder-environment, OFFSHORE_ID: s3-1, OFFSHORE_ADVERTISE: "http://127.0.0.1:7100" }
    ports: ["127.0.0.1:7100:7000"]
    networks: { offshore: { ipv4_address: 11.56.1.62 } }

  # Only by "run": the shell, or one command. It becomes the owner of the project's folder, so that what it gets belongs to them.
  shell:
    <<: *image
    profiles: ["shell"]
    user: "0:0"
    cap_add: [SETUID, SETGID]
    entrypoint: ["/bin/sh", "-c", "exec setpriv --reuid=$$(stat -c %u .) --regid=$$(stat -c %g .) --clear-groups offshore \"$$@\"", "offshore"]
    command: ["shell"]
    environment: { OFFSHORE_TRACKER: *trackers, HOME: /tmp, XDG_STATE_HOME: /host/.disks/shell, XDG_CONFIG_HOME: /host/.disks/shell }
    stdin_open: true
    tty: true
    tmpfs: ["/tmp"]
    volumes: ["./:/host"]
    working_dir: /host
    networks: { offshore: {} }

networks:
  offshore:
    driver: bridge
    ipam:
      config:
        - subnet: 11.56.1.0/24

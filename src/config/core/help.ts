// Help texts of the program, its roles and the local cluster, made from the option tables: what is not in a table is not in the help.

import { unreachable } from '../../base/assert.ts';
import { wrapWords } from '../../base/wrap-words.ts';
import { clusterTable, envName, gatewayTable, type OptionRow, type OptionTable, processTable, s3Table, seederTable, serveTable, trackerTable } from './option-table.ts';
import type { RoleName } from './role-options.ts';

export const generalHelp = `offshore: a distributed file system

Usage:
  offshore serve DIRECTORY…          store files on this machine; prints a link
  offshore shell                     open the shell
  offshore COMMAND …                 run one shell command: offshore ls /
  offshore help                      list the commands; help COMMAND describes one
  offshore cluster up|down|status …  run a cluster on this machine
  offshore join                      join a cluster as a node, using an invitation
  offshore service add               run serve or join as a systemd service
  offshore standby DIRECTORY         check or promote a standby at a second site
  offshore --role=tracker …          run a tracker
  offshore --role=seeder …           run a seeder
  offshore --role=gateway …          run a gateway: the console, WebDAV and links
  offshore --role=s3 …               serve the directory /s3 to S3 clients
  offshore --role=tracker,seeder …   run several roles in one process
  offshore csi controller|node …     run the CSI driver for Kubernetes
  offshore health [--url URL]        exit 0 if a node is ready, else 5
  offshore version [--json]
  offshore licences [--texts]        list bundled components and their licences

Add --help for details, for example: offshore --role=seeder --help

Examples:
  offshore cluster up --detach
  offshore put -r photos /photos
  OFFSHORE_TRACKER=http://10.0.0.1:7001,http://10.0.0.2:7001 offshore ls /photos
`;

export const standbyHelp = `offshore standby: check or promote the standby on this machine

Usage:
  offshore standby [status] [--json] DIRECTORY   show when it last proved itself
  offshore standby update [--json] DIRECTORY     fetch the newest point now
  offshore standby promote [OPTION…] DIRECTORY   make it the cluster

A standby is started with "offshore serve --standby TARGET DIRECTORY…". status and
update exit with 1 unless it is running and its last cycle was complete.

Options of promote:
  --yes     do not ask for confirmation
  --force   promote although the first site seems to be alive
`;

export const serveHelp = `offshore serve: store files on this machine, alone or with others

Usage:
  offshore serve [OPTION…] DIRECTORY…              run in the foreground
  sudo offshore service add [OPTION…] DIRECTORY…   install it as a systemd service;
                                                   --dry-run only prints the unit

Name one empty directory on each disk. One process runs a tracker, a seeder for
each directory, the console, WebDAV and S3. The first start creates a closed
cluster and prints a link to finish the setup in a browser. The names of all
files are stored in the first directory. With fewer than three machines, each
disk also has a recent copy of them.

${describe(serveTable)}

OFFSHORE_S3_ACCESS_KEY and OFFSHORE_S3_SECRET_KEY (or OFFSHORE_S3_SECRET_KEY_FILE)
create an S3 key for root, and OFFSHORE_S3_BUCKETS creates the buckets that it lists.

Examples:
  offshore serve ~/offshore
  sudo offshore service add /mnt/disk1/offshore /mnt/disk2/offshore
  sudo offshore service add --join /srv/offshore
  sudo offshore service add --recover /srv/offshore
  sudo offshore service add --standby https://s3.example.org/bucket /srv/offshore
`;

export const joinHelp = `offshore join: add this machine to a closed cluster as a node

Usage:
  offshore join [OPTION…]          run the node in the foreground
  offshore service add [OPTION…]   install and start it as a systemd service;
                                   --dry-run only prints the unit

To install a whole machine, name its directories: see offshore serve --help.

Both commands prompt for an invitation (see "offshore invite"), or read it from
OFFSHORE_INVITE or a pipe. The invitation specifies the node's role, its name
and the trackers. For the options of a role, see offshore --role=ROLE --help.

By default the node listens on the address that this machine uses to reach the
trackers. It stores its data in /var/lib/offshore/NAME, or for users other than
root in ~/.local/share/offshore/NAME.

The service runs as the user "offshore", which is created if necessary. That
user must be able to read the files given to --certificate and
--certificate-key, so keep them outside root's home directory.

Examples:
  offshore join --data /mnt/disk2/offshore
  sudo offshore service add --data /srv/offshore/disk1 --zone attic
`;

export function roleHelp(role: RoleName): string {
  switch (role) {
    case 'tracker': return `offshore --role=tracker: store file system metadata, replicated with Raft

${describe({ ...trackerTable, ...processTable })}

If a majority of the trackers is lost, start one survivor once with --recover.
It asks for the secret and for confirmation (--yes), and continues alone.

Examples:
  offshore --role=tracker --id=tracker-1 --listen=127.0.0.1:7001 --data=/var/lib/offshore/tracker-1 \\
    --peers=tracker-1=http://127.0.0.1:7001,tracker-2=http://127.0.0.1:7002,tracker-3=http://127.0.0.1:7003
  offshore --role=tracker,seeder --id=pc1 --listen=10.0.0.1:7000 --data=/var/lib/offshore \\
    --peers=pc1=http://10.0.0.1:7000,pc2=http://10.0.0.2:7000,pc3=http://10.0.0.3:7000
${commonNotes}`;
    case 'seeder': return `offshore --role=seeder: store file chunks on one disk

${describe({ ...seederTable, ...processTable })}

Examples:
  offshore --role=seeder --id=seeder-1 --listen=127.0.0.1:7101 --data=/disks/1 --trackers=http://127.0.0.1:7001,http://127.0.0.1:7002
  OFFSHORE_ROLE=seeder OFFSHORE_ID=seeder-2 OFFSHORE_LISTEN=:7101 OFFSHORE_ADVERTISE=http://10.0.0.2:7101 \\
    OFFSHORE_TRACKERS=http://10.0.0.1:7001 OFFSHORE_DATA=/disks/2 OFFSHORE_ZONE=rack-2 offshore
${commonNotes}`;
    case 'gateway': return `offshore --role=gateway: serve the web console, WebDAV and shared links

${describe({ ...gatewayTable, ...processTable })}

Examples:
  offshore --role=gateway --id=gateway-1 --listen=127.0.0.1:7201 --trackers=http://127.0.0.1:7001,http://127.0.0.1:7002
  offshore config set gateway https://files.example.org     set the base URL of links behind a TLS proxy
  offshore share /report.pdf --expires 2d
${commonNotes}`;
    case 's3': return `offshore --role=s3: serve the directories in /s3 as S3 buckets

${describe({ ...s3Table, ...processTable })}

Examples:
  offshore invite s3 s3-1     as root; put the invitation in OFFSHORE_INVITE
  offshore --role=s3 --listen=127.0.0.1:7100 --data=/var/lib/offshore/s3-1
  offshore key add --s3       create an access key for an S3 client
${commonNotes}`;
    default: return unreachable(role);
  }
}

const commonNotes = `
Every option can also be set in the environment (OFFSHORE_LOG_LEVEL for
--log-level); flags take precedence. SIGTERM shuts the node down cleanly. Logs
are written to standard error as JSON lines.

One process can run several roles, which share its options:
--role=tracker,seeder. They use consecutive ports starting at --listen, in the
order tracker, seeder, gateway, S3. Each has its own subdirectory of --data.
--trackers defaults to the trackers in --peers. To set an option for one role,
prefix it with the role's name: --seeder-data=/disk. --log-level, --mount-point
and --allowed-hosts apply to the whole process and cannot be prefixed.
`;

export const clusterHelp = `offshore cluster: run a cluster on this machine

Usage:
  offshore cluster up [--detach]       start all nodes, and wait until they are ready
  offshore cluster up --restore FILE   restore all trackers from a backup; seeders
                                       keep their data
  offshore cluster down                stop all nodes and keep their data
  offshore cluster status              show each node's state, PID and address
  offshore cluster kill NODE…          kill nodes to simulate a crash (SIGKILL)
  offshore cluster stop NODE…          stop nodes cleanly (SIGTERM), and wait
  offshore cluster start NODE…         restart stopped nodes with their data
  offshore cluster start NODE… --join  start new or existing nodes with an empty disk.
                                       A tracker then waits for "offshore tracker add"
                                       or "replace"; an existing seeder waits for
                                       "offshore seeder replace"

${describe(clusterTable, 'cluster-')}

Examples:
  offshore cluster up --detach
  offshore cluster up --dir /tmp/other --base-port 8000 --trackers 1 --seeders 5
  offshore cluster kill tracker-2 && offshore cluster start tracker-2
  offshore cluster start tracker-4 --join && offshore tracker add tracker-4 http://127.0.0.1:7004
`;

/** Each option on a line of its own, so that what it does fits a terminal of 80 columns. */
function describe(table: OptionTable, envPrefix = ''): string {
  const lines = Object.entries(table).flatMap(([name, row]) => [
    `  --${name}${row.value === '' ? '' : ` ${row.value}`}`,
    ...wrapWords(`        ${row.about}${noteOf(row)}${table === serveTable ? '' : ` [${envName(envPrefix + name)}]`}`, { width: 80, hanging: 8 }),
  ]);
  return `Options:\n${lines.join('\n')}`;
}

function noteOf(row: OptionRow): string {
  switch (row.need.kind) {
    case 'required': return ' (required)';
    case 'default': return row.value === '' ? '' : ` (default: ${row.need.text})`;
    case 'optional': return '';
    default: return unreachable(row.need);
  }
}

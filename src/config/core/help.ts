// Help texts of the program, its roles and the local cluster, made from the option tables: what is not in a table is not in the help.

import { unreachable } from '../../base/assert.ts';
import { wrapWords } from '../../base/wrap-words.ts';
import { clusterTable, envName, gatewayTable, processTable, s3Table, seederTable, trackerTable, type OptionRow, type OptionTable } from './option-table.ts';
import type { RoleName } from './role-options.ts';

export const generalHelp = `offshore: a distributed file system

Usage:
  offshore shell                     open the shell
  offshore COMMAND …                 run one command of the shell: offshore ls /
  offshore help                      list these commands; help COMMAND explains one
  offshore cluster up|down|status …  run a cluster on this machine
  offshore join                      run a node with an invitation of a cluster
  offshore service add               the same as a service of systemd
  offshore --role=tracker …          run a tracker
  offshore --role=seeder …           run a seeder
  offshore --role=gateway …          run a gateway: the console, WebDAV and links
  offshore --role=s3 …               serve the folder /s3 to S3 programs
  offshore --role=tracker,seeder …   run several of them in one process
  offshore health [--url URL]        exit 0 if a node is ready, else 5
  offshore version [--json]
  offshore licences [--texts]        show the parts of the program and their licences

Each of these has a --help of its own: offshore --role=seeder --help

Examples:
  offshore cluster up --detach
  offshore put -r photos /photos
  OFFSHORE_TRACKER=http://10.0.0.1:7001,http://10.0.0.2:7001 offshore ls /photos
`;

export const joinHelp = `offshore join: make this machine a node of a closed cluster

Usage:
  offshore join [OPTION…]          run the node in the foreground
  offshore service add [OPTION…]   write its unit of systemd, and start that;
                                   --dry-run only prints the unit

Both ask for the string that "offshore invite seeder NAME" printed, or take it
from OFFSHORE_INVITE or a pipe. It says role, name and trackers. Options are
those of the role (offshore --role=seeder --help). Without them the node listens
on the address by which this machine reaches the trackers, and keeps its data in
/var/lib/offshore/NAME; for a user other than root in ~/.local/share/offshore.

Examples:
  offshore join --data /mnt/disk2/offshore
  sudo offshore service add --data /srv/offshore/disk1 --zone attic
`;

export function roleHelp(role: RoleName): string {
  switch (role) {
    case 'tracker': return `offshore --role=tracker: metadata of the file system, replicated by Raft

${describe({ ...trackerTable, ...processTable })}

Examples:
  offshore --role=tracker --id=tracker-1 --listen=127.0.0.1:7001 --data=/var/lib/offshore/tracker-1 \\
    --peers=tracker-1=http://127.0.0.1:7001,tracker-2=http://127.0.0.1:7002,tracker-3=http://127.0.0.1:7003
  offshore --role=tracker,seeder --id=pc1 --listen=10.0.0.1:7000 --data=/var/lib/offshore \\
    --peers=pc1=http://10.0.0.1:7000,pc2=http://10.0.0.2:7000,pc3=http://10.0.0.3:7000
${commonNotes}`;
    case 'seeder': return `offshore --role=seeder: chunks of files on one disk

${describe({ ...seederTable, ...processTable })}

Examples:
  offshore --role=seeder --id=seeder-1 --listen=127.0.0.1:7101 --data=/disks/1 --trackers=http://127.0.0.1:7001,http://127.0.0.1:7002
  OFFSHORE_ROLE=seeder OFFSHORE_ID=seeder-2 OFFSHORE_LISTEN=:7101 OFFSHORE_ADVERTISE=http://10.0.0.2:7101 \\
    OFFSHORE_TRACKERS=http://10.0.0.1:7001 OFFSHORE_DATA=/disks/2 OFFSHORE_ZONE=rack-2 offshore
${commonNotes}`;
    case 'gateway': return `offshore --role=gateway: the web console, WebDAV, and files by links

${describe({ ...gatewayTable, ...processTable })}

Examples:
  offshore --role=gateway --id=gateway-1 --listen=127.0.0.1:7201 --trackers=http://127.0.0.1:7001,http://127.0.0.1:7002
  offshore config set gateway https://files.example.org     where links lead, if a proxy with TLS stands before it
  offshore share /report.pdf --expires 2d
${commonNotes}`;
    case 's3': return `offshore --role=s3: the directories in /s3 as buckets, for programs that speak S3

${describe({ ...s3Table, ...processTable })}

Examples:
  offshore invite s3 s3-1     as root; then, with that string in OFFSHORE_INVITE:
  offshore --role=s3 --listen=127.0.0.1:7100 --data=/var/lib/offshore/s3-1
  offshore key add --s3       the key that a program signs with
${commonNotes}`;
    default: return unreachable(role);
  }
}

const commonNotes = `
Every option is also an environment variable (--log-level is
OFFSHORE_LOG_LEVEL); a flag wins. SIGTERM stops cleanly. Logs are JSON lines on
standard error.

One process may have several roles: --role=tracker,seeder. They share the
options. With --listen=10.0.0.1:7000 the tracker uses port 7000, the seeder 7001,
the gateway 7002 and S3 7003, of those that run here. Each has its own folder in
--data. Without --trackers they use the trackers in --peers. --tracker-NAME,
--seeder-NAME, --gateway-NAME and --s3-NAME give an option to one role:
--seeder-data=/disk.
`;

export const clusterHelp = `offshore cluster: run a cluster on this machine

Usage:
  offshore cluster up [--detach]       start all nodes, and wait until they are ready
  offshore cluster up --restore FILE   begin all trackers with a backup; seeders keep
                                       their data
  offshore cluster down                stop all nodes; their data stays
  offshore cluster status              show state, process and address of every node
  offshore cluster kill NODE…          end nodes as a crash would (SIGKILL)
  offshore cluster stop NODE…          stop nodes cleanly (SIGTERM), and wait
  offshore cluster start NODE…         start nodes again, with their data
  offshore cluster start NODE… --join  start new nodes, or old ones with an empty disk.
                                       A tracker then waits for "offshore tracker add"
                                       or "replace", a seeder that lost its disk for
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
    ...wrapWords(`        ${row.about}${noteOf(row)} [${envName(envPrefix + name)}]`, { width: 80, hanging: 8 }),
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

// What particular commands of the manual need beyond fixture.sh. A command that is not listed must simply exit 0.
// Scripts are bash, can call the functions of fixture.sh, and find the command's standard output in ~/output.

export interface Scenario {
  /** Why the command cannot run. */
  readonly skip?: string;
  /** The command is skipped if this program is missing. */
  readonly program?: string;
  readonly shell?: string;
  readonly before?: string;
  /** A value that differs in every cluster. It is replaced with `$VALUE`, which `before` sets. */
  readonly placeholder?: string;
  /** The command runs on a terminal, and this line is typed. */
  readonly typed?: string;
  /** For a command that keeps running: the condition on which it is stopped. */
  readonly until?: string;
  readonly exit?: number;
  /** Checks the effect, or cleans up. */
  readonly after?: string;
}

const contentId = { placeholder: '3fa9c', before: 'VALUE=$(offshore checksum --content-id /all.tar | cut -c 1-5)' };
const index = { placeholder: '4711', before: 'VALUE=$(offshore put --json x /new | field index)' };
const following = { until: 'test -s ~/output' };
const watching = { until: 'offshore touch /projects/new; grep -q /projects/new ~/output' };
const mounted = 'cmp -s a /mnt/cluster/a';
const unmounted = 'test ! -e /mnt/cluster/a';
const savedSecret = '(umask 077; offshore secret show > ~/secret); offshore secret check < ~/secret';
const aws = { program: 'aws', before: 'set -a; source s3-key; set +a' };

export const scenarios: Readonly<Record<string, Scenario>> = {
  // Files
  'mv /logs/old local:archive': { before: 'offshore cp /a /logs/old', after: 'cmp a archive' },
  'find /tmp -empty -type f -delete': { after: 'offshore test ! -e /tmp/empty' },
  "find /logs -name '*.old' -exec mv {} /attic \\;": { after: 'offshore test -f /attic/x.old' },
  'cat /1 /2 > offshore:/both': { after: 'offshore cat /both | cmp - <(cat a a)' },
  'tail -f /log': following,
  'pv 3fa9c': contentId,
  'get 3fa9c': contentId,
  'diff /etc/old.conf /etc/new.conf': { exit: 1, after: 'grep -q ^+timeout ~/output' },
  'watch -R /projects': watching,
  'watch -R --after 4711 /projects': { ...index, ...watching },
  'watch --count 1 /ready': { until: 'offshore touch /ready; grep -q /ready ~/output' },
  'mkdir -p /a/b/c': { before: 'offshore rm /a' },
  'cp -r /a /b': { before: "remote 'rm /a /b' 'put -r project /a'", after: 'offshore cmp local:a /b/a' },
  'rm -ri /old': { typed: 'y\ny\ny', after: 'offshore test ! -e /old' },
  'rm -rn /old/*': { before: 'reset_files', after: 'offshore test -e /old/a' },
  'ln -sf /releases/8 /current': { after: 'offshore stat -c %N /current | grep /releases/8' },
  'chown ann:staff /a': { after: 'test "$(offshore stat -c %U:%G /a)" = ann:staff' },

  // Mounts
  'mount --detach /mnt/cluster': { after: `${mounted}; offshore umount /mnt/cluster` },
  'mount -o ro,allow_other /mnt/cluster': { until: 'runuser -u ann -- test -r /mnt/cluster/a', after: unmounted },
  'mount -o cache-dir=/var/cache/sea /mnt/cluster': { until: mounted, after: 'test -d /var/cache/sea' },
  'umount /mnt/cluster': { before: 'offshore mount --detach /mnt/cluster', after: unmounted },
  'offshore mount --detach /mnt/cluster': { after: mounted },
  'offshore umount /mnt/cluster': { after: unmounted },

  // History
  'cat --at 4711 /a': index,
  undo: {
    before: 'offshore rm -rf /logs/2025',
    typed: 'y',
    after: 'offshore test -f /logs/2025/december.log',
  },
  'undo 4711 --yes': { ...index, after: 'offshore test ! -e /new' },
  'restore /a --at 2026-01-31T08:00': {
    before: 'new_cluster_at 2026-01-30; offshore put photo.jpg /a',
    after: 'offshore cmp local:a /a',
  },
  "restore /a /a.old --at '1 day ago'": {
    before: 'offshore put photo.jpg /a',
    after: 'offshore cmp local:a /a.old; offshore cmp local:photo.jpg /a; new_cluster',
  },
  'restore /d --at 4711 --dry-run': index,
  'trash restore /a': { before: 'offshore rm /a', after: 'offshore cmp local:a /a' },
  'ls --at before-cleanup /d': { after: 'offshore snapshot rm before-cleanup' },
  'snapshot diff before-cleanup /logs': { after: 'grep -qx -- "- /logs/2025/december.log" ~/output' },

  // Nodes
  'status --watch': following,
  'logs -f seeder-1': following,
  'events -f': following,
  'what-if --lose zone=rack-a': {
    before: 'offshore seeder label seeder-1 zone=rack-a --yes',
    after: 'new_cluster',
  },
  'tracker replace tracker-2': { before: 'cluster kill tracker-2; cluster start tracker-2 --join', typed: 'y' },
  'tracker remove tracker-4 --dry-run': {
    before: 'cluster start tracker-4 --join; offshore tracker add tracker-4 http://127.0.0.1:7004 --yes',
  },
  'tracker add tracker-4 http://10.0.0.4:7000': {
    // A local cluster refuses nodes with other addresses until it encrypts chunks.
    before: `new_cluster; offshore config set chunks tls; ip address add 10.0.0.4/32 dev lo
      offshore invite tracker tracker-4 | offshore service add --listen 10.0.0.4:7000
      until offshore node ls | grep tracker-4; do sleep 1; done`,
    typed: 'y',
    after: `offshore tracker transfer tracker-4 --yes; test "$(offshore status --json | field leader)" = tracker-4
      systemctl stop offshore-tracker-4; new_cluster`,
  },
  'seeder maintenance seeder-2 on': { after: 'offshore seeder maintenance seeder-2 off' },
  // The leader takes 5 s to notice that the old seeder has stopped.
  'seeder replace seeder-2': { before: 'cluster kill seeder-2; sleep 6; cluster start seeder-2 --join', typed: 'y' },
  'jobs wait 3': { placeholder: '3', before: 'offshore scrub start -d; VALUE=$(offshore jobs --json | field id)' },

  // Access
  'share --revoke 6c0e42a1b37d9f58': {
    placeholder: '6c0e42a1b37d9f58',
    before: 'VALUE=$(offshore share --list --json | field id)',
  },
  'share --revoke-all': { typed: 'y' },
  login: {
    before: 'invitation=$(offshore user add bob); export XDG_CONFIG_HOME=~/bob',
    typed: '$invitation',
    after: 'offshore whoami | grep bob',
  },
  'login --data /var/lib/offshore/tracker': {
    before: 'mkdir -p /var/lib/offshore; ln -sfn ~/disks/tracker-1 /var/lib/offshore/tracker',
  },
  'user remove alice --transfer-to bob': {
    before: 'offshore user add bob',
    typed: 'y',
    after: 'offshore ls /home/bob/alice',
  },
  'grant edit /home/anna/Photos family': { before: "remote 'user add ben -g family' 'mkdir -p /home/anna/Photos'" },
  'grant view /home/anna/Photos ben': { before: 'offshore mkdir -p /home/anna/Photos' },
  'grant ls /home/anna/Photos': { before: 'offshore mkdir -p /home/anna/Photos', after: 'offshore rm -r /home/anna' },
  // The previous example has added alice.
  'user add alice --uid 1001': { before: 'new_cluster' },
  'key ls --user alice': { before: 'offshore user ls | grep alice || offshore user add alice' },
  'node remove www': {
    before: `offshore invite gateway www > invitation
      run_until 'offshore join --listen 127.0.0.1:7300 < invitation' 'offshore node ls | grep www'`,
    typed: 'y',
  },
  's3 public media read': { before: 'offshore s3 add media' },
  'key add --access-key nextcloud --user alice < secret.txt': {
    before: 'offshore user ls | grep alice || offshore user add alice; echo a-secret-from-minio > secret.txt',
  },
  'unlock < /media/stick/offshore.secret': { before: 'offshore secret show > /media/stick/offshore.secret' },

  // Backups and moving in
  'backup add cloud https://s3.example.org/bucket/home': { skip: 'the proof backup uses real S3 servers' },
  'backup add usb /media/usb/offshore --overdue 14d': {
    shell: 'offshore shell',
    before: `${savedSecret}; mkdir -p /media/usb`,
    after: 'offshore backup now usb; offshore backup remove usb',
  },
  'offshore --backup /media/usb/offshore get -r /photos': {
    before: `${savedSecret}; export OFFSHORE_SECRET_FILE=~/secret; rm -r photos`,
    after: 'cmp photo.jpg photos/dog.jpg',
  },
  's3 import --versions https://minio.example.org/photos': { skip: 'the proof moving-in imports from MinIO' },
  'webhook add primary http://127.0.0.1:8080/events': { after: 'offshore webhook remove primary' },
  'offshore webhook add primary https://app.example.org/events --token': { typed: 'a-token' },
  'mc event add ALIAS/photos arn:minio:sqs::primary:webhook --event put,delete --suffix .jpg': {
    skip: 'the proof moving-in runs mc',
  },

  // The session
  'unalias l': { shell: 'offshore shell -c "alias l=ls"' },
  'sleep 2m': { until: 'sleep 3' },
  'cat /log | ! less': { program: 'less', after: 'cmp a ~/output' },
  'source <(offshore completion zsh)': {
    program: 'zsh',
    shell: 'zsh',
    before: "echo 'autoload compinit; compinit -u' > ~/.zshenv",
  },
  'offshore completion fish | source': { program: 'fish', shell: 'fish' },

  // The console, S3 and WebDAV
  'offshore console': { after: 'grep -q ^http://127.0.0.1:7200/ ~/output' },
  'offshore user add anna': { after: 'offshore test -d /home/anna' },
  'offshore key add backups --s3': { after: 'cp ~/output s3-key; cp -r photos ~/Pictures' },
  'aws --endpoint-url http://127.0.0.1:7100 s3 mb s3://photos': aws,
  'aws --endpoint-url http://127.0.0.1:7100 s3 sync ~/Pictures s3://photos': aws,
  'offshore ls /s3/photos': { program: 'aws', after: 'offshore cmp local:photo.jpg /s3/photos/dog.jpg' },
  'offshore invite s3 s3-2': { after: 'cp ~/output invitation' },
  'sudo offshore service add --certificate /etc/offshore/cert.pem --certificate-key /etc/offshore/key.pem': {
    program: 'openssl',
    before: `openssl req -x509 -newkey ed25519 -nodes -subj /CN=s3-2 -addext subjectAltName=IP:127.0.0.1 \
        -out cert.pem -keyout key.pem
      install -D -m 644 -t /etc/offshore cert.pem key.pem`,
    typed: '$(< invitation)',
    after: `until address=$(offshore node ls | grep -oP 's3-2.*//\\K\\S+'); do sleep 1; done
      curl -sS --retry 8 --retry-connrefused --cacert cert.pem "https://$address" | grep '<?xml'
      systemctl stop offshore-s3-2`,
  },
  'offshore key add finder --webdav --path /home/anna': { before: 'offshore mkdir -p /home/anna' },
  'curl -u NAME:PASSWORD -T notes.txt http://127.0.0.1:7200/dav/home/anna/': {
    program: 'curl',
    placeholder: 'NAME:PASSWORD',
    before: "VALUE=$(awk '/^(user|password)/ { print $NF }' ~/output | paste -sd :)",
    after: 'offshore cmp local:notes.txt /home/anna/notes.txt',
  },

  // The HTTP API and development
  'curl -s http://127.0.0.1:7001/v1/authority | jq -r .certificate > offshore-ca.pem': { program: 'jq' },
  'curl -fsS --cacert offshore-ca.pem --resolve offshore:7001:127.0.0.1 -H @offshore.header https://offshore:7001/metrics':
    {
      program: 'jq',
      after: 'grep -q offshore_ready ~/output; test "$(stat -c %a offshore.header)" = 600',
    },
  // The page gives this request for an open cluster. A closed one must refuse it.
  "curl -s 'http://127.0.0.1:7001/v1/list?path=/&limit=10'": {
    program: 'curl',
    before: `curl -s 'http://127.0.0.1:7001/v1/list?path=/' | grep '"error"'; offshore secure off --yes`,
    after: 'grep -q all.tar ~/output',
  },
  'npm run build': { skip: 'the proof runs the executable that is already built' },
  'dist/offshore cluster up --detach': { before: 'cluster down; rm -r ~/disks' },
};

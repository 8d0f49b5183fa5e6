// Every command of the shell, in the order that `help` shows them.

import { Encrypt, Unlock } from './commands/access/encrypt.ts';
import { GrantCommand } from './commands/access/grant.ts';
import { Domain } from './commands/access/domain.ts';
import { Webhook } from './commands/access/webhook.ts';
import { Backup } from './commands/backup/backup.ts';
import type { ShellCommandClass } from './framework/base-command.ts';
import { Config } from './commands/cluster/config.ts';
import { Doctor } from './commands/cluster/doctor.ts';
import { Explain } from './commands/cluster/explain.ts';
import { Fsck } from './commands/cluster/fsck.ts';
import { Gc } from './commands/cluster/gc.ts';
import { Jobs } from './commands/cluster/jobs.ts';
import { Locate } from './commands/cluster/locate.ts';
import { Events, Logs } from './commands/cluster/logs.ts';
import { Metrics } from './commands/cluster/metrics.ts';
import { Ping } from './commands/cluster/ping.ts';
import { Policy } from './commands/cluster/policy.ts';
import { Repair } from './commands/cluster/repair.ts';
import { Scrub } from './commands/cluster/scrub.ts';
import { Seeder } from './commands/cluster/seeder.ts';
import { Status } from './commands/cluster/status.ts';
import { Top } from './commands/cluster/top.ts';
import { Trace } from './commands/cluster/trace.ts';
import { Tracker } from './commands/cluster/tracker.ts';
import { Trash } from './commands/cluster/trash.ts';
import { Verify } from './commands/cluster/verify.ts';
import { WhatIf } from './commands/cluster/what-if.ts';
import { Cut } from './commands/filters/cut.ts';
import { Grep } from './commands/filters/grep.ts';
import { Sort } from './commands/filters/sort.ts';
import { Tee } from './commands/filters/tee.ts';
import { Uniq } from './commands/filters/uniq.ts';
import { Wc } from './commands/filters/wc.ts';
import { Cat } from './commands/files/cat.ts';
import { Checksum } from './commands/files/checksum.ts';
import { Chmod, Chown } from './commands/files/chmod.ts';
import { Cmp } from './commands/files/cmp.ts';
import { Cp } from './commands/files/cp.ts';
import { Df } from './commands/files/df.ts';
import { Diff } from './commands/files/diff.ts';
import { Du } from './commands/files/du.ts';
import { Find } from './commands/files/find.ts';
import { Head } from './commands/files/head.ts';
import { Ln } from './commands/files/ln.ts';
import { Ls } from './commands/files/ls.ts';
import { Mkdir } from './commands/files/mkdir.ts';
import { Mv } from './commands/files/mv.ts';
import { Preview } from './commands/files/preview.ts';
import { Quota } from './commands/files/quota.ts';
import { Rm } from './commands/files/rm.ts';
import { Rmdir } from './commands/files/rmdir.ts';
import { Stat } from './commands/files/stat.ts';
import { Tail } from './commands/files/tail.ts';
import { Touch } from './commands/files/touch.ts';
import { Tree } from './commands/files/tree.ts';
import { Truncate } from './commands/files/truncate.ts';
import { Watch } from './commands/files/watch.ts';
import { Xattr } from './commands/files/xattr.ts';
import { Log } from './commands/history/log.ts';
import { Restore } from './commands/history/restore.ts';
import { Retention } from './commands/history/retention.ts';
import { Snapshot } from './commands/history/snapshot.ts';
import { Undo } from './commands/history/undo.ts';
import { Versions } from './commands/history/versions.ts';
import { Completion } from './commands/session/completion.ts';
import { Cd, Lcd, Lpwd, Pwd } from './commands/session/directories.ts';
import { helpClass } from './commands/session/help.ts';
import { Lock } from './commands/session/lock.ts';
import { Lls } from './commands/session/lls.ts';
import { LocalShell } from './commands/session/local-shell.ts';
import { Test } from './commands/session/test.ts';
import { Alias, Env, History, SetCommand, Source, Unalias, Unset } from './commands/session/variables.ts';
import { Clear, Echo, Exit, False, Sleep, Time, True, Version } from './commands/session/words.ts';
import { Append } from './commands/transfer/append.ts';
import { Get } from './commands/transfer/get.ts';
import { Folder } from './commands/transfer/folder.ts';
import { Mount, Umount } from './commands/transfer/mount.ts';
import { Put } from './commands/transfer/put.ts';
import { ShareCommand } from './commands/transfer/share.ts';
import { Sync } from './commands/transfer/sync.ts';
import { Registry } from './framework/registry.ts';
import { Invite, Node } from './commands/access/invite.ts';
import { Key } from './commands/access/key.ts';
import { Login, Logout, Whoami } from './commands/access/login.ts';
import { Secret } from './commands/access/secret.ts';
import { Secure } from './commands/access/secure.ts';
import { User } from './commands/access/user.ts';
import { S3 } from './commands/access/s3.ts';
import { Console } from './commands/access/console.ts';
import { MachineCommand, ClockCommand } from './commands/cluster/machine.ts';

export function allCommands(): Registry {
  const classes: readonly ShellCommandClass[] = [
    Ls, Tree, Stat, Find, Du, Df, Quota, Cat, Head, Tail, Preview, Checksum, Diff, Cmp, Watch, Log, Versions, Retention, Grep, Wc, Sort, Uniq, Cut, Tee,
    Put, Get, Sync, Folder, Append, ShareCommand, Mount, Umount,
    Mkdir, Rmdir, Touch, Rm, Mv, Cp, Ln, Truncate, Chmod, Chown, Xattr, Undo, Restore,
    Status, Top, Repair, Fsck, Verify, Explain, WhatIf, Tracker, Seeder, Jobs, Scrub, Policy, Config, Gc, Trash, Snapshot, Backup, Locate, Doctor, Metrics, Logs, Events, Trace,
    Login, Logout, Whoami, User, GrantCommand, Key, Invite, Node, MachineCommand, ClockCommand, Secret, Secure, Encrypt, Unlock, S3, Webhook, Domain, Console,
    helpClass(() => classes), Exit, Ping, Pwd, Cd, Lpwd, Lcd, Lls, History, SetCommand, Unset, Env, Alias, Unalias, Echo, Time, Lock, Sleep, Test, True, False, Source, LocalShell, Completion, Clear, Version,
  ];
  return new Registry(classes);
}

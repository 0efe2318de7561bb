import type { BackupContents } from '#contract/backups/backups.ts';
import { commandFor, isWindowsShell } from '#contract/shell/command.ts';
import { inShell, type ShellText } from '#lib/code/command.ts';

/** The limit of schtasks for the command of a task. */
const MAX_TASK_CHARS = 261;
/** Debian's cron rejects a longer command. */
const MAX_CRON_BYTES = 998;
/** Far more revisions than a cluster writes between two backups. */
const REVISION_BUMP = 1_000_000_000;

export interface BackupPlan {
  program: readonly string[];
  clusterId: string;
  /** Always passed, because a scheduler lacks the variables that select the default. */
  dataDir: string;
  folder: string;
  keep: number;
}

export function backupWords({ program, clusterId, dataDir, folder, keep }: BackupPlan): string[] {
  const target = ['--cluster', clusterId, '--to', folder, '--keep', `${keep}`];
  return [...program, 'backup', ...target, '--data-dir', dataDir];
}

/**
 * Returns a crontab line, or a Task Scheduler command for the Windows shells. Both check every hour whether the daily
 * backup is due, because neither repeats a run that it missed while the computer slept.
 */
export function scheduleCommand(plan: BackupPlan): ShellText {
  const words = [...backupWords(plan), '--every', '24'];
  return (shell) => {
    if (!isWindowsShell(shell)) return cronLine(words);
    // schtasks turns single quotes into double quotes, and has no escape for either.
    const task = words.map((word) => (/^[\w:\\./-]+$/.test(word) ? word : `'${word}'`)).join(' ');
    if (words.some((word) => /['"%]|\\$/.test(word)) || task.length > MAX_TASK_CHARS) return null;
    const when = ['/SC', 'HOURLY', '/TN', `Raftdeck backup ${plan.clusterId}`];
    return commandFor(shell, { words: ['schtasks', '/Create', ...when, '/TR', task] });
  };
}

/** Returns the command for the scheduler of the app's system, which the user's choice of shell does not change. */
export function scheduleOn(platform: string, plan: BackupPlan): ShellText {
  const command = scheduleCommand(plan);
  if (platform !== 'win32') return () => command('bash');
  // Git Bash would rewrite the flags of schtasks as paths.
  return (shell) => (isWindowsShell(shell) ? command(shell) : null);
}

/** A scheduler has its own working folder and, on Windows, its own current drive. */
export function isAbsoluteOn(platform: string, folder: string): boolean {
  return platform === 'win32' ? /^([A-Za-z]:[/\\]|[/\\]{2})/.test(folder) : folder.startsWith('/');
}

/**
 * cron runs /bin/sh, which may lack $'…', and takes an unescaped % as the end of the command. Some versions also turn
 * two backslashes into one.
 */
function cronLine(words: readonly string[]): string | null {
  const isPortable = (word: string) =>
    !commandFor('bash', { words: [word] })?.startsWith("$'") && !/\\[%\\]/.test(word);
  const line = commandFor('bash', { words });
  if (line === null || !words.every(isPortable)) return null;
  const escaped = line.replaceAll('%', '\\%');
  return new TextEncoder().encode(escaped).length > MAX_CRON_BYTES ? null : `0 * * * * ${escaped}`;
}

type Source = Pick<BackupContents, 'members' | 'etcdVersion' | 'hasChecksum'>;

/** etcd 3.4 has no etcdutl, and cannot bump the revision in most releases. */
export function needsEtcdctl({ etcdVersion }: Source): boolean {
  return /^3\.[0-4]$/.test(etcdVersion ?? '');
}

/** Returns the command to run on each voting member's host. Learners must be added again afterwards. */
export function restoreCommands(
  backup: Source,
  file: string,
  { token, bumpsRevision }: { token: string; bumpsRevision: boolean },
): { name: string; command: ShellText }[] {
  const started = backup.members.filter(({ name, isLearner }) => name !== '' && !isLearner);
  // A cluster that etcd 3.4 restored also stores its former members, often with the same names and URLs.
  const voters = [...new Map(started.map((one) => [`${one.name} ${one.peerUrls}`, one])).values()];
  voters.sort((a, b) => a.name.localeCompare(b.name));
  const peers = voters.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`));
  const isOld = needsEtcdctl(backup);
  const bump =
    bumpsRevision && !isOld ? [`--bump-revision=${REVISION_BUMP}`, '--mark-compacted'] : [];
  return voters.map(({ name, peerUrls }) => ({
    name,
    command: inShell({
      words: [
        ...[isOld ? 'etcdctl' : 'etcdutl', 'snapshot', 'restore', file],
        `--name=${name}`,
        `--data-dir=${name}.restored`,
        `--initial-cluster=${peers.join(',')}`,
        `--initial-cluster-token=${token}`,
        `--initial-advertise-peer-urls=${peerUrls.join(',')}`,
        ...bump,
        ...(backup.hasChecksum ? [] : ['--skip-hash-check']),
      ],
    }),
  }));
}

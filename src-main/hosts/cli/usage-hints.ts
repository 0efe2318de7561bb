/** Turns Commander's errors into our error line and hint, and names the equivalents of etcdctl's commands and flags. */

const KEYS_COMMANDS = ['get', 'put', 'del', 'watch'];
const THROUGH_EXEC = ['auth', 'check', 'elect', 'lock', 'make-mirror', 'role', 'txn', 'user'];
const LEASE_COMMANDS = ['grant', 'keep-alive', 'revoke', 'timetolive'];
const CHECK_SNAPSHOT =
  'to check a snapshot, use raftdeck keys usage --snapshot FILE, which exits with 3 if it is damaged';
/** What users type after `backup` or `snapshot` to check a file. */
const CHECKS = ['check', 'status', 'verify'];
const COMMAND_HINTS: Readonly<Record<string, string>> = {
  alarm: 'use raftdeck status to see the alarms, and raftdeck storage disarm to clear one',
  compaction: 'use raftdeck storage reclaim, which compacts, defragments and disarms',
  defrag: 'use raftdeck storage defragment',
  endpoint: 'use raftdeck status',
  health: 'use raftdeck status',
  lease: `use raftdeck leases to list them, or: ${throughExec('lease')}`,
  member: `use raftdeck members list, add, promote, update or remove, or: ${throughExec('member')}`,
  'move-leader': 'use raftdeck members move-leader',
  snapshot: 'use raftdeck backup --to DIR, or raftdeck clusters restore FILE NAME',
  version: 'use raftdeck --version',
};
const OPTION_HINTS: Readonly<Record<string, string>> = {
  '--count-only': 'count the lines of raftdeck keys list PREFIX',
  '--discovery-srv': 'set ETCDCTL_DISCOVERY_SRV',
  '--from-key': 'use --start KEY with keys list, export, delete or watch',
  '--hex': 'use --escapes, which prints other bytes as \\xNN',
  '--ignore-lease': 'omit it: keys put keeps the lease unless you add --lease',
  '--ignore-value': 'to change only the lease, use raftdeck keys lease ID KEY',
  '--insecure-transport': 'use an https:// address for TLS, and an http:// address without it',
  '--keepalive-time': 'omit it, or save it: raftdeck connections edit NAME --keepalive SECONDS',
  '--keys-only': 'use raftdeck keys list PREFIX',
  '--limit': 'use raftdeck keys list PREFIX --limit N',
  '--prev-kv': 'use raftdeck keys history KEY, or keys watch --diff',
  '--print-value-only': 'keys get KEY prints only the value; omit it',
};
const ETCDCTL_ONLY =
  /^(-i|--(consistency|order|sort-by|(min|max)-(mod|create)-rev|interactive|progress-notify))$/;

function throughExec(command: string): string {
  return `raftdeck exec --cluster NAME -- etcdctl ${command} …`;
}

/** `args` start with the names of the command. */
export function usageError(text: string, args: readonly string[], help: string): string {
  const [group = '', name = ''] = args;
  if (['backup', 'snapshot'].includes(group) && CHECKS.includes(name)) {
    return `raftdeck: unknown command '${group} ${name}'\nhint: ${CHECK_SNAPSHOT}\n`;
  }
  if (group === 'leases' && /argument 'list'|too many arguments/.test(text)) {
    return `raftdeck: leases only lists all leases\nhint: ${leaseHint(text, args)}\n`;
  }
  const [message = '', ...rest] = text
    .trim()
    .replace(/^error: /, '')
    .split('\n');
  const suggestion = /^\(Did you mean (.+)\?\)$/.exec(rest.join(' '))?.[1];
  const fallback = suggestion === undefined ? `see ${help}` : `did you mean ${suggestion}?`;
  return `raftdeck: ${message}\nhint: ${etcdctlHint(message, args) ?? fallback}\n`;
}

function leaseHint(text: string, args: readonly string[]): string {
  const command = args.find((arg) => LEASE_COMMANDS.includes(arg));
  if (command !== undefined) return `use ${throughExec(`lease ${command}`)}`;
  const id = /value '([0-9a-f]{1,16})'/i.exec(text)?.[1] ?? 'ID';
  return `for one lease, use: raftdeck exec --cluster NAME -- etcdctl lease timetolive ${id} --keys`;
}

function etcdctlHint(message: string, [group, name = '']: readonly string[]): string | undefined {
  const command = /^unknown command '([^']+)'/.exec(message)?.[1];
  if (command !== undefined) {
    if (KEYS_COMMANDS.includes(command)) return `use raftdeck keys ${command}`;
    if (THROUGH_EXEC.includes(command)) return `use ${throughExec(command)}`;
    return Object.hasOwn(COMMAND_HINTS, command) ? COMMAND_HINTS[command] : undefined;
  }
  if (group !== 'keys') return undefined;
  if (name === 'lease' && /value '(grant|revoke|list|timetolive|keep-alive)'/.test(message)) {
    return COMMAND_HINTS.lease;
  }
  if (name === 'get' && message.startsWith('too many arguments')) {
    return 'for a range, use raftdeck keys export --start KEY --end KEY';
  }
  const option = /^unknown option '(-[\w-]+)/.exec(message)?.[1] ?? '';
  if (/--write-out.* '(fields|protobuf)'/.test(message)) return `use ${throughExec(name)}`;
  return ETCDCTL_ONLY.test(option) ? `use ${throughExec(name)}` : OPTION_HINTS[option];
}

/** The commands that scan a store, and the etcdctl commands that read the same data. */
import { programPath } from '../../support/programs/find.mjs';
import { RAFTDECK, removeDir, tempDir } from '../../support/tools.ts';
import { runCommand } from '../command.ts';
import { keyOf, LAST_VALUE, PREFIX } from './store.ts';

export const BASELINES = {
  names: `get ${PREFIX} --prefix --keys-only -w protobuf`,
  values: `get ${PREFIX} --prefix -w protobuf`,
  history: `watch ${PREFIX} --prefix --rev 2`,
  snapshot: 'snapshot save out.db',
};

export type Baseline = keyof typeof BASELINES;

/** Each scan has its arguments and the data that it must read. */
export const SCANS: Record<string, [args: string, ...data: Baseline[]]> = {
  'keys list': [`keys list ${PREFIX}`, 'names'],
  'keys list --one-level': [`keys list ${PREFIX}widgets/ --one-level`, 'names'],
  'keys search': ['keys search b5-4711', 'names'],
  'keys search --values': [`keys search ${LAST_VALUE} ${PREFIX}widgets/ --values`, 'values'],
  'keys export': [`keys export --prefix ${PREFIX} -o out.jsonl`, 'values'],
  'keys diff': [`keys diff ${PREFIX}widgets/ --to-rev REVISION`, 'values', 'values'],
  'keys copy --dry-run': [`keys copy --prefix ${PREFIX} --to /copy/ --dry-run`, 'values'],
  // The preview reports leases, which etcd 3.7 returns only with the values.
  'keys delete --dry-run': [`keys delete --prefix ${PREFIX} --dry-run`, 'values'],
  'keys manifests': ['keys manifests --namespace shop --no-secrets', 'history'],
  'keys usage': [`keys usage ${PREFIX}`, 'history'],
  'keys list --deleted': [`keys list ${PREFIX} --deleted`, 'history'],
  'keys history': [`keys history ${keyOf(0)}`, 'history'],
  backup: ['backup --to out', 'snapshot'],
};

export function runBaseline(name: Baseline, url: string): Promise<void> {
  const args = [...BASELINES[name].split(' '), '--endpoints', url, '--command-timeout=10m'];
  return run([programPath('etcdctl')], args, name === 'history' ? LAST_VALUE : undefined);
}

export function runScan(args: string, url: string, revision: number): Promise<void> {
  const own = args.replace('REVISION', String(revision)).split(' ');
  return run([process.execPath, RAFTDECK], [...own, '--endpoints', url]);
}

/** Runs a command in an empty folder until it succeeds or prints `lastText`. Throws if it fails. */
async function run(program: string[], args: string[], lastText?: string): Promise<void> {
  const dir = tempDir();
  await runCommand(program, { args, lastText }, dir).finally(() => removeDir(dir));
}

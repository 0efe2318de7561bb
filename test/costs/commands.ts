/** The commands that read a cluster, with their costs. */
import type { Cost } from '#contract/define.ts';
import type { Store } from './store.ts';

export interface ReadingCommand {
  /** A word that starts with $ names a revision of the store, or is $items. */
  line: string;
  cost: Cost;
  exitCode?: number;
  /** For a watch: the number of lines after which it is interrupted. */
  lines?: (store: Store) => number;
}

export const READING_COMMANDS: ReadingCommand[] = [
  { line: 'backup --to backups', cost: 'store' },
  { line: 'clusters status', cost: 'store' },
  { line: 'members list', cost: 'store' },
  { line: 'status', cost: 'store' },
  { line: 'doctor --no-hash', cost: 'store' },
  { line: 'keys changes --deleted', cost: 'store' },
  { line: 'keys changes /app/ --rev $edit..', cost: 'store' },
  { line: 'keys copy --prefix /app/ --to /large/ --dry-run', cost: 'result' },
  { line: 'keys delete --prefix /app/ --dry-run', cost: 'result' },
  { line: 'keys diff /app/ --to-rev $edit', cost: 'result', exitCode: 1 },
  { line: 'keys export --prefix /app/', cost: 'result' },
  { line: 'keys get /app/old', cost: 'constant' },
  { line: 'keys history /app/config', cost: 'store' },
  { line: 'keys history /app/config --limit 2', cost: 'result' },
  { line: 'keys list --limit $items --json', cost: 'result' },
  { line: 'keys list / --one-level --no-counts', cost: 'result' },
  { line: 'keys list /app/items/ --one-level --no-counts', cost: 'result' },
  { line: 'keys list /app/ --deleted', cost: 'store' },
  { line: 'keys manifests --namespace shop', cost: 'store' },
  { line: 'keys move --prefix /app/ --to /large/ --dry-run', cost: 'result' },
  { line: 'keys restore /app/gone --dry-run', cost: 'store' },
  { line: 'keys revert $deletion --prefix /app/ --include-leased --dry-run', cost: 'store' },
  { line: 'keys search --values limit', cost: 'store' },
  { line: 'keys usage', cost: 'store' },
  {
    line: 'keys watch --prefix /app/ --rev $edit --json',
    cost: 'result',
    lines: ({ items }) => items + 2,
  },
  {
    line: 'keys watch --prefix /expired/ --rev $massDeletion --json',
    cost: 'store',
    lines: ({ deletedLeases }) => deletedLeases,
  },
  { line: 'leases', cost: 'store' },
  { line: 'leases --prefix /app/', cost: 'result' },
  { line: 'storage defragment --dry-run', cost: 'store' },
  { line: 'storage growth', cost: 'store' },
  { line: 'storage reclaim --dry-run', cost: 'store' },
];

/** The other commands that take --endpoints. They write, read the data folder, or need Raftdeck's own nodes. */
export const OTHER_COMMANDS =
  /^(options|connections |members |exec|fault|requests|storage disarm|keys (put|lease|import|undo|resume|cancel|forget|operations))/;

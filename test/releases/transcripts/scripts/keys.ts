/** The commands that read and change keys. */
import { each, type Script } from '../script.ts';
import { DEV, post } from './common.ts';

const FILL = `
  ${post('lease/grant', { ID: 90, TTL: 9_000 })}
  raftdeck keys put /app/a one --json --cluster dev
  raftdeck keys put /app/a Two --if-rev 2 --json
  raftdeck keys put /app/b leased --lease 5a
  raftdeck keys put /app/menü/茶 'green tea'`;

const ARCHIVE = `
import { execFileSync } from 'node:child_process';

execFileSync('tar', ['-czf', '.both.tar.gz', 'old.db', 'new.db']);
`;

const REMOVE_BACKUPS = `
import { rmSync } from 'node:fs';

rmSync('.backups', { recursive: true });
`;

export const KEYS: Record<string, Script> = {
  keys: {
    isInGate: true,
    files: { value: 'two\nlines\n' },
    steps: `${DEV}${FILL}
      raftdeck keys put /app/a late --if-rev 0
      raftdeck keys put /bin/\\xff \\x00\\xfe --escapes
      raftdeck keys put /piped < value
      raftdeck keys get /app/a --cluster dev
      raftdeck keys get /app/a --rev 2 --raw
      raftdeck keys get /app/a --rev 999
      raftdeck keys get /app/b --json
      raftdeck keys get /bin/\\xff --escapes
      raftdeck keys get /missing
      raftdeck keys get
      raftdeck keys list --cluster dev
      raftdeck keys list --cluster missing
      raftdeck keys list /app/ --limit 2 --rev 5 --json
      raftdeck keys list --start /app/b --end /c --json
      raftdeck keys search ^tw /app/ --values --regex --ignore-case --json --cluster dev
      raftdeck keys search one --values --start /a --end /b --rev 2 --json
      raftdeck keys search absent
      raftdeck keys history /app/a --limit 5 --json --cluster dev
      raftdeck keys copy --prefix /app/ --to /copy/ --include-ephemeral --json --cluster dev
      raftdeck keys copy /piped --to /copy/a --json
      raftdeck keys copy --start /app/a --end /app/b --from /app/a --to /copy/b --overwrite --json
      raftdeck keys copy --all --to /all --dry-run --json
      raftdeck keys move --prefix /copy/ --to /moved/ --json --cluster dev
      raftdeck keys move --start /moved/a --end /moved/b --from /moved/a --to /piped --overwrite --json
      raftdeck keys move --all --to /all --dry-run --json
      raftdeck keys lease 5a --prefix /moved/ --json --cluster dev
      raftdeck keys lease none --start /moved/b --end /moved/c --json
      raftdeck keys lease none --all --dry-run --json
      raftdeck keys delete --all --dry-run --json
      raftdeck keys delete --prefix /moved/ < value
      raftdeck keys delete --prefix /moved/ --yes --json --cluster dev
      let ID 0.id
      raftdeck keys undo $ID --json --cluster dev
      raftdeck keys delete --start /app/a --end /app/b --yes --json
      raftdeck keys delete /missing --json
      raftdeck keys list /app/ --deleted --json
      raftdeck keys restore /app/a --dry-run --json
      raftdeck keys restore /app/a --json --cluster dev
      raftdeck keys restore /app/a --rev 2 --json
      raftdeck keys resume b1 --cluster dev
      raftdeck keys cancel --json --cluster dev
      raftdeck keys forget b1 --json --cluster dev
      raftdeck keys operations --json --cluster dev
      raftdeck keys copy --from '' --to /x`,
  },
  'folders-and-copies': {
    files: {
      'leased.jsonl': '{"key":"/l","value":"1","lease":"7"}\nbroken\n{"key":"/m","value":"ä"}\n',
    },
    steps: `${DEV}${FILL}
      raftdeck keys list /app/ --one-level --json
      raftdeck keys list --separator p
      raftdeck keys usage /app/ --sort writes --limit 2 --json --cluster dev
      raftdeck keys usage --dry-run --json
      raftdeck clusters snapshot dev dev.db
      raftdeck keys put /app/ttl soon --ttl 9000 --json
      raftdeck keys copy --prefix /app/ --to /old/ --rev 4 --skip-leased --to-cluster dev --json
      raftdeck keys copy --prefix /app/ --to /saved/ --snapshot dev.db --to-cluster dev --json
      raftdeck keys copy /app/a --to /ephemeral --include-ephemeral --json
      raftdeck keys diff /app/ --to /old/ --cluster dev
      raftdeck keys diff /app/ --rev 2 --to-rev 5 --skip-leased --json
      raftdeck keys diff /app/a --snapshot dev.db --to-cluster dev
      raftdeck keys import leased.jsonl --skip-leased --skip-errors --encoding windows-1252 --json
      raftdeck keys export /app/a --format json
      raftdeck keys resume b1 --cluster dev
      raftdeck keys forget b1 --json --cluster dev
      raftdeck keys operations --edits --json
      raftdeck backup --cluster dev --to backups --json
      raftdeck backup --cluster dev --to backups --keep 1 --timeout 600 --json`,
  },
  'watches-and-backups': {
    steps: `${DEV}${FILL}
      raftdeck keys get /app/ --prefix --json
      ${each(['list /app/', 'usage /app/', 'search tea /app/ --values --summary', 'diff /app/ --to /none/'], (command) => `raftdeck keys ${command} --prefix --json`)}
      raftdeck keys list /app/ --one-level --no-counts --json
      raftdeck keys copy /app/a --to /kept --keep-leases --json
      let ID 0.id
      raftdeck keys undo $ID --dry-run --json
      raftdeck leases --prefix /app/ --escapes --json --cluster dev
      raftdeck requests --prefix /none/ --method txn --own --messages --cluster dev &
      stop
      ${each(
        ['--start /app/b --end /app/c --rev 1 --prev-kv', '--all --rev 6 --diff --cluster dev'],
        (flags) => `raftdeck keys watch ${flags} --json &\nstop`,
      )}
      raftdeck keys watch --prefix /app/menü/ --rev 1 --resume .position --json -- true &
      stop
      observe $URL0
      put /app/menü/new 1
      raftdeck keys watch --prefix /app/menü/ --resume .position --json -- true &
      stop
      raftdeck backup --cluster dev --to backups --every 24 --check-history --json
      raftdeck backup --cluster dev --to backups --every 24 --json
      raftdeck backup --cluster dev --to backups --keep 1 --accept-new-history --json
      raftdeck keys watch --prefix /app/menü/ --resume .position --json
      raftdeck storage reclaim --keep-revisions 1 --force --cluster dev
      raftdeck storage reclaim --keep-revisions 1 --yes --force --json --cluster dev
      raftdeck keys get /app/a --rev 2`,
  },
  archives: {
    needs: 'headless',
    files: { 'archive.mjs': ARCHIVE },
    steps: `${DEV}${FILL}
      raftdeck clusters snapshot dev old.db
      put /app/a three
      raftdeck clusters snapshot dev new.db
      node archive.mjs
      ${each(
        [
          'list',
          'get /app/a',
          'search Two --values',
          'history /app/a',
          'export',
          'usage',
          'manifests --namespace shop -o shop.yaml',
          'diff /app/a --to-cluster dev',
          'copy /app/a --to /old --to-cluster dev --allow-damaged',
        ],
        (command) => `raftdeck keys ${command} --snapshot .both.tar.gz --entry old.db --json`,
      )}
      raftdeck keys list --snapshot .both.tar.gz
      raftdeck clusters restore .both.tar.gz copy --entry old.db --nodes 1 --base-port $PORT2 --write-out json
      observe $URL2
      raftdeck serve --port $PORT4 --no-open --data-dir .other &
      raftdeck open .both.tar.gz --entry old.db --data-dir .other`,
  },
  snapshots: {
    steps: `${DEV}${FILL}
      raftdeck clusters snapshot dev dev.db
      ${each(
        ['list', 'get /app/a', 'search tea --values', 'history /app/a', 'export', 'usage'],
        (command) => `raftdeck keys ${command} --snapshot dev.db --json`,
      )}
      raftdeck keys list --snapshot ca.pem
      put /app/a three
      raftdeck clusters snapshot dev new.db
      raftdeck keys diff /app/ --snapshot dev.db --to-snapshot new.db --json
      raftdeck keys diff --snapshot new.db --to-snapshot new.db`,
  },
  'leased-keys': {
    files: {
      'locks.jsonl':
        '{"key":"/live","value":"1","lease":"5a"}\n{"key":"/dead","value":"2","lease":"7"}\n',
    },
    steps: `${DEV}${FILL}
      raftdeck keys copy /app/b --to /lock --json
      raftdeck keys copy /app/b --to /lock --include-leased --json
      raftdeck keys copy /app/a --to /app/b --overwrite --json
      raftdeck keys import locks.jsonl --json
      raftdeck keys import locks.jsonl --include-leased --json
      ${each(['yaml', 'csv'], (format) => `raftdeck keys export /app/b --format ${format}`)}
      raftdeck keys delete --prefix /live --yes --json
      let ID 0.id
      ${post('lease/revoke', { ID: 90 })}
      raftdeck keys undo $ID --include-leased --json
      raftdeck keys restore /app/b
      raftdeck keys restore /app/b --include-leased --json`,
  },
  'backups-after-a-loss': {
    files: { 'remove.mjs': REMOVE_BACKUPS },
    steps: `${DEV}${FILL}
      raftdeck backup --cluster dev --to .backups --keep 1 --json
      raftdeck keys delete --prefix /app/ --yes
      raftdeck backup --cluster dev --to .backups --keep 1 --json
      raftdeck backup --cluster dev --to .backups --keep 1 --accept-new-history --json
      node remove.mjs
      raftdeck backup --cluster dev --to .backups --keep 1 --json`,
  },
};

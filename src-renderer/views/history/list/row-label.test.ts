import { expect, it } from 'vitest';
import { sharedFolder, sharedPrefix } from '#common/keys/folders.ts';
import { bytesOf } from '../folders.ts';
import { labelOf } from './row-label.ts';
import { eventRow } from './rows.ts';

it.each([
  ['/app/dns/a', '/app/dns/b', '/app/dns/'],
  ['app:dns:host1', 'app:dns:host2', 'app:dns:'],
  ['/agents/node-0/status', '/config/level', '/agents/node-0/status'],
  ['apple', 'pear', 'apple'],
])(
  'names the deletion of %s and %s "%s", after their folder if they share one',
  (first, second, expected) => {
    const keys = [bytesOf(first), bytesOf(second)] as const;
    const row = eventRow({
      revision: 2,
      counts: { created: 0, changed: 0, deleted: 2 },
      changes: keys.map((key) => ({ key, kind: 'deleted', revision: 2 })),
      folder: sharedFolder(...keys),
      prefix: sharedPrefix(...keys),
      summary: null,
      atMs: null,
    });
    expect(labelOf(() => '', row, []).key).toBe(expected);
  },
);

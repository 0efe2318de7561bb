/** `keys changes` and `keys revert`. */
import type { Script } from '../script.ts';
import { DEV, post } from './common.ts';

const deleteRange = (key: string, end: string) =>
  post('kv/deleterange', { key: btoa(key), range_end: btoa(end) });

/** Revisions 2 to 4 create three keys, 5 changes one, 6 deletes all of them, and 7 creates one again. */
const ACCIDENT = `
  put /app/a one
  put /app/b tea
  put /app/c three
  put /app/a two
  ${deleteRange('/app/', '/app0')}
  put /app/c later`;

export const CHANGES: Record<string, Script> = {
  changes: {
    files: { revisions: '8\n' },
    steps: `${DEV}${ACCIDENT}
      raftdeck keys changes /app/ --cluster dev --json
      raftdeck keys changes --rev 2..5 --rev 7 --limit 3 --replay --skip-forbidden --json
      raftdeck keys changes --prefix /app/ --deleted --search tea --escapes --write-out json
      raftdeck keys changes --since 10m --json
      raftdeck keys changes --rev 6 --per-key
      raftdeck keys revert 6 --prefix /app/ --dry-run --json
      raftdeck keys revert 6 --prefix /app/
      raftdeck keys revert 2.. --since 10m --yes
      raftdeck keys revert 5..6 --deleted --search tea --replay --include-leased --skip-forbidden --yes --cluster dev --json
      raftdeck keys revert - --yes --write-out json < revisions
      changed in code stdout keys: a piped line must name one key, so a bare revision is refused
      raftdeck keys revert 6 --overwrite /app/c --prefix /app/c --escapes --yes --confirm dev --json
      changed in stdout.0.id stdout.0.revision: the previous step no longer writes`,
  },
};

/** Writes and reads the data that the sixth release added: journals with lost and oversized writes. */
import { once } from 'node:events';
import { join } from 'node:path';
import type { Request } from '../robustness/interruptions/network/relay.ts';
import {
  deleteLossyKeys,
  type Fault,
  LOSSY_NAME,
  post,
  putLossyKeys,
  throughRelay,
} from './lossy-cluster.ts';
import { numberedKeys } from './secured.ts';

/** The number of keys in each operation: enough for three transactions. */
export const LOSSY_KEYS = 300;

const PREFIXES = ['/unverified/', '/source/', '/skipped/', '/held/', '/half/', '/reverted/'];

export function lossyFlags(home: string): string[] {
  return ['--cluster', LOSSY_NAME, '--data-dir', join(home, 'lossy')];
}

export async function writeLossyJournals(checkout: string, home: string): Promise<void> {
  for (const prefix of PREFIXES) await putLossyKeys(numberedKeys(prefix, LOSSY_KEYS));
  await throughRelay(checkout, join(home, 'lossy'), async (run) => {
    for (const [line, expected, fault] of STEPS) {
      const output = await run(line, fault);
      if (!expected.test(output)) throw new Error(`keys ${line} printed: ${output}`);
    }
  });
}

/** Loses the first response, while another client deletes a prefix and compacts the history. */
function loseHistory(prefix: string): Fault {
  const lose = async (request: Request): Promise<void> => {
    await deleteLossyKeys(prefix);
    const { header } = await post('kv/put', { key: btoa('/other') });
    await post('kv/compaction', { revision: header.revision, physical: true });
    request.reset();
  };
  return (request, index) => (index === 0 ? { after: () => lose(request) } : undefined);
}

const rejectOneKey: Fault = (request) =>
  request.body.includes('/0007') ? { before: async () => request.reject(413) } : undefined;

const rejectAfterFirst: Fault = (request, index) =>
  index > 0 ? { before: async () => request.reject(403) } : undefined;

/** Kills the command before its first response, and deletes the new keys, as the worker of a queue does. */
const killAndConsume: Fault = (_request, _index, child) => ({
  after: async () => {
    await deleteLossyKeys('/consumed/');
    child.kill('SIGKILL');
    await once(child, 'exit');
  },
});

/** The operations b1 to b11, each with the output which shows that its fault has struck. */
const STEPS: [line: string, expected: RegExp, fault?: Fault][] = [
  ['delete --yes --prefix /unverified/', /"unverified":128/, loseHistory('/nothing/')],
  ['copy --prefix /source/ --to /undecided/', /cannot tell whether/, loseHistory('/undecided/')],
  ['delete --yes --prefix /skipped/', /"tooLarge":1/, rejectOneKey],
  ['delete --yes --prefix /held/', /"changed":300/],
  ['undo b4', /"changed":299/, rejectOneKey],
  ['delete --yes --prefix /half/', /"changed":300/],
  ['undo b6', /"changed":128/, rejectAfterFirst],
  ['delete --yes --prefix /reverted/', /"changed":300/],
  ['undo b8', /"changed":128/, rejectAfterFirst],
  ['undo b9', /"changed":128/],
  ['copy --prefix /source/ --to /consumed/', /^[^{]*$/, killAndConsume],
];

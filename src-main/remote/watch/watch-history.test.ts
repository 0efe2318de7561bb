import { expect, it } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import { RangeRequest } from '#proto/etcd/rpc.ts';
import { RemoteError } from '../errors.ts';
import type { CallOptions } from '../fail-over.ts';
import { MAX_SORTED_KEYS, readState, valueHash } from './watch-evidence.ts';
import { compareHistory, WatchHistory, witnessOf } from './watch-history.ts';

const MIB = 1024 * 1024;
const KEYS = { key: Buffer.from('a'), rangeEnd: Buffer.from('b') };
const ROW = { key: KEYS.key, value: Buffer.from('v'), modRevision: 5 };
const OLD_ETCD = {
  count: 900,
  databaseMib: 450,
  keysOnlyLoadsValues: true,
  revision: 100,
  raftIndex: 120,
  raftTerm: 2,
  /** Member 1 serves the ranges. */
  statusMemberId: 1n,
  statusError: null as 'PermissionDenied' | 'Unavailable' | null,
};
type Server = Partial<typeof OLD_ETCD>;

async function read(changes: Server) {
  const { count, revision, raftIndex, raftTerm, statusError, ...server } = {
    ...OLD_ETCD,
    ...changes,
  };
  let sorted = 'nothing';
  const preferred = new Set<string | undefined>();
  const range = async (request: Partial<RangeRequest>, options: CallOptions) => {
    preferred.add(options.preferred);
    const { sortTarget, keysOnly } = RangeRequest.create(request);
    if (sortTarget) sorted = keysOnly ? 'keys' : 'values';
    return { count, kvs: [ROW], header: { revision, memberId: 1n } };
  };
  const readStatus = async (_method: unknown, _request: unknown, options: CallOptions) => {
    preferred.add(options.preferred);
    if (statusError !== null) {
      const rule = {
        code: statusError,
        outcome: 'refused',
        elsewhere: false,
        endpoint: '',
      } as const;
      throw new RemoteError(rule, statusError);
    }
    const header = { revision, memberId: server.statusMemberId };
    const dbSizeInUse = server.databaseMib * MIB;
    return { header, dbSizeInUse, raftIndex, raftAppliedIndex: raftIndex, raftTerm };
  };
  let turn = 0;
  const candidates = () => [{ endpoint: { url: `http://m${turn++}` } }];
  const mayBe = async () => server.keysOnlyLoadsValues;
  const etcd = { range, read: readStatus, mayBe, candidates };
  const { state } = await readState(etcd as never, KEYS, { revision: 5 });
  return { state, sorted, preferred: [...preferred], etcd };
}

it.each<[string, string, Server]>([
  ['values', 'a few keys', { count: 21 }],
  ['values', 'a small database', { databaseMib: 32 }],
  ['nothing', 'a large database', { count: 22, databaseMib: 33 }],
  ['nothing', 'an unknown size', { statusError: 'PermissionDenied' }],
  ['keys', 'a large database on a new etcd', { keysOnlyLoadsValues: false }],
])('makes the server sort %s for %s', async (wanted, _, server) => {
  expect((await read(server)).sorted).toBe(wanted);
});

it('does not sort very many keys, but still compares the log', async () => {
  expectToCross('watch: too many keys to sort');
  const { state, sorted } = await read({ count: MAX_SORTED_KEYS + 1, keysOnlyLoadsValues: false });
  expect([sorted, compareHistory(witnessOf(state), state)]).toEqual(['nothing', 'same']);
});

it('reads the keys and the status at the same member', async () => {
  expect((await read({})).preferred).toEqual(['http://m0']);
});

it.each<[string, string, Server]>([
  ['same', 'the status is denied', { statusError: 'PermissionDenied' }],
  ['unknown', 'another member reports a lower index', { raftIndex: 7, statusMemberId: 2n }],
])('judges an equal marker as %s if %s', async (wanted, _, later) => {
  const marker = { key: KEYS.key.toString('base64'), revision: 5, valueHash: valueHash(ROW.value) };
  const witness = { ...witnessOf((await read({})).state), marker };
  const { etcd } = await read(later);
  const history = new WatchHistory(etcd as never, KEYS, { revision: 5, witness });
  expect((await history.check(5, 100, new AbortController().signal)).history).toBe(wanted);
});

it('fails instead of accepting weaker evidence during an outage', async () => {
  await expect(read({ statusError: 'Unavailable' })).rejects.toMatchObject({ code: 'Unavailable' });
});

it.each<[string, string, Server]>([
  ['same', 'nothing has changed', {}],
  ['same', 'the log has grown across an election', { revision: 150, raftIndex: 171, raftTerm: 3 }],
  ['replaced', 'the log has started again', { revision: 102, raftIndex: 7 }],
  ['replaced', 'a new log has passed the old index', { revision: 900, raftIndex: 805 }],
  ['replaced', 'the restored database is small', { raftIndex: 7, databaseMib: 1 }],
  [
    'unknown',
    'a member that may lag reports a lower index',
    { raftIndex: 110, statusMemberId: 2n },
  ],
  ['unknown', 'the status is denied', { statusError: 'PermissionDenied' }],
  ['unknown', 'the server has no Raft log', { raftIndex: 7, raftTerm: 1 }],
])('judges an equal count of unsorted keys as %s if %s', async (wanted, _, later) => {
  const witness = witnessOf((await read({})).state);
  expect(compareHistory(witness, (await read(later)).state)).toBe(wanted);
});

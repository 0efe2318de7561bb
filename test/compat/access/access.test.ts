/**
 * Compares permissions: every principal calls every method, on a Raftdeck node and on a recent etcd if it is available.
 */
import { describe, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { createServices } from '#node/api/services.ts';
import { TestBackend } from '#node/api/testing/backend.ts';
import { TEST_SECRETS } from '#node/api/testing/secrets.ts';
import { KVService, LeaseService, PutRequest } from '#proto/etcd/rpc.ts';
import { ElectionService } from '#proto/etcd/v3election.ts';
import { inParallel } from '#services/shared/parallel.ts';
import { startMember, type TestMember } from '../../support/cluster.ts';
import { builtEtcd } from '../../support/etcd-versions.ts';
import { inFull } from '../../support/full.ts';
import { NOT_COMPARED } from '../support/compat.ts';
import { AnyCaller } from './caller.ts';
import { bytes, moveIn } from './people.ts';
import { ALL_ROWS, CHAIR, LEASES, leaseOf, OWN_ROWS, ROWS, type Row } from './rows.ts';

const CHEAP = ['--bcrypt-cost', '4'];
/** etcd's request timeout includes the time in its queue, which thousands of requests exceed on a busy machine. */
const CONCURRENT_ROWS = 16;
/** Older versions are more permissive. `npm run test:all` builds this version. */
const NEW_ETCD = builtEtcd('3.7.4');

/** The intentional differences from etcd, with their reasons. */
const DIFFERENCES: Readonly<Record<string, string>> = {
  '/etcdserverpb.Cluster/MemberAdd ': 'etcd validates the URLs before it authenticates the caller',
  '/etcdserverpb.Auth/Authenticate no password':
    'etcd reveals to anonymous callers that the user exists',
};

/** The outcome of each row for each principal, by row name. */
type Outcomes = Record<string, Record<string, string>>;

async function askOurs(rows: readonly Row[]): Promise<Outcomes> {
  const member = await startMember('raftdeck', [...CHEAP, '--experimental-fault-lab']);
  return ask(member, [...OWN_ROWS, ...rows]);
}

async function askEtcd(path: string, rows: readonly Row[]): Promise<Outcomes> {
  const member = await startMember('etcd', CHEAP, { command: [path] });
  return ask(member, rows);
}

async function ask(member: TestMember, rows: readonly Row[]): Promise<Outcomes> {
  const caller = new AnyCaller(member.address);
  try {
    const tokens = await moveIn(caller);
    await hangLeases(caller, tokens.size, tokens.get('root'));
    const outcomes: Outcomes = {};
    const one = async (row: Row) => {
      outcomes[row.name] = await askAll(caller, row, tokens);
    };
    const together: Row[] = [];
    for (const row of rows) {
      if (isAboutKeys(row)) {
        together.push(row);
        continue;
      }
      await inParallel(together.splice(0), CONCURRENT_ROWS, one);
      await one(row);
    }
    await inParallel(together, CONCURRENT_ROWS, one);
    return outcomes;
  } finally {
    caller.close();
    await member.dispose();
  }
}

/** Rows about keys can run concurrently, because their outcomes do not depend on which keys exist. */
function isAboutKeys({ path }: Row): boolean {
  return /KV\/(?!Compact)|Watch\/Watch/.test(path);
}

async function askAll(
  caller: AnyCaller,
  { method, request }: Row,
  tokens: Map<string, string | undefined>,
): Promise<Record<string, string>> {
  const everybody = Array.from(tokens, ([name, token], i) => async () => [
    name,
    await caller.outcome(method, request(i), token),
  ]);
  // Root goes last, because its successful calls may change the others' outcomes.
  const others = await Promise.all(everybody.slice(0, -1).map((one) => one()));
  return Object.fromEntries([...others, (await everybody.at(-1)?.()) ?? []]);
}

/** Grants each principal a lease of every kind, and elects a leader for the election calls. */
async function hangLeases(caller: AnyCaller, count: number, root?: string): Promise<void> {
  const candidate = { name: CHAIR, lease: 0n, value: bytes('root') };
  await caller.call(ElectionService.campaign, candidate, root);
  for (let i = 0; i < count; i++) {
    for (const kind of Object.keys(LEASES) as (keyof typeof LEASES)[]) {
      const lease = leaseOf(kind, i);
      await caller.call(LeaseService.leaseGrant, { ID: lease, TTL: 600 }, root);
      if (kind === 'free' || kind === 'key') continue;
      const key = bytes(kind === 'prefix' ? `p/lease${i}` : `foreign${i}`);
      await caller.call(KVService.put, PutRequest.fromPartial({ key, lease }), root);
    }
  }
}

it('the permission table has a row for every method that a node serves', () => {
  const deps = {
    logger: silentLogger,
    clock: new FakeClock(),
    secrets: TEST_SECRETS,
    watchProgressIntervalMs: 600_000,
  };
  const own = { faults: {} } as never;
  const served = createServices(new TestBackend(), deps, own).flatMap(({ methods }) => methods);
  const asked = new Set([...ROWS, ...OWN_ROWS].map(({ path }) => path));
  expect(served.map(({ path }) => path).filter((path) => !asked.has(path))).toEqual([]);
});

describe.each([
  ['permissions in the main boundary cases', ROWS, {}],
  ['permissions in all boundary cases and transaction positions', ALL_ROWS, inFull],
] as const)('%s', (_, rows, options) => {
  it('every principal gets the same outcome as on etcd', options, async ({ skip }) => {
    const [ours, theirs] = await Promise.all([
      askOurs(rows),
      NEW_ETCD === undefined ? undefined : askEtcd(NEW_ETCD, rows),
    ]);
    for (const [name, outcomes] of Object.entries(ours)) {
      // Unauthenticated clients may check liveness, learn whether they must log in, and do so.
      const isOpen = /Health|Auth\/Auth(enticate|Status)|Maintenance\/Status/.test(name);
      if (!isOpen) expect([outcomes.nobody, outcomes['a stranger']], name).not.toContain('ok');
    }
    if (theirs === undefined) return skip(NOT_COMPARED);
    const compared = rows.filter(({ name }) => DIFFERENCES[name] === undefined);
    const differences = compared.flatMap(({ name }) => {
      const [one, other] = [ours[name] ?? {}, theirs[name] ?? {}];
      return Object.keys(one)
        .filter((who) => one[who] !== other[who])
        .map((who) => `${name}, ${who}: ${one[who]} / ${other[who]}`);
    });
    expect(differences).toEqual([]);
  });
});

/** The serial round trips that each view's first content costs on a distant cluster. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '#base/clock.ts';
import type { KeyLevel } from '#contract/keys/level.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { ListCache } from '../history/net/list-cache.ts';
import { type PageSource, readPage } from '../history/page.ts';
import { PAGE_ENTRIES } from '../history/page-windows.ts';
import { RecentGrowth } from '../history/recent-growth.ts';
import { readSummaries } from '../history/summaries.ts';
import { keyLevel } from '../keys/key-level.ts';
import { listKeys } from '../keys/key-list.ts';
import { getKey } from '../keys/keys.ts';
import { historyBounds } from '../keys/revisions/history-bounds.ts';
import { describeCompany } from '../sample/company.ts';
import { createOps } from '../sample/company-keys.ts';
import { bytes, text } from '../testing/client.ts';
import { below } from '../testing/history-scene.ts';
import { countRoundTrips } from '../testing/round-trips.ts';
import { ClusterAccess } from '../users/access.ts';
import { userTable } from '../users/users.ts';
import { ValueDecoder } from '../values/value-decoder.ts';

const KEYS_PER_TXN = 100;
const clusterId = 'c1';
const { signal } = new AbortController();
const { keys } = describeCompany('small');

let server: TestMember;
let etcd: EtcdConnection;

beforeAll(async () => {
  server = await startMember(ANY_ENGINE);
  etcd = new EtcdConnection([server.clientUrl]);
  for (let i = 0; i < keys.length; i += KEYS_PER_TXN) {
    await etcd.txn({ success: createOps(keys.slice(i, i + KEYS_PER_TXN)) });
  }
  const { ID: lease } = await etcd.leaseGrant({ TTL: 600, ID: 0n });
  await etcd.put({ key: Buffer.from('/leased'), value: Buffer.from('held'), lease });
  const put = (_: unknown, i: number) =>
    etcd.put({ key: Buffer.from('/status/queue'), value: Buffer.from(`${i}`) });
  await Promise.all(Array.from({ length: 2 * PAGE_ENTRIES }, put));
  // An open connection knows its server's version.
  await etcd.mayBe('keysOnlyWithoutLease');
});
afterAll(async () => {
  etcd?.dispose();
  await server?.dispose();
});

describe('Keys', () => {
  const names = ({ entries }: KeyLevel) =>
    entries.map((entry) => text(entry.kind === 'key' ? entry.row.key : entry.prefix));
  const top = { clusterId, prefix: bytes('/'), separator: bytes('/'), mayCount: true };
  const expected = [
    ...new Set([...keys.map(({ key }) => /^\/[^/]*\/?/.exec(key)?.[0]), '/leased', '/status/']),
  ].sort();

  it('lists the first rows with their leases in at most two round trips', async () => {
    const input = { clusterId, prefix: bytes(''), skip: 0, limit: 60 };
    const { result, roundTrips } = await countRoundTrips(etcd, (far) => listKeys(far, input, {}));
    expect(result.rows).toHaveLength(60);
    expect(roundTrips).toBeLessThanOrEqual(2);
  });

  it('lists all top folders of the tree with one request for their names', async () => {
    const input = { ...top, from: bytes('/'), limit: 200 };
    const { result, requests } = await countRoundTrips(etcd, (far) => keyLevel(far, input, {}));
    // A server that omits the leases from the names needs another request for them.
    const forLeases = Number(await etcd.mayBe('keysOnlyWithoutLease'));
    expect([names(result), result.next, requests]).toEqual([expected, null, 1 + forLeases]);
    expect(result.count).toBeGreaterThan(keys.length);
  });

  it('continues a level without gaps if one response has more entries than a page', async () => {
    const found: string[] = [];
    const pageAt = async (from: Uint8Array): Promise<KeyLevel> => {
      const input = { ...top, from: Buffer.from(from), limit: 2 };
      return (await countRoundTrips(etcd, (far) => keyLevel(far, input, {}))).result;
    };
    for (let from: KeyLevel['next'] = bytes('/'); from !== null;) {
      const result: KeyLevel = await pageAt(from);
      expect(result.entries.length).toBeLessThanOrEqual(2);
      found.push(...names(result));
      from = result.next;
    }
    expect(found).toEqual(expected);
  });

  it('opens a leased key in one round trip', async () => {
    const input = { clusterId, key: bytes('/leased') };
    expect(await countRoundTrips(etcd, (far) => getKey(far, input, {}))).toMatchObject({
      result: { lease: expect.any(String) },
      roundTrips: 1,
    });
  });
});

it('lists 40 users and their roles in two round trips', async () => {
  const names = Array.from({ length: 40 }, (_, i) => `service-${i + 10}`);
  const options = { noPassword: true };
  await Promise.all(
    names.flatMap((name) => [
      etcd.write(AuthService.userAdd, { name, password: '', hashedPassword: '', options }),
      etcd.write(AuthService.roleAdd, { name }),
    ]),
  );
  const { result, roundTrips } = await countRoundTrips(etcd, (far) => userTable(far, null));
  expect(result.users.map(({ name }) => name)).toEqual(names);
  expect([result.roles.length, roundTrips]).toEqual([40, 2]);
});

describe('History', () => {
  const input = { clusterId, filter: below(''), after: 0, compactedAt: 0 };
  const sourceOf = (connection: EtcdConnection): PageSource => ({
    etcd: connection,
    access: new ClusterAccess({ etcd: connection, clock: systemClock, name: () => null }),
    values: new ValueDecoder(null),
    lists: new ListCache(),
    growth: new RecentGrowth(Date.now),
    times: { clock: systemClock },
  });

  it('lists its rows after one round trip and a replay, and summarises a screen in one more', async () => {
    const rows = await countRoundTrips(etcd, (far) => readPage(sourceOf(far), input, signal));
    expect(rows).toMatchObject({ roundTrips: 1, requests: 2 });
    expect(rows.result.entries).toHaveLength(PAGE_ENTRIES);

    const visible = rows.result.entries.slice(0, 30).flatMap(({ changes }) => changes);
    const summaries = await countRoundTrips(etcd, (far) =>
      readSummaries(sourceOf(far), visible, signal),
    );
    expect(summaries.roundTrips).toBe(1);
    expect(summaries.result).toHaveLength(visible.length);
    expect(summaries.result).not.toContain(null);
  });

  it('learns the compact revision from a watch, without waiting for the search', async () => {
    const { newest } = await historyBounds(etcd, null, {});
    const revision = newest - PAGE_ENTRIES + 1;
    await etcd.compact({ revision, physical: false });
    const unsearchable = {
      candidates: () => etcd.candidates(),
      report: () => {},
      allowingForDistance: (ms) => ms,
      range: (request) =>
        (request.revision ?? 0) > 1 ? new Promise(() => {}) : etcd.range(request),
    } satisfies Partial<EtcdConnection>;
    expect(await historyBounds(unsearchable, null, {})).toEqual({ compactedAt: revision, newest });

    // The first window starts at the compact revision, whose own event has no previous value.
    const page = await readPage(sourceOf(etcd), input, signal);
    expect(page).toMatchObject({ compactedAt: revision, after: revision, upTo: newest });
    expect(page.entries).toHaveLength(PAGE_ENTRIES - 1);
  });
});

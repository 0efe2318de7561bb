// @module-tag full
import { afterEach, describe, expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { expectToCross } from '#base/testing/thresholds.ts';
import {
  type Compare,
  KVService,
  RangeRequest,
  type RangeResponse,
  type RequestOp,
  ResponseHeader,
  TxnRequest,
  type TxnResponse,
} from '#proto/etcd/rpc.ts';
import { startMember } from '#test/support/cluster.ts';
import { has } from '#test/support/programs/find.ts';
import { Access } from './access.ts';
import { EtcdConnection } from './connection.ts';
import { type CallContext, toRemoteError } from './errors.ts';
import { type ReadRange, readTxn } from './read-txn.ts';
import { hasEtcd } from './testing/etcd.ts';
import { SecureEtcd } from './testing/secure-etcd.ts';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

const bytes = (text: string) => Buffer.from(text);
const get = (range: Partial<RangeRequest>): RequestOp => ({
  request: { $case: 'requestRange', value: { ...RangeRequest.create(), ...range } },
});

async function start() {
  const etcd = await startMember('etcd');
  cleanups.push(() => etcd.dispose());
  const connection = new EtcdConnection([etcd.clientUrl]);
  cleanups.push(() => connection.dispose());
  const channel = connection.openChannel(etcd.clientUrl);
  cleanups.push(() => channel.dispose());
  /** Sends the transaction directly to etcd, and never cancels it. */
  const real = (txn: Partial<TxnRequest>) =>
    channel.unary(KVService.txn, { ...TxnRequest.create(), ...txn }, { timeoutMs: 20_000 });
  return { connection, real };
}

describe.skipIf(!hasEtcd)('a read-only transaction against a real etcd', () => {
  it("returns the same response as etcd's Txn for random requests", async () => {
    const { connection, real } = await start();
    const { ID: lease } = await connection.leaseGrant({ TTL: 600, ID: 77n });
    for (const name of ['a', 'b', 'c', 'a', 'd', 'a']) {
      const isLeased = name === 'b' || name === 'd';
      await connection.put({ key: bytes(name), value: bytes(name), lease: isLeased ? lease : 0n });
    }
    await connection.put({ key: bytes('c'), value: bytes('') });
    await connection.deleteRange({ key: bytes('d') });
    const requests = new Requests();
    let succeeded = 0;
    for (let i = 0; i < 200; i++) {
      const txn = requests.txn();
      const actual = await connection.txn(txn);
      expect({ txn, actual }).toEqual({ txn, actual: await real(txn) });
      succeeded += Number(actual.succeeded);
    }
    // Both branches were exercised.
    expect(succeeded).toBeGreaterThan(25);
    expect(succeeded).toBeLessThan(175);
  });

  it.each([
    ['that all exist', (i: number) => i],
    ['with others between', (i: number) => 3 * i],
    ['of which some are missing', (i: number) => 7 * i],
    ['out of order', (i: number) => 100 - i],
    ['twice', (i: number) => i >> 1],
  ])('looks up many keys %s', async (_, which) => {
    expectToCross('reads: many single keys');
    const { connection, real } = await start();
    const name = (i: number) => bytes(`k/${String(i).padStart(3, '0')}`);
    for (let i = 0; i < 100; i++) await connection.put({ key: name(i), value: bytes(`${i}`) });
    for (const how of [{}, { keysOnly: true }, { countOnly: true }, { revision: 50 }]) {
      const ops = () => Array.from({ length: 20 }, (_, i) => get({ key: name(which(i)), ...how }));
      const txn = { success: ops() };
      expect(await connection.txn(txn)).toEqual(await real(txn));
    }
  });

  it("fails like etcd's Txn at a compacted or future revision", async () => {
    const { connection, real } = await start();
    for (let i = 0; i < 5; i++) await connection.put({ key: bytes('a') });
    await connection.compact({ revision: 5, physical: true });
    for (const revision of [2, 900]) {
      const txn = { success: [get({ key: bytes('a') }), get({ key: bytes('a'), revision })] };
      const refusal = await real(txn).catch((error: unknown) => error);
      const { code, message } = refusal as { code: string; message: string };
      await expect(connection.txn(txn)).rejects.toMatchObject({ code, message });
    }
  });

  it.runIf(has('openssl'))('works for a user who may read only some keys', async () => {
    const etcd = await SecureEtcd.start();
    cleanups.push(() => etcd.dispose());
    etcd.enableAuth();
    const user = { name: 'somebody', password: 'word' };
    const access = new Access({ user, tls: { skipVerify: true } });
    const connection = new EtcdConnection([etcd.url], { access });
    cleanups.push(() => connection.dispose());
    const key = bytes('/app/a');
    await connection.put({ key, value: bytes('v') });
    const { responses } = await connection.txn({
      success: [get({ key }), get({ key: bytes('/app/b') })],
    });
    const counts = responses.map(
      ({ response }) => response?.$case === 'responseRange' && response.value.count,
    );
    expect(counts).toEqual([1, 0]);
    await expect(connection.txn({})).resolves.toMatchObject({ succeeded: true });
    // The user may read every requested key, but not the entire range between the first and the last.
    etcd.ctl('--user', 'root:secret', 'role', 'grant-permission', 'app', 'read', 'x');
    const many = [...Array.from({ length: 10 }, (_, i) => bytes(`/app/${i}`)), bytes('x')];
    await expect(
      connection.txn({ success: many.map((one) => get({ key: one })) }),
    ).resolves.toMatchObject({ succeeded: true });
    const other = { success: [get({ key }), get({ key: bytes('b') })] };
    await expect(connection.txn(other)).rejects.toMatchObject({ code: 'PermissionDenied' });
  });
});

/** Generates arbitrary read-only transactions over a few keys. */
class Requests {
  readonly #random = seededRandom(1);

  txn(): TxnRequest {
    const many = <T>(most: number, make: () => T) => Array.from({ length: this.#to(most) }, make);
    return {
      compare: many(2, () => this.#compare()),
      success: many(4, () => get(this.#range())),
      failure: many(4, () => get(this.#range())),
    };
  }

  #to(most: number): number {
    return this.#random.below(most + 1);
  }

  #one<T>(...of: T[]): T {
    return of[this.#random.below(of.length)] as T;
  }

  #range(): RangeRequest {
    return {
      ...RangeRequest.create(),
      key: bytes(this.#one('a', 'b', 'c', 'd', 'x')),
      revision: this.#one(0, 0, 4),
      rangeEnd: this.#one(bytes(''), bytes('c'), bytes('z'), Buffer.from([0])),
      limit: this.#one(0, 1),
      keysOnly: this.#one(true, false),
      countOnly: this.#one(true, false),
      sortOrder: this.#one(0, 1, 2),
      sortTarget: this.#one(0, 1, 2, 3, 4),
    };
  }

  #compare(): Compare {
    const value = BigInt(this.#to(9));
    const lease = this.#one(0n, 77n);
    return {
      result: this.#one(0, 1, 2, 3),
      target: this.#one(0, 1, 2, 3, 4),
      key: bytes(this.#one('a', 'b', 'c', 'd', 'x')),
      rangeEnd: this.#one(bytes(''), bytes(''), bytes('c'), bytes('z'), Buffer.from([0])),
      // The operand may not match the comparison target.
      targetUnion: this.#one<Compare['targetUnion']>(
        { $case: 'version', value },
        { $case: 'createRevision', value },
        { $case: 'modRevision', value },
        { $case: 'value', value: bytes(this.#one('', 'a', 'b')) },
        { $case: 'lease', value: lease },
        undefined,
      ),
    };
  }
}

describe('readTxn', () => {
  const header = (revision: number) => ({ ...ResponseHeader.create(), revision });
  const compacted = () => {
    const details = 'etcdserver: mvcc: required revision has been compacted';
    const context: CallContext = { endpoint: 'e', method: 'Range' };
    return toRemoteError(
      Object.assign(new Error(), { code: 11, details, metadata: null }),
      context,
    );
  };
  const two = {
    ...TxnRequest.create(),
    success: [get({ key: bytes('a') }), get({ key: bytes('b') })],
  };

  it('restarts at a newer revision if its revision is compacted', async () => {
    const revisions: number[] = [];
    const read: ReadRange = async ({ revision }) => {
      revisions.push(revision);
      if (revision === 10) throw compacted();
      return { header: header(revisions.length === 1 ? 10 : 20), kvs: [], more: false, count: 0 };
    };
    const response: TxnResponse = await readTxn(two, read);
    expect(response.header?.revision).toBe(20);
    expect(revisions).toEqual([0, 10, 0, 20]);
  });

  it('fails with Compacted if every attempt is compacted', async () => {
    const read: ReadRange = async ({ revision }) => {
      if (revision > 0) throw compacted();
      return { header: header(10), kvs: [], more: false, count: 0 };
    };
    await expect(readTxn(two, read)).rejects.toMatchObject({ code: 'Compacted' });
  });

  it('reads only the keys that the transaction names', async () => {
    const asked: string[] = [];
    const read: ReadRange = async ({ key }): Promise<RangeResponse> => {
      asked.push(key.toString());
      return { header: header(3), kvs: [], more: false, count: 0 };
    };
    await readTxn({ ...two, success: [], failure: two.success }, read);
    await readTxn(two, read);
    expect(asked).toEqual(['a', 'a', 'b']);
  });
});

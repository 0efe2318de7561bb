// @module-tag integration
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { CALLS, type CallName } from '#contract/calls.ts';
import type { Declared, Effect } from '#contract/define.ts';
import { STREAMS, type StreamName } from '#contract/streams.ts';
import { type AllHandlers, featureOf } from '../testing/features.ts';
import { ClusterMarks, type Protection, protectClusters } from './protection.ts';

const CALL_NAMES = Object.keys(CALLS) as CallName[];
const STREAM_NAMES = Object.keys(STREAMS) as StreamName[];

/** Handlers that record which calls reach them. */
function noting(): { handlers: AllHandlers; reached: string[] } {
  const reached: string[] = [];
  const calls = CALL_NAMES.map((name) => [name, () => void reached.push(name)]);
  const streams = STREAM_NAMES.map((name) => [
    name,
    { mode: 'all', open: () => ({ dispose: () => void reached.push(name) }) },
  ]);
  const handlers = featureOf(Object.fromEntries(calls), Object.fromEntries(streams));
  return { handlers, reached };
}

const LOCAL = { kind: 'local', engine: 'bundled' } as const;
const REMOTE = { kind: 'remote', engine: null } as const;
const PROTECTED: Readonly<Record<string, Protection>> = {
  prod: { ...LOCAL, name: 'Production', readOnly: true, guarded: false },
  eu: { ...LOCAL, name: 'Europe', readOnly: false, guarded: true },
  both: { ...LOCAL, name: 'Both', readOnly: true, guarded: true },
  far: { ...REMOTE, name: 'Far', readOnly: false, guarded: false },
  alias: { ...LOCAL, name: 'Alias', readOnly: false, guarded: false },
  temporary: { ...LOCAL, name: 'Temporary', readOnly: false, guarded: false, throwAway: true },
  file: { kind: 'snapshot', engine: null, name: 'a.db', readOnly: false, guarded: false },
  farProd: { ...REMOTE, name: 'Far', readOnly: true, guarded: false },
};
const SAME_ID = { id: 'prod', name: 'Production', readOnly: true, guarded: false, etcdIds: [] };
const protect = (handlers: AllHandlers) =>
  protectClusters(
    handlers,
    (id) => PROTECTED[id] ?? null,
    async (id) => (id === 'alias' || id === 'temporary' ? [SAME_ID] : []),
  );
const isWrite = (effect: Effect) => effect === 'write' || effect === 'destroy';

/** Returns the fields that the checks read, of any call. */
const inputFor = (clusterId: string) => ({ clusterId, roles: [] });

type AnyCall = (input: object, context: object) => unknown;
type AnyStream = { open: (input: object, sink: object, context: object) => Promise<object> };

describe('a read-only cluster', () => {
  it.each(CALL_NAMES)(
    '%s is rejected if it writes, and otherwise reaches its handler',
    async (name) => {
      const { handlers, reached } = noting();
      const call = protect(handlers).calls[name] as unknown as AnyCall;
      await call(inputFor('dev'), {});
      expect(reached).toEqual([name]);
      // A confirmation does not override read-only.
      const refused = (async () => call(inputFor('prod'), { confirm: 'Production' }))();
      if (isWrite(CALLS[name].effect)) {
        await expect(refused).rejects.toMatchObject({
          code: 'PermissionDenied',
          message: 'Production is marked read-only',
        });
        expect(reached).toEqual([name]);
      } else {
        await refused;
        expect(reached).toEqual([name, name]);
      }
    },
  );

  it.each(STREAM_NAMES)('%s is rejected if it writes, and otherwise opens', async (name) => {
    const { handlers } = noting();
    const stream = protect(handlers).streams[name] as unknown as AnyStream;
    expect(await stream.open({ clusterId: 'dev' }, {}, {})).toHaveProperty('dispose');
    const refused = (async () => stream.open({ clusterId: 'prod' }, {}, {}))();
    if (isWrite(STREAMS[name].effect)) {
      await expect(refused).rejects.toMatchObject({ code: 'PermissionDenied' });
    } else expect(await refused).toHaveProperty('dispose');
  });

  it('can be identified by the clusterId of every call that writes', () => {
    for (const name of CALL_NAMES) {
      if (!isWrite(CALLS[name].effect)) continue;
      expect(CALLS[name].input.shape, name).toHaveProperty('clusterId');
    }
  });
});

describe('a guarded cluster', () => {
  it.each(CALL_NAMES)('%s requires the name if it is destructive', async (name) => {
    const { handlers, reached } = noting();
    const call = protect(handlers).calls[name] as unknown as AnyCall;
    const attempt = async (context: object) => call(inputFor('eu'), context);
    if (CALLS[name].effect === 'destroy') {
      await expect(attempt({})).rejects.toMatchObject({ code: 'Unconfirmed' });
      await expect(attempt({ confirm: 'europe' })).rejects.toMatchObject({ code: 'Unconfirmed' });
      expect(reached).toEqual([]);
    }
    await attempt({ confirm: 'Europe' });
    expect(reached).toEqual([name]);
  });

  it.each(STREAM_NAMES)('%s requires the name if it is destructive', async (name) => {
    const { handlers } = noting();
    const stream = protect(handlers).streams[name] as unknown as AnyStream;
    const attempt = async (context: object) => stream.open({ clusterId: 'eu' }, {}, context);
    if (STREAMS[name].effect === 'destroy') {
      await expect(attempt({})).rejects.toMatchObject({ code: 'Unconfirmed' });
    }
    expect(await attempt({ confirm: 'Europe' })).toHaveProperty('dispose');
  });

  it.each([
    ['the cluster itself', 'eu'],
    ['a connection with the same ID', 'far'],
  ])('requires the name for a password or the role root, through %s', async (_, clusterId) => {
    const { handlers, reached } = noting();
    const europe = { ...SAME_ID, id: 'eu', name: 'Europe', readOnly: false, guarded: true };
    const { calls } = protectClusters(
      handlers,
      (id) => PROTECTED[id] ?? null,
      async (id) => (id === 'far' ? [europe] : []),
    );
    const send = async (name: CallName, roles: string[], context = {}) =>
      (calls[name] as unknown as AnyCall)({ clusterId, name: 'ann', roles }, context);
    for (const name of ['users.add', 'users.setRoles', 'users.setPassword'] as const) {
      await expect(send(name, ['a', 'root']), name).rejects.toMatchObject({ code: 'Unconfirmed' });
    }
    expect(reached).toEqual([]);
    await send('users.add', ['reader']);
    await send('users.add', ['root'], { confirm: 'Europe' });
    expect(reached).toEqual(['users.add', 'users.add']);
  });

  it('rejects a confirmed write if it is also read-only', async () => {
    const call = protect(noting().handlers).calls['clusters.unguard'] as unknown as AnyCall;
    const refused = (async () => call(inputFor('both'), { confirm: 'Both' }))();
    await expect(refused).rejects.toMatchObject({ code: 'PermissionDenied' });
  });
});

describe('capabilities', () => {
  const declared: [string, Declared][] = Object.entries({ ...CALLS, ...STREAMS });
  const run = async (name: string, clusterId: string): Promise<unknown> => {
    const { calls, streams } = protect(noting().handlers);
    if (name in calls)
      return (calls[name as CallName] as unknown as AnyCall)(inputFor(clusterId), {});
    return (streams[name as StreamName] as unknown as AnyStream).open({ clusterId }, {}, {});
  };

  it('reject exactly the calls and streams that manage processes on a remote cluster', async () => {
    const rejected: string[] = [];
    for (const [name] of declared) {
      await run(name, 'far').catch((error: unknown) => {
        expect(error, name).toMatchObject({ code: 'Unsupported' });
        rejected.push(name);
      });
    }
    expect(rejected.sort().join(' ')).toBe(
      'clusters.clone clusters.configure clusters.pauseLeaseExpiry clusters.pausedHolders clusters.programs clusters.reset clusters.secure clusters.setClientHost clusters.setDatabase clusters.start clusters.stop ' +
        'clusters.unsecure faults.follow logs.follow logs.older members.forceNewCluster nodes.kill nodes.pause ' +
        'nodes.restart nodes.resume nodes.start nodes.stop sample.start sample.stop storage.raiseQuota storage.setAutoCompaction',
    );
  });

  it('exempt only stopping local nodes from the read-only setting of a connection with the same ID', async () => {
    const exempt = /^(clusters\.(unguard|stop)|nodes\.(stop|kill|restart|pause))$/;
    // Stopping a temporary cluster deletes its data.
    await expect(run('clusters.stop', 'temporary')).rejects.toThrow('same cluster ID');
    for (const [name, { effect }] of declared) {
      if (!isWrite(effect) || exempt.test(name)) await run(name, 'alias');
      else await expect(run(name, 'alias'), name).rejects.toThrow('same cluster ID as Production');
    }
  });

  it('are checked after the read-only setting', async () => {
    await expect(run('nodes.kill', 'farProd')).rejects.toMatchObject({ code: 'PermissionDenied' });
  });

  it('let a read-only connection be removed, but not a read-only local cluster', async () => {
    await expect(run('clusters.remove', 'farProd')).resolves.toBeUndefined();
    await expect(run('clusters.remove', 'prod')).rejects.toThrow('marked read-only');
  });

  it('are only declared by calls and streams that name a cluster', () => {
    for (const [name, { needs, input }] of declared) {
      if (needs !== undefined) expect(input.shape, name).toHaveProperty('clusterId');
    }
  });
});

describe('read-only marks', () => {
  let dir = '';
  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'marks-'));
  });
  afterEach(() => rm(dir, { recursive: true, force: true }));

  it('persist across a restart', async () => {
    const marks = await ClusterMarks.open(dir, 'read-only', silentLogger);
    await marks.set('a', true);
    await marks.set('b', true);
    await marks.set('a', false);
    const again = await ClusterMarks.open(dir, 'read-only', silentLogger);
    expect([again.has('a'), again.has('b')]).toEqual([false, true]);
  });

  it('apply immediately, and stay set if clearing one cannot be saved', async () => {
    const marks = await ClusterMarks.open(dir, 'read-only', silentLogger);
    const setting = marks.set('a', true);
    expect(marks.has('a')).toBe(true);
    await setting;
    await rm(dir, { recursive: true });
    await expect(marks.set('a', false)).rejects.toMatchObject({ code: 'DataDir' });
    expect(marks.has('a')).toBe(true);
  });

  it('protect every existing cluster if their file is damaged', async () => {
    await writeFile(join(dir, 'read-only.json'), '{"schemaVersion":1');
    const open = () => ClusterMarks.open(dir, 'read-only', silentLogger);
    // The first process exits before it repairs the file.
    await open();
    const marks = await open();
    expect(marks.has('a')).toBe(true);
    await marks.repair(['a', 'b']);
    await marks.set('b', false);
    for (const one of [marks, await open()])
      expect(['a', 'b', 'new'].filter((id) => one.has(id))).toEqual(['a']);
    expect(await readFile(join(dir, 'read-only.json.broken'), 'utf8')).toContain('schemaVersion');
  });
});

it('rejects every write to a snapshot, even if it is confirmed', async () => {
  const { handlers, reached } = noting();
  const { calls } = protect(handlers);
  for (const name of CALL_NAMES.filter((one) => isWrite(CALLS[one].effect))) {
    const call = calls[name] as unknown as AnyCall;
    await expect(call(inputFor('file'), { confirm: 'a.db' }), name).rejects.toThrow(
      'is a snapshot',
    );
  }
  expect(reached).toEqual([]);
});

it('rejects a write if the server is identified as kine only during the check', async () => {
  const { handlers, reached } = noting();
  let cluster: Protection = { ...REMOTE, name: 'k3s', readOnly: false, guarded: false };
  const identify = async () => {
    cluster = { ...cluster, server: 'kine' };
  };
  const { calls } = protectClusters(
    handlers,
    () => cluster,
    async () => [],
    identify,
  );
  const put = calls['keys.put'] as unknown as AnyCall;
  await expect(put({ clusterId: 'k3s' }, {})).rejects.toThrow('k3s is kine');
  expect(reached).toEqual([]);
});

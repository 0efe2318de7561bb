/**
 * Runs every read and every bulk change as a user with two writable prefixes and a readable one, beside the keys and
 * leases of another team. Each gives root's result limited to those prefixes, or is refused before any effect.
 * PERMISSIONS_TABLE=FILE also writes the outcomes.
 */
import { writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { prefixEnd } from '#base/bytes.ts';
import { compareVersions } from '#base/version.ts';
import { ETCD, hasEtcd } from '#remote/testing/etcd.ts';
import { inParallel } from '#services/shared/parallel.ts';
import type { ClusterOptions } from '../support/cluster.ts';
import { builtEtcd } from '../support/etcd-versions.ts';
import { inFull } from '../support/full.ts';
import { READS, type Read } from './reads.ts';
import type { Store } from './store.ts';
import { isReadable, READABLE, type Result, startSharedStore, UserApp } from './team.ts';
import {
  CHANGES,
  type Change,
  OWN_KEYS,
  revisionOf,
  SHARED_KEY,
  VIEW_READS,
} from './team-requests.ts';

const etcd = (path: string | undefined): ClusterOptions | undefined =>
  path === undefined ? undefined : { engine: 'etcd', command: [path] };
/** The installed etcd may be old enough to let any user compact. */
const SERVERS = {
  'etcd 3.7': etcd(builtEtcd('3.7.4')),
  'etcd 3.5': etcd(builtEtcd('3.5.37')),
  'the installed etcd': etcd(hasEtcd ? ETCD : undefined),
  'a Raftdeck node': { engine: 'raftdeck' } as const,
};

interface Shared {
  store: Store;
  root: UserApp;
  team: UserApp;
}

type Outcome = 'limited' | 'refused' | 'fails for root too';
const table = ['| server | request | outcome |', '| --- | --- | --- |'];

afterAll(async () => {
  const file = process.env.PERMISSIONS_TABLE;
  if (file) await writeFile(file, `${table.join('\n')}\n`);
});

function expectReason(error: Result['error'], named = ''): void {
  expect(error, 'the refusal').toMatchObject({ code: 'PermissionDenied' });
  expect(error?.message).toMatch(/permission|root|may not/);
  expect(error?.message).not.toContain('rpc error');
  expect(error?.message).toContain(named);
}

/** Before 3.4.26, etcd itself lists the keys of a lease to any user, and a revocation would delete them. */
async function showsAllLeasedKeys({ etcd, url }: Store): Promise<boolean> {
  return compareVersions((await etcd.status(url)).version, '3.4.26') < 0;
}

async function checkRead({ name, run }: Read, apps: Shared): Promise<Outcome> {
  const root = await apps.root.run(name, run);
  const team = await apps.team.run(name, run);
  if (root.error !== null && team.error?.code === root.error.code) return 'fails for root too';
  const listsLeases = name === 'leases.choices' || name === 'leases.follow';
  const showsAll = listsLeases && (await showsAllLeasedKeys(apps.store));
  // Only root sees the names of keys in the Raft log.
  const readable = name === 'raft.follow' ? [] : root.names.filter(isReadable);
  // The preview of the copy names its forbidden destinations, which follow from the readable keys.
  if (name === 'keys.bulkCheck')
    readable.push(...readable.map((key) => key.replace('/app/', '/large/')));
  if (team.error === null) expect(team.names).toEqual(showsAll ? root.names : readable);
  else expectReason(team.error);
  return team.error === null ? 'limited' : 'refused';
}

async function resetBulkKeys({ etcd }: Store): Promise<void> {
  for (const prefix of READABLE) {
    const key = Buffer.from(`${prefix}bulk/`);
    await etcd.deleteRange({ key, rangeEnd: prefixEnd(key) });
  }
  const value = Buffer.from('old');
  await inParallel([...OWN_KEYS, SHARED_KEY], 64, async (key) => {
    await etcd.put({ key: Buffer.from(key), value });
  });
}

async function contentOf({ etcd }: Store): Promise<string[]> {
  const { kvs } = await etcd.range({ key: Buffer.of(0), rangeEnd: Buffer.of(0) });
  return kvs.map(({ key, value, lease }) => `${key} ${value.subarray(0, 10)} ${lease}`);
}

async function checkPermitted({ plan }: Change, { store, ...apps }: Shared): Promise<Outcome> {
  const contents = [];
  for (const user of ['root', 'team'] as const) {
    await resetBulkKeys(store);
    const { error } = await apps[user].run('', async (scene) => {
      const { preview, run } = await plan(scene);
      const before = await revisionOf(scene);
      await preview?.();
      await run();
      expect(await revisionOf(scene)).toBeGreaterThan(before);
    });
    expect(error, user).toBeNull();
    contents.push(await contentOf(store));
  }
  expect(contents[1]).toEqual(contents[0]);
  return 'limited';
}

async function checkForbidden(
  { plan, forbidden }: Change,
  { store, team }: Shared,
): Promise<Outcome> {
  await resetBulkKeys(store);
  const errors: Result['error'][] = [];
  let before = 0;
  const { error } = await team.run('', async (scene) => {
    const { preview, run } = await plan(scene);
    before = await revisionOf(scene);
    for (const step of preview ? [preview, run] : [run]) {
      errors.push(
        await step()
          .then(() => null)
          .catch((thrown: Result['error']) => thrown),
      );
    }
  });
  expect(error).toBeNull();
  expect(await revisionOf({ store }), 'the revision after a refusal').toBe(before);
  // This read fails after a compaction.
  await store.etcd.range({ key: Buffer.of(0), revision: 1 });
  for (const one of errors) expectReason(one, forbidden);
  return 'refused';
}

for (const [title, server] of Object.entries(SERVERS)) {
  describe.skipIf(server === undefined)(`a restricted user on ${title}`, inFull, () => {
    let shared: Shared;
    beforeAll(async () => {
      const store = await startSharedStore(server as ClusterOptions);
      const [root, team] = [await UserApp.open('root', store), await UserApp.open('team', store)];
      shared = { store, root, team };
      return () => Promise.all([root.close(), team.close()]).finally(store.dispose);
    });

    const check = (name: string, run: () => Promise<Outcome>) =>
      it(name, async () => {
        const outcome = await run().catch((error: Error) => {
          table.push(`| ${title} | ${name} | WRONG: ${error.message.split('\n')[0]} |`);
          throw error;
        });
        table.push(`| ${title} | ${name} | ${outcome} |`);
      });

    // `storage.usage` must come before the scan whose result it would repeat, which only root may run.
    for (const read of READS.toReversed())
      check(`read ${read.name}`, () => checkRead(read, shared));
    for (const read of VIEW_READS) {
      check(`view ${read.name}`, async () => {
        expect(await checkRead(read, shared)).toBe('limited');
        return 'limited';
      });
    }
    for (const change of CHANGES) {
      const run = change.forbidden === undefined ? checkPermitted : checkForbidden;
      check(`change: ${change.name}`, () => run(change, shared));
    }
  });
}

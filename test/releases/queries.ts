/**
 * The queries that run on the release that wrote the data, and on the current build. They return only stored content,
 * which must be equal except for added fields.
 */
import { createHash } from 'node:crypto';
import type { AppProgram, Reply } from './program.ts';
import {
  storedChange,
  storedCluster,
  storedConnection,
  storedKey,
  storedMember,
  storedSettings,
} from './stored.ts';

type Query = (app: AppProgram) => Promise<Reply>;
type ClusterQuery = (app: AppProgram, clusterId: string) => Promise<Reply>;

/** A longer value is recorded as its digest. */
const MAX_SHOWN_BYTES = 1_000;
const EVERY_KEY = { key: Buffer.of(0), rangeEnd: Buffer.of(0) };

export const APP_QUERIES: Record<string, Query> = {
  settings: async (app) => storedSettings(await app.first('settings.follow')),
  'own notes': (app) => app.first('storeComparison.followNotes'),
  /** The user's notes are attached to these rows. */
  'rows of the notes': async (app) => {
    const topics = await app.call('storeComparison.topics');
    const rowIds = ({ id, rows }: Reply) => [
      id,
      Object.fromEntries(rows.map((r: Reply) => [r.id, {}])),
    ];
    return Object.fromEntries(topics.map(rowIds));
  },
  'clusters, in their order': async (app) => (await app.call('clusters.list')).map(storedCluster),
  'profiles of remote clusters': async (app) => {
    const clusters = await app.call('clusters.list');
    const remote = clusters.filter(({ kind }: Reply) => kind === 'remote');
    const profiles = remote.map(({ id }: Reply) => app.call('profiles.get', { clusterId: id }));
    return (await Promise.all(profiles)).map(storedConnection);
  },
};

export async function keysThenAndNow(app: AppProgram, clusterId: string): Promise<Reply> {
  const { compactedAt, newest } = await app.call('keys.bounds', { clusterId });
  const revisions = [Math.max(compactedAt, 1), newest];
  const ask = async (revision: number) => [revision, await keysAt(app, clusterId, revision)];
  return Object.fromEntries(await Promise.all(revisions.map(ask)));
}

/** The queries for a running local cluster. */
export const CLUSTER_QUERIES: Record<string, ClusterQuery> = {
  'ids and members': async (app, clusterId) => {
    const isWhole = ({ clusterIdHex }: Reply) => clusterIdHex !== null;
    const seen = await app.follow('cluster.overview', { clusterId }, isWhole);
    const { members, token } = await app.call('members.list', { clusterId });
    return {
      clusterIdHex: seen.at(-1).clusterIdHex,
      token,
      members: members.map(storedMember),
    };
  },
  'keys at the oldest and the newest revision': keysThenAndNow,
  'every change since': async (app, clusterId) => {
    const { compactedAt, newest } = await app.call('keys.bounds', { clusterId });
    const from = { clusterId, ...EVERY_KEY, startRevision: compactedAt + 1 };
    const isNewest = ({ kind, events }: Reply) =>
      kind === 'events' && events.at(-1).modRevision >= newest;
    const items = await app.follow('watch.open', from, isNewest);
    return items.flatMap(({ events = [] }) =>
      events.map((event: Reply) => readable(storedChange(event))),
    );
  },
  leases: async (app, clusterId) => {
    const first = await app.first('leases.follow', { clusterId });
    const ids: string[] = first.added.split(' ').filter(Boolean).sort();
    const ask = async (id: string) => {
      const { grantedTtl, keys } = await app.call('leases.keys', { clusterId, id });
      return [id, { grantedTtl, keys: keys.map(text) }];
    };
    return Object.fromEntries(await Promise.all(ids.map(ask)));
  },
  /** Members of different releases compare their data by this hash during an upgrade. */
  'hash of the history': async (app, clusterId) => {
    const { revision, members } = await app.call('storage.hashes', { clusterId });
    return { revision, hashes: members.map(({ name, hash }: Reply) => ({ name, hash })) };
  },
};

async function keysAt(app: AppProgram, clusterId: string, revision: number): Promise<Reply> {
  const all = { clusterId, prefix: Buffer.alloc(0), limit: 1_000, revision };
  const { rows, count } = await app.call('keys.list', all);
  const keys = rows.map(({ key }: Reply) => app.call('keys.get', { clusterId, key, revision }));
  const found = (await Promise.all(keys)).map((row) => readable(storedKey(row)));
  return { count, keys: found };
}

/** Converts bytes to text where possible. */
function readable(row: Record<string, Reply>): Record<string, Reply> {
  const entries = Object.entries(row).map(([name, value]) => [
    name,
    value instanceof Uint8Array ? text(value) : value,
  ]);
  return Object.fromEntries(entries);
}

function text(bytes: Uint8Array): string {
  if (bytes.length > MAX_SHOWN_BYTES) {
    return `SHA-256 ${createHash('sha256').update(bytes).digest('hex')}`;
  }
  const decoded = Buffer.from(bytes).toString();
  return Buffer.from(decoded).equals(bytes) ? decoded : `0x${Buffer.from(bytes).toString('hex')}`;
}

/** Retries until the call succeeds: a cluster may be starting, or an earlier membership change may be pending. */
export async function until<T>(ask: () => Promise<T>, withinMs = 60_000): Promise<T> {
  const deadline = Date.now() + withinMs;
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      if (Date.now() > deadline) throw error;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}

/** Starts a local cluster, if it does not run, and waits for all of its members. */
export async function started(app: AppProgram, clusterId: string): Promise<void> {
  const isLed = ({ leader, nodes }: Reply) =>
    leader !== null && nodes.every(({ term }: Reply) => term !== null);
  // Another run of this test on this machine may hold the ports.
  await until(() => app.call('clusters.start', { clusterId }));
  await app.follow('cluster.overview', { clusterId }, isLed);
  // Connections that were refused while the nodes started are re-established shortly.
  await until(() => app.call('keys.bounds', { clusterId }));
}

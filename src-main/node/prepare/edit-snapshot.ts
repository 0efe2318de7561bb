/** Copies a snapshot with a higher revision, or with authentication enabled. bolt/README.md lists the buckets. */
import { open } from 'node:fs/promises';
import { compareBytes } from '#base/bytes.ts';
import type { DataJobResult, EditJob } from '#base/data-jobs.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import { Bcrypt } from '../auth/bcrypt.ts';
import { ETCD_REVISION_BYTES, etcdRevision } from '../bolt/etcd-rows.ts';
import {
  AUTH_BUCKET,
  AUTH_ENABLED,
  AUTH_REVISION,
  META_BUCKET,
  ROLES_BUCKET,
  USERS_BUCKET,
} from '../bolt/etcd-schema.ts';
import { BoltFile } from '../bolt/reader.ts';
import { type BoltBucket, type BoltRow, writeBoltFile } from '../bolt/writer.ts';
import { decodeUser, encodeUser } from '../storage/schema/access.ts';
import { readU64, U64_BYTES, writeU64 } from '../storage/schema/numbers.ts';
import { revisionOfFile } from './inspect-data.ts';

/** A node's database lags behind its log after a kill, and behind the leader, but by far fewer revisions than this. */
const REVISION_MARGIN = 1_000_000;
/** etcd's default. */
const BCRYPT_COST = 10;
const ROOT = 'root';
const REQUIRED_BUCKETS = ['key', 'lease', META_BUCKET, AUTH_BUCKET, ROLES_BUCKET, USERS_BUCKET];

type Buckets = Map<string, BoltBucket['rows']>;

export async function editSnapshot(job: EditJob): Promise<DataJobResult> {
  const source = job.snapshot === undefined ? undefined : await BoltFile.open(job.snapshot);
  const buckets: Buckets = new Map(REQUIRED_BUCKETS.map((name) => [name, []]));
  const target = await open(job.to, 'wx', 0o600);
  try {
    for (const name of (await source?.buckets()) ?? []) buckets.set(name, source?.rows(name) ?? []);
    const { above, rootPassword: password } = job;
    const revision = above === undefined ? undefined : await raiseRevision(buckets, source, above);
    const acceptsPassword =
      password === undefined ? undefined : await enableAuthentication(buckets, password);
    const names = [...buckets.keys()].sort();
    await writeBoltFile(
      target,
      names.map((name) => ({ name, rows: buckets.get(name) ?? [] })),
    );
    return { acceptsPassword, revision };
  } finally {
    await target.close();
    await source?.close();
  }
}

/**
 * Leaves the state after a compaction at a later revision. Every etcd since 3.4 continues from that revision, whereas
 * only newer versions of etcdutl have --bump-revision.
 */
async function raiseRevision(
  buckets: Buckets,
  source: BoltFile | undefined,
  above: number,
): Promise<number> {
  const own = source === undefined ? 0 : await revisionOfFile(source);
  const raised = Math.max(own, above) + REVISION_MARGIN;
  const revision = etcdRevision(raised, 0);
  const meta = await readRows(buckets, META_BUCKET);
  meta.set('finishedCompactRev', revision).set('scheduledCompactRev', revision);
  buckets.set(META_BUCKET, sortedRows(meta));
  if (source !== undefined) buckets.set('key', currentVersions(source));
  return raised;
}

async function* currentVersions(source: BoltFile): AsyncGenerator<BoltRow> {
  const newest = new Map<string, string>();
  for await (const { key: at, value } of source.rows('key')) {
    // `etcdutl snapshot restore --bump-revision` writes a row that has no key.
    if (value.length === 0) continue;
    const name = KeyValue.decode(value).key.toString('latin1');
    if (at.length > ETCD_REVISION_BYTES) newest.delete(name);
    else newest.set(name, at.toString('latin1'));
  }
  const kept = new Set(newest.values());
  for await (const row of source.rows('key')) if (kept.has(row.key.toString('latin1'))) yield row;
}

/** Returns whether root has this password afterwards. Data that has authentication enabled stays as it is. */
async function enableAuthentication(buckets: Buckets, password: string): Promise<boolean> {
  const auth = await readRows(buckets, AUTH_BUCKET);
  const users = await readRows(buckets, USERS_BUCKET);
  const row = users.get(ROOT);
  const root = row && decodeUser(row);
  const bcrypt = new Bcrypt(BCRYPT_COST);
  const wasEnabled = auth.get(AUTH_ENABLED)?.[0] === 1;
  if (!wasEnabled) {
    const user = {
      name: Buffer.from(ROOT),
      password: await bcrypt.hash(password),
      // etcd finds a role by binary search.
      roles: [...new Set([ROOT, ...(root?.roles ?? [])])].sort((a, b) =>
        compareBytes(Buffer.from(a), Buffer.from(b)),
      ),
      options: { noPassword: false },
    };
    users.set(ROOT, encodeUser(user));
    const before = auth.get(AUTH_REVISION);
    const revision = Buffer.alloc(U64_BYTES);
    writeU64(revision, (before === undefined ? 1 : readU64(before, 0)) + 1, 0);
    auth.set(AUTH_ENABLED, Buffer.of(1)).set(AUTH_REVISION, revision);
  }
  buckets.set(AUTH_BUCKET, sortedRows(auth)).set(USERS_BUCKET, sortedRows(users));
  return !wasEnabled || bcrypt.matches(ROOT, password, root?.password);
}

/** Consumes a small bucket, and returns its values by their keys as latin1. */
async function readRows(buckets: Buckets, name: string): Promise<Map<string, Buffer>> {
  const rows = new Map<string, Buffer>();
  for await (const { key, value } of buckets.get(name) ?? []) {
    rows.set(key.toString('latin1'), value);
  }
  return rows;
}

function sortedRows(values: ReadonlyMap<string, Buffer>): BoltRow[] {
  const rows = [...values].map(([key, value]) => ({ key: Buffer.from(key, 'latin1'), value }));
  return rows.sort((a, b) => compareBytes(a.key, b.key));
}

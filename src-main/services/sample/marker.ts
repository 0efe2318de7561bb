/**
 * The marker is the key that proves which keys the sample application created: it is created in the same transaction,
 * so exactly those keys share its create revision. Its second version names that revision, which a copy cannot match.
 */
import { sampleMessage } from '#messages/sample.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { compareMod } from '../keys/keys.ts';
import { failure } from '../shared/errors.ts';
import type { CompanyKey } from './company.ts';
import { createOps, putOp, readKey } from './company-keys.ts';

export const MARKER_KEY = '/sample-application/about-these-keys.yaml';

const INTRODUCTION = `# Raftdeck's sample application created this key, and the keys with the same create revision.
# Stopping the application removes them, except those that you have edited.
`;

const revisionLine = (revision: number): string => `createRevision: ${revision}`;

function isGenuine({ version, value, createRevision }: KeyValue): boolean {
  const text = value.toString();
  if (version === 1) return text === INTRODUCTION;
  return text.split(/\r?\n/).includes(revisionLine(createRevision));
}

/** Returns the marker unless it is missing or not genuine, and the cluster's revision. */
export async function readMarker(
  etcd: EtcdConnection,
): Promise<{ marker: KeyValue | null; revision: number }> {
  const { kvs, header } = await etcd.range({ key: Buffer.from(MARKER_KEY) });
  return { marker: kvs.find(isGenuine) ?? null, revision: header?.revision ?? 0 };
}

/** Creates the marker and the keys unless the marker exists, and returns their create revision. Throws FailedPrecondition. */
export async function createMarked(
  etcd: EtcdConnection,
  keys: readonly CompanyKey[],
): Promise<number> {
  const key = Buffer.from(MARKER_KEY);
  const success = [putOp(MARKER_KEY, INTRODUCTION), ...createOps(keys)];
  await etcd.txn({ compare: [compareMod(key, 0)], success });
  const marker = await readKey(etcd, MARKER_KEY);
  if (marker === undefined || !isGenuine(marker)) {
    const message = sampleMessage('foreignMarker', { key: MARKER_KEY });
    throw failure('FailedPrecondition', message, sampleMessage('foreignMarkerHint'));
  }
  const { version, createRevision, modRevision } = marker;
  if (version === 1) {
    const complete = putOp(MARKER_KEY, `${INTRODUCTION}${revisionLine(createRevision)}\n`);
    await etcd.txn({ compare: [compareMod(key, modRevision)], success: [complete] });
  }
  return createRevision;
}

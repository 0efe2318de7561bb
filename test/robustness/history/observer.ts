import { setTimeout as sleep } from 'node:timers/promises';
import { HashKVRequest, type StatusResponse } from '#proto/etcd/rpc.ts';
import type { KvHash } from '../../sim/history.ts';
import type { Engine, TestCluster } from '../../support/cluster.ts';
import { type Target, unary } from './calls.ts';
import type { Recorder } from './recorder.ts';

const EVERY_MS = 250;

/** Periodically records the status that each member reports. */
export async function observe(
  { recorder, cluster, engine }: { recorder: Recorder; cluster: TestCluster; engine: Engine },
  targets: readonly Target[],
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const pids = targets.map((_, i) => cluster.at(i).process.pid);
    const each = (target: Target, i: number) =>
      observeOne(recorder, target, pids[i] as number, engine);
    await Promise.all(targets.map(each));
    await sleep(EVERY_MS);
  }
}

/** Records one member's status. The pid identifies its incarnation, and a replaced member counts as a new one. */
async function observeOne(
  recorder: Recorder,
  target: Target,
  pid: number,
  engine: Engine,
): Promise<void> {
  const { client, name } = target;
  const hash = await hashOf(target, 0).catch(() => undefined);
  const status = await client.status(1_000).catch(() => undefined);
  if (status?.header === undefined || hash === undefined) return;
  const memberId = status.header.memberId.toString(16);
  const member = `${name}/${memberId}`;
  const leader = status.leader.toString(16);
  const { raftIndex: commit, raftAppliedIndex: applied, raftTerm: term, dbSize } = status;
  const alarms = alarmsIn(status).map((alarm) => ({ ...alarm, member: alarm.member.toString(16) }));
  recorder.history.observations.push({
    atMs: recorder.nowMs,
    member,
    memberId,
    incarnation: pid,
    term,
    vote: '0',
    leader,
    // etcd reports the term of its last applied entry, not the leader's current term.
    role: leader === memberId && engine === 'raftdeck' ? 'leader' : 'follower',
    commit,
    applied,
    firstIndex: 0,
    lastIndex: commit,
    revision: status.header.revision,
    compactRevision: hash.compactRevision,
    voters: [],
    learners: [],
    alarms,
    stateBytes: dbSize,
    hash,
  });
}

/** Returns the hash of all keys up to the revision; 0 means the latest. */
export async function hashOf(target: Target, revision: number): Promise<KvHash> {
  const { maintenance } = target.client;
  const request = HashKVRequest.fromPartial({ revision });
  const response = await unary(maintenance.hashKv.bind(maintenance), request);
  const { hash, compactRevision, hashRevision, header } = response;
  // etcd 3.4 does not report which revision it hashed.
  return { revision: hashRevision || revision || (header?.revision ?? 0), compactRevision, hash };
}

/** Parses the alarms from the error strings of a status response, which needs no quorum. */
export function alarmsIn({ errors }: StatusResponse): { member: bigint; alarm: string }[] {
  return errors.flatMap((error) => {
    const [, member, alarm] = /memberID:(\d+) alarm:(\w+)/.exec(error) ?? [];
    return member === undefined || alarm === undefined ? [] : [{ member: BigInt(member), alarm }];
  });
}

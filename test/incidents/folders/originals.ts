/** Builds the data folders of real members at several ages, and records every state that their clusters had. */
import { cpSync, readdirSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { passes, until } from '#base/testing/wait.ts';
import { readFrame } from '#hosts/cli/doctor/member-dir-wal.ts';
import { PutRequest } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { Lab, Member } from '../startup/lab.ts';

const KEYS = 60;
/** Of the 64 MB that etcd preallocates for a WAL file, copies keep this much. */
const PREALLOCATED_BYTES = 4_096;
const ALL_KEYS = { key: Buffer.of(0), rangeEnd: Buffer.of(0) };

export type Keys = Record<string, string>;

export interface Original {
  name: string;
  memberId: bigint;
  /** Copies of the folder `member`, oldest first, each with a revision that the member had applied. */
  ages: { dir: string; revision: number }[];
  /** The keys of the member's cluster at each revision. */
  history: Map<number, Keys>;
}

export async function readKeys(
  etcd: EtcdConnection,
  revision = 0,
): Promise<{ keys: Keys; revision: number; memberId: bigint }> {
  const { kvs, header } = await etcd.range({ ...ALL_KEYS, revision });
  const keys = Object.fromEntries(kvs.map(({ key, value }) => [String(key), String(value)]));
  return { keys, revision: header?.revision ?? 0, memberId: header?.memberId ?? 0n };
}

/** Returns the length of a WAL file without its preallocated rest. */
export function measureRecords(bytes: Buffer): number {
  let end = 0;
  for (let frame = readFrame(bytes, 0); frame && frame.end <= bytes.length;) {
    end = frame.end;
    frame = readFrame(bytes, end);
  }
  return end;
}

class Recorder {
  readonly originals: Map<Member, Original> = new Map();
  readonly #history = new Map<number, Keys>([[1, {}]]);
  readonly #lab: Lab;
  #writes = 0;

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  /** Performs puts, transactions and deletions, and then reads every new revision. */
  async write(member: Member, count: number): Promise<void> {
    const etcd = this.#lab.connect(member);
    for (let i = 0; i < count; i++) {
      const n = this.#writes++;
      const key = Buffer.from(`/key/${(n * 7) % KEYS}`);
      const put = { key, value: Buffer.from(`${member.name} ${n};`.repeat(5 + (n % 60))) };
      const request = { $case: 'requestPut', value: PutRequest.create(put) } as const;
      const send = () => {
        if (n % 11 === 10) return etcd.deleteRange({ key: Buffer.from(`/key/${n % KEYS}`) });
        return n % 3 === 0 ? etcd.txn({ success: [{ request }] }) : etcd.put(put);
      };
      await until('a write', passes(send));
    }
    const { revision } = await this.#read(etcd);
    for (let at = this.#history.size + 1; at <= revision; at++) {
      this.#history.set(at, (await this.#read(etcd, at)).keys);
    }
  }

  async compact(member: Member): Promise<void> {
    await this.#lab.connect(member).compact({ revision: this.#history.size - 5, physical: true });
  }

  /** Copies the folder of a running member, which is what a crash would leave. */
  async copyRunning(member: Member, name: string): Promise<void> {
    const { memberId } = await this.#read(this.#lab.connect(member));
    this.add(member, name, memberId);
    this.copy(member);
  }

  add(member: Member, name: string, memberId: bigint): void {
    if (this.originals.has(member)) return;
    this.originals.set(member, { name, memberId, ages: [], history: this.#history });
  }

  copy(member: Member, revision: number = this.#history.size): void {
    const { ages } = this.originals.get(member) as Original;
    const dir = join(this.#lab.dir, 'originals', `${member.name}-${ages.length}`);
    const filter = (path: string) => !/\.tmp$|\/tmp\d+$/.test(path);
    cpSync(join(member.dataDir, 'member'), dir, { recursive: true, filter });
    for (const name of readdirSync(join(dir, 'wal'))) {
      const file = join(dir, 'wal', name);
      truncateSync(file, measureRecords(readFileSync(file)) + PREALLOCATED_BYTES);
    }
    ages.push({ dir, revision });
  }

  #read(etcd: EtcdConnection, revision = 0): ReturnType<typeof readKeys> {
    return until('a read', () => readKeys(etcd, revision).catch(() => undefined));
  }
}

export async function buildOriginals(lab: Lab): Promise<Original[]> {
  const recorders = [await recordSingle(lab), await recordCluster(lab)];
  return recorders.flatMap(({ originals }) => [...originals.values()]);
}

/** The only member of a cluster, which never takes a Raft snapshot. */
async function recordSingle(lab: Lab): Promise<Recorder> {
  const recorder = new Recorder(lab);
  const [member] = await lab.prepare(1);
  await member.start();
  for (const count of [20, 40, 40]) {
    await recorder.write(member, count);
    await recorder.copyRunning(member, 'single');
  }
  await member.stop();
  recorder.copy(member);
  return recorder;
}

/** Three voters that take snapshots, of which one falls behind and one is removed, and a learner. */
async function recordCluster(lab: Lab): Promise<Recorder> {
  const recorder = new Recorder(lab);
  const members = await lab.prepare(3);
  const [steady, lagging, removed] = members;
  const flags: Record<string, string> = {
    'snapshot-count': '40',
    'strict-reconfig-check': 'false',
  };
  // This makes the leader send a snapshot. etcd 3.4 has no such flag.
  if (lab.series === '3.7') flags['snapshot-catchup-entries'] = '5';
  for (const member of members) Object.assign(member.flags, flags);
  await Promise.all(members.map((member) => member.start()));
  const advance = async (count: number, running: Record<string, Member>) => {
    await recorder.write(steady, count);
    for (const [name, member] of Object.entries(running)) await recorder.copyRunning(member, name);
  };
  await advance(20, { steady, lagging, removed });
  await lagging.stop();
  await advance(70, { steady });
  await lagging.start();
  await recorder.compact(steady);
  await advance(20, { steady, lagging });

  const etcd = lab.connect(steady);
  await etcd.memberRemove(recorder.originals.get(removed)?.memberId ?? 0n);
  await removed.logs(/permanently removed|removed from (the )?cluster|removed member/);
  await removed.stop();
  recorder.copy(removed);
  // If the leader was removed, a proposal before the next election would be lost.
  await lab.keys(steady);

  const [learner] = await lab.prepare(1);
  const { member: added } = await etcd.memberAdd({ peerURLs: [learner.peerUrl], isLearner: true });
  Object.assign(learner.flags, flags, {
    'initial-cluster': [steady, lagging, learner].map((m) => `${m.name}=${m.peerUrl}`).join(),
    'initial-cluster-state': 'existing',
  });
  await learner.start();
  await advance(45, { steady, lagging });
  await learner.stop();
  recorder.add(learner, 'learner', added?.ID ?? 0n);
  recorder.copy(learner, 1);
  for (const member of [lagging, steady]) {
    await member.stop();
    recorder.copy(member);
  }
  return recorder;
}

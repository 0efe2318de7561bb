/** For each failure, a small application on the `etcd3` package, written once correctly and once naively. */
import { once } from 'node:events';
import type { Etcd3, IWatchResponse } from 'etcd3';
import { until } from '#base/testing/wait.ts';
import type { Cluster, Failure } from '#hosts/testing/api.d.ts';

interface Trial {
  cluster: Cluster;
  /** Returns a client that is closed after the trial. By default it knows every endpoint. */
  connect(hosts?: string[]): Etcd3;
  isCorrect: boolean;
}

export interface Scenario {
  /** Runs the application through the failure, and returns what it ends up with. */
  run(trial: Trial): Promise<unknown>;
  correct: unknown;
  naive: unknown;
}

/** The correct client knows every endpoint and retries an idempotent write. The naive one knows only the leader. */
async function writeThroughElection({ cluster, connect, isCorrect }: Trial): Promise<unknown> {
  const client = connect(isCorrect ? cluster.endpoints : [(await cluster.leader()).endpoint]);
  await client.put('status').value('before');
  await cluster.fail('leader-dies');
  const write = () =>
    client
      .put('status')
      .value('after')
      .options({ deadline: Date.now() + 10_000 })
      .then(
        () => 'written',
        () => undefined,
      );
  return isCorrect ? until('the write', write) : ((await write()) ?? 'unavailable');
}

/** Both clients retry a compare-and-swap. Only the correct one records its request, and so recognises its own write. */
async function depositOnce({ cluster, connect, isCorrect }: Trial): Promise<unknown> {
  const client = connect();
  await client.put('balance').value('100');
  await cluster.fail('lost-response', { prefix: 'balance' });
  await until('the deposit', async () => {
    if (isCorrect && (await client.get('deposits/42')) !== null) return true;
    const balance = Number(await client.get('balance'));
    const deposit = [
      client.put('balance').value(balance + 10),
      client.put('deposits/42').value(''),
    ];
    const swap = client.if('balance', 'Value', '==', String(balance)).then(...deposit);
    return (await swap.commit().catch(() => undefined))?.succeeded;
  });
  return client.get('balance').string();
}

/** Both clients hold a lock. Only the correct one makes its write conditional on still holding it. */
async function writeUnderLock({ cluster, connect, isCorrect }: Trial): Promise<unknown> {
  const client = connect();
  const lease = client.lease(600, { autoKeepAlive: false });
  const acquired = await lease.put('lock').value('first');
  await cluster.fail('lease-expires', { prefix: 'lock' });
  const takeOver = [client.put('lock').value('second'), client.put('report').value('by second')];
  await client
    .if('lock', 'Create', '==', 0)
    .then(...takeOver)
    .commit();
  const write = client.put('report').value('by first');
  const fenced = client.if('lock', 'Create', '==', Number(acquired.header.revision)).then(write);
  await (isCorrect ? fenced.commit() : write.exec());
  return client.get('report').string();
}

/** A cache of the keys under `config/`. */
class Mirror {
  readonly keys = new Set<string>();
  revision = 0;
  readonly #client: Etcd3;

  constructor(client: Etcd3) {
    this.#client = client;
  }

  async list(): Promise<void> {
    const { kvs, header } = await this.#client.getAll().prefix('config/').exec();
    this.keys.clear();
    for (const { key } of kvs) this.keys.add(`${key}`);
    this.revision = Number(header.revision);
  }

  /** Resolves once the watch is open. `ended` resolves with the compact revision, or with 0 if the stream broke. */
  async watch(start_revision: number): Promise<{ ended: Promise<number> }> {
    const stream = await this.#client.watchClient.watch();
    const ended = new Promise<number>((resolve) => {
      stream.on('error', () => resolve(0));
      stream.on('data', ({ events, canceled, compact_revision }: IWatchResponse) => {
        for (const { type, kv } of events) {
          if (type === 'Put') this.keys.add(`${kv.key}`);
          else this.keys.delete(`${kv.key}`);
          this.revision = Number(kv.mod_revision);
        }
        if (canceled) resolve(Number(compact_revision));
      });
    });
    const range = { key: Buffer.from('config/'), range_end: Buffer.from('config0') };
    stream.write({ create_request: { ...range, start_revision } });
    await once(stream as never, 'data');
    return { ended };
  }

  /** Returns the keys once an event has arrived that follows all earlier changes. */
  async settled(): Promise<string[]> {
    await this.#client.put('config/last').value('');
    await until('the last event', () => this.keys.has('config/last'));
    return [...this.keys].sort();
  }
}

async function openMirror(client: Etcd3) {
  await client.put('config/old').value('');
  const mirror = new Mirror(client);
  await mirror.list();
  return { mirror, ...(await mirror.watch(mirror.revision + 1)) };
}

/** The correct client resumes after its last revision. The naive one watches from "now". */
async function mirrorThroughCut({ cluster, connect, isCorrect }: Trial): Promise<unknown> {
  const { mirror, ended } = await openMirror(connect());
  await cluster.fail('connections-cut');
  await ended;
  await connect().delete().key('config/old');
  // The read makes the node that the client reconnects to apply the deletion first.
  await Promise.all(cluster.endpoints.map((host) => connect([host]).get('config/old').string()));
  await mirror.watch(isCorrect ? mirror.revision + 1 : 0);
  return mirror.settled();
}

/** The correct client lists the keys again. The naive one skips ahead to the compact revision. */
async function mirrorThroughCompaction({ cluster, connect, isCorrect }: Trial): Promise<unknown> {
  const { mirror, ended } = await openMirror(connect());
  await cluster.fail('watch-compacted', { meanwhile: () => connect().delete().key('config/old') });
  const compactRevision = await ended;
  if (isCorrect) await mirror.list();
  await mirror.watch(isCorrect ? mirror.revision + 1 : compactRevision);
  return mirror.settled();
}

/** The correct client gives its read a deadline, and so can use its fallback. The naive one waits for the response. */
async function readInTime({ cluster, connect, isCorrect }: Trial): Promise<unknown> {
  const client = connect();
  await client.put('flag').value('stored');
  await cluster.fail('slow', { delayMs: isCorrect ? 60_000 : 300 });
  const startedMs = performance.now();
  const options = isCorrect ? { deadline: Date.now() + 100 } : {};
  const value = await client
    .get('flag')
    .options(options)
    .string()
    .catch(() => 'fallback');
  return isCorrect ? value : { value, isLate: performance.now() - startedMs > 250 };
}

const MIRRORED = { correct: ['config/last'], naive: ['config/last', 'config/old'] };

export const SCENARIOS: Record<Failure, Scenario> = {
  'leader-dies': { run: writeThroughElection, correct: 'written', naive: 'unavailable' },
  'lost-response': { run: depositOnce, correct: '110', naive: '120' },
  'connections-cut': { run: mirrorThroughCut, ...MIRRORED },
  'lease-expires': { run: writeUnderLock, correct: 'by second', naive: 'by first' },
  'watch-compacted': { run: mirrorThroughCompaction, ...MIRRORED },
  slow: { run: readInTime, correct: 'fallback', naive: { value: 'stored', isLate: true } },
};

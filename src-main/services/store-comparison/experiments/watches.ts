/** An experiment with several watches on one stream, as etcd's clients use them. */
import { prefixEnd } from '#base/bytes.ts';
import { experimentsMessage } from '#messages/experiments.ts';
import { Event_EventType } from '#proto/etcd/kv.ts';
import {
  WatchCreateRequest,
  WatchCreateRequest_FilterType,
  type WatchRequest,
  type WatchResponse,
  WatchService,
} from '#proto/etcd/rpc.ts';
import type { EndpointChannel } from '#remote/channel.ts';
import { failure } from '../../shared/errors.ts';
import type { ExperimentRun } from './experiment-run.ts';

const WAIT_MS = 10_000;
/** The watch ids on the stream. */
const KEY = 1;
const PREFIX = 2;
const DELETIONS = 3;

export async function oneStream(experiment: ExperimentRun): Promise<void> {
  await experiment.put('writer', 'node/1', '10.0.0.7');
  const key = experiment.key('node/');
  const below = { key, rangeEnd: prefixEnd(key) };
  const found = await experiment.range('observer', 'key=node/ range_end=node0', below);
  const startRevision = (found.header?.revision ?? 0) + 1;
  const stream = new SharedStream(experiment);
  try {
    await stream.create(KEY, 'key=node/1', { key: experiment.key('node/1'), startRevision });
    await stream.create(PREFIX, 'key=node/ range_end=node0', { ...below, startRevision });
    const filters = [WatchCreateRequest_FilterType.NOPUT];
    const summary = 'key=node/ range_end=node0 filters=NOPUT';
    await stream.create(DELETIONS, summary, { ...below, startRevision, filters });
    await experiment.put('writer', 'node/1', '10.0.0.8');
    await experiment.put('writer', 'node/2', '10.0.0.9');
    await experiment.put('writer', 'other', 'x');
    await experiment.etcd.deleteRange({ key: experiment.key('node/2') });
    await experiment.until(() => stream.seen(PREFIX).length === 3, WAIT_MS);
    await stream.cancel(PREFIX);
    await experiment.put('writer', 'node/1', '10.0.0.10');
    await experiment.until(() => stream.seen(KEY).length === 2, WAIT_MS);
  } finally {
    stream.close();
  }
  const seen = (id: number) => stream.seen(id).join(', ');
  experiment.check(
    'The watch on one key received {seen}.',
    '单个键的监听看到 {seen}。',
    seen(KEY) === 'PUT node/1, PUT node/1',
    { seen: seen(KEY) },
  );
  experiment.check(
    'The watch on the prefix received {seen}, and nothing after it was cancelled.',
    '前缀的监听看到 {seen}，取消之后不再收到事件。',
    seen(PREFIX) === 'PUT node/1, PUT node/2, DELETE node/2',
    { seen: seen(PREFIX) },
  );
  experiment.check(
    'The watch that filters out puts received {seen}.',
    '排除写入的监听看到 {seen}。',
    seen(DELETIONS) === 'DELETE node/2',
    { seen: seen(DELETIONS) },
  );
}

type WatchStream = ReturnType<typeof EndpointChannel.prototype.duplex<WatchRequest, WatchResponse>>;

class SharedStream {
  readonly #experiment: ExperimentRun;
  readonly #stream: WatchStream;
  readonly #events = new Map<number, string[]>();
  readonly #created = new Set<number>();
  readonly #cancelled = new Set<number>();
  #error: Error | null = null;

  constructor(experiment: ExperimentRun) {
    this.#experiment = experiment;
    const [channel] = experiment.etcd.candidates();
    if (channel === undefined) throw failure('Unavailable', experimentsMessage('noEndpoint'));
    this.#stream = channel.duplex(WatchService.watch, { requireLeader: true });
    this.#stream.on('data', (response: WatchResponse) => this.#take(response));
    this.#stream.on('error', (error) => {
      this.#error = error;
    });
  }

  seen(id: number): string[] {
    return this.#events.get(id) ?? [];
  }

  create(id: number, summary: string, wanted: Partial<WatchCreateRequest>): Promise<void> {
    const value = { ...WatchCreateRequest.create(), ...wanted, watchId: BigInt(id) };
    const request: WatchRequest = { requestUnion: { $case: 'createRequest', value } };
    return this.#send(`${summary} watch_id=${id}`, request, this.#created, id);
  }

  cancel(id: number): Promise<void> {
    const request: WatchRequest = {
      requestUnion: { $case: 'cancelRequest', value: { watchId: BigInt(id) } },
    };
    return this.#send(`cancel watch_id=${id}`, request, this.#cancelled, id);
  }

  close(): void {
    this.#stream.cancel();
  }

  async #send(
    summary: string,
    request: WatchRequest,
    done: Set<number>,
    id: number,
  ): Promise<void> {
    const isDone = () => {
      if (this.#error !== null) throw this.#error;
      return done.has(id);
    };
    await this.#experiment.call(
      { who: 'stream', method: 'Watch', request: summary },
      () => {
        this.#stream.write(request);
        return this.#experiment.until(isDone, WAIT_MS);
      },
      () => 'OK',
    );
  }

  #take({ watchId, created, canceled, events }: WatchResponse): void {
    if (created) this.#created.add(watchId);
    if (canceled) this.#cancelled.add(watchId);
    const texts = events.map(({ type, kv }) => {
      const name = this.#experiment.shortKey(kv?.key ?? Buffer.alloc(0));
      return `${type === Event_EventType.DELETE ? 'DELETE' : 'PUT'} ${name}`;
    });
    this.#events.set(watchId, [...this.seen(watchId), ...texts]);
    for (const text of texts) this.#experiment.event('stream', `watch_id=${watchId} ${text}`);
  }
}

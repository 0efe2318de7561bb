import { setTimeout as sleep } from 'node:timers/promises';
import type { ConstantHeaders } from '#node/rpc/h2/hpack/encoder.ts';
import type { ClosedLoop, LoadResult } from '../loads.ts';
import { Histogram } from '../measure/histogram.ts';
import { FastRandom } from '../measure/random.ts';
import { type Address, authority } from './call.ts';
import { type CallListener, ClientConnection, requestHeaders } from './connection.ts';
import { HttpConnection } from './http-connection.ts';
import {
  aimPut,
  headerRevision,
  isAnswerFor,
  KEY_AT,
  keyOf,
  Path,
  putTemplate,
  rangeTemplate,
  valueFor,
  writeKey,
} from './messages.ts';

/** Counters shared by all clients of a run. */
class Tally {
  readonly histogram = new Histogram();
  /** The start of the measured interval, on the performance.now() clock. */
  fromMs = Number.POSITIVE_INFINITY;
  untilMs = Number.POSITIVE_INFINITY;
  running = true;
  succeeded = 0;
  errors = 0;
  firstError = '';

  failed(reason: string): void {
    this.errors++;
    if (this.firstError === '') this.firstError = reason;
  }
}

type Connection = ClientConnection | HttpConnection;

/** A client that sends a request, checks the response and repeats. */
abstract class Client implements CallListener {
  readonly finished: Promise<void>;
  protected readonly random: FastRandom;
  protected readonly load: ClosedLoop;
  protected abstract readonly request: Buffer;
  readonly #tally: Tally;
  readonly #connection: Connection;
  readonly #headers: ConstantHeaders;
  #finish: () => void = () => {};
  #startedMs = 0;
  #right: boolean = false;

  constructor(
    load: ClosedLoop,
    tally: Tally,
    connection: Connection,
    headers: ConstantHeaders,
    index: number,
  ) {
    this.load = load;
    this.#tally = tally;
    this.#connection = connection;
    this.#headers = headers;
    this.random = new FastRandom(load.seed * 7919 + index);
    this.finished = new Promise((resolve) => {
      this.#finish = resolve;
    });
  }

  start(): void {
    this.aim();
    this.#right = false;
    this.#startedMs = performance.now();
    this.#connection.unary(this.#headers, this.request, this);
  }

  onMessage(bytes: Buffer, start: number, end: number): void {
    this.#right = this.isRight(bytes, start, end);
  }

  onEnd(status: number, message: string): void {
    const tally = this.#tally;
    if (status !== 0) tally.failed(`status ${status}: ${message}`);
    else if (!this.#right) tally.failed('a wrong answer');
    else {
      const now = performance.now();
      tally.succeeded++;
      if (now >= tally.fromMs && now < tally.untilMs) tally.histogram.record(now - this.#startedMs);
    }
    if (tally.running && this.#connection.failure === undefined) this.start();
    else this.#finish();
  }

  /** Prepares the next request. */
  protected abstract aim(): void;
  /** Validates a response. */
  protected abstract isRight(bytes: Buffer, start: number, end: number): boolean;
}

class PutClient extends Client {
  protected readonly request: Buffer = putTemplate();

  protected aim(): void {
    aimPut(this.request, this.random.below(this.load.keys));
  }

  protected isRight(bytes: Buffer, start: number, end: number): boolean {
    return headerRevision(bytes, start, end) > 1;
  }
}

class RangeClient extends Client {
  protected readonly request: Buffer = rangeTemplate();

  protected aim(): void {
    writeKey(this.request, KEY_AT, this.random.below(this.load.keys));
  }

  protected isRight(bytes: Buffer, start: number, end: number): boolean {
    return isAnswerFor(bytes, start, end, this.request);
  }
}

const base64 = (bytes: Buffer) => bytes.toString('base64');

class JsonPutClient extends Client {
  protected request: Buffer = Buffer.alloc(0);

  protected aim(): void {
    const key = keyOf(this.random.below(this.load.keys));
    this.request = Buffer.from(`{"key":"${base64(key)}","value":"${base64(valueFor(key))}"}`);
  }

  protected isRight(bytes: Buffer, start: number, end: number): boolean {
    return bytes.subarray(start, end).includes('"revision":"');
  }
}

class JsonRangeClient extends Client {
  protected request: Buffer = Buffer.alloc(0);
  #value = '';

  protected aim(): void {
    const key = keyOf(this.random.below(this.load.keys));
    this.request = Buffer.from(`{"key":"${base64(key)}"}`);
    this.#value = `"value":"${base64(valueFor(key))}"`;
  }

  protected isRight(bytes: Buffer, start: number, end: number): boolean {
    return bytes.subarray(start, end).includes(this.#value);
  }
}

const GRPC = ClientConnection;
const KINDS = {
  put: { make: PutClient, path: Path.put, over: GRPC },
  range: { make: RangeClient, path: Path.range, over: GRPC },
  putJson: { make: JsonPutClient, path: '/v3/kv/put', over: HttpConnection },
  rangeJson: { make: JsonRangeClient, path: '/v3/kv/range', over: HttpConnection },
} as const;

/** Keeps one request in flight per client until the time is up, then waits for the last responses. */
export async function runClosedLoop(load: ClosedLoop): Promise<LoadResult> {
  const { make, path, over } = KINDS[load.operation];
  const tally = new Tally();
  const addressOf = (i: number) => load.addresses[i % load.addresses.length] as Address;
  const connections = await Promise.all(
    Array.from(
      { length: load.connections },
      (_, i): Promise<Connection> => over.connect(addressOf(i)),
    ),
  );
  const headers = load.addresses.map((address) =>
    requestHeaders(path, authority(address), address.token),
  );
  const cpu = process.cpuUsage();
  const clients = Array.from({ length: load.clients }, (_, i) => {
    const at = i % load.connections;
    const head = headers[at % headers.length] as ConstantHeaders;
    return new make(load, tally, connections[at] as Connection, head, i);
  });
  for (const client of clients) client.start();
  await sleep(load.warmupMs);
  tally.fromMs = performance.now();
  await sleep(load.durationMs);
  tally.untilMs = performance.now();
  tally.running = false;
  await Promise.all(clients.map((client) => client.finished));
  for (const connection of connections) connection.close();
  const { user, system } = process.cpuUsage(cpu);
  return {
    operations: tally.histogram.total,
    seconds: (tally.untilMs - tally.fromMs) / 1000,
    buckets: tally.histogram.buckets(),
    succeeded: tally.succeeded,
    errors: tally.errors,
    firstError: tally.firstError,
    cpuSeconds: (user + system) / 1e6,
  };
}

import { silentLogger } from '#base/logger.ts';
import type { Random } from '#base/prng.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { createServices } from '#node/api/services.ts';
import { LiveBackend } from '#node/api/testing/live-backend.ts';
import { TEST_SECRETS } from '#node/api/testing/secrets.ts';
import type { ApplyResponses, InternalRequestBody } from '#node/apply/types.ts';
import { iterate } from '#node/rpc/iterate.ts';
import type { CallContext, MethodImplementation } from '#node/rpc/service.ts';
import { TxnRequest } from '#proto/etcd/rpc.ts';
import { InternalRequest } from '#proto/raftdeck/internal.ts';
import { oneOf, varint } from '../mutate.ts';
import { mutatedMessage } from '../protobuf.ts';
import { Finding, type Target } from '../target.ts';
import { sampleRequests } from './request-samples.ts';

/** The event-loop ticks that a call gets before its client disconnects, and again afterwards. */
const TURNS = 8;
/** Deeper than any limit, but still fast to generate. */
const MAX_NESTING = 3_000;

/**
 * Passes each proposal through the log entry codec. An entry that cannot be decoded or applied would crash every member
 * of the cluster.
 */
class CodecBackend extends LiveBackend {
  override readonly limits = {
    maxTxnOps: 128,
    maxRequestBytes: 1536 * 1024,
    minLeaseTtlSeconds: 2,
  };

  override async propose<K extends InternalRequestBody['$case']>(
    request: Extract<InternalRequestBody, { $case: K }>,
  ): Promise<{ response: ApplyResponses[K]; revision: number }> {
    const entry = InternalRequest.encode({
      id: 1n,
      request: request as InternalRequestBody,
      principal: undefined,
    });
    const decoded = fatalUnless(() => InternalRequest.decode(entry.finish()).request);
    if (decoded?.$case !== request.$case)
      throw new Finding('an entry is decoded as another kind of request');
    const same = decoded as Extract<InternalRequestBody, { $case: K }>;
    return super.propose(same).catch((error: unknown) => {
      if (error instanceof Error && error.name === 'CodedError') throw error;
      throw new Finding(`applying fails: ${error instanceof Error ? error.stack : error}`);
    });
  }
}

function fatalUnless<T>(run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw new Finding(`an entry cannot be read again: ${error}`);
  }
}

function newBackend(): CodecBackend {
  const backend = new CodecBackend();
  const { machine } = backend;
  machine.grant(7n);
  for (const key of ['a', 'b', 'c', 'a']) machine.put(key, `value of ${key}`, { lease: 7n });
  machine.delete('b');
  machine.compact(3);
  return backend;
}

function methodsOf(backend: CodecBackend): MethodImplementation[] {
  const deps = {
    logger: silentLogger,
    clock: new FakeClock(),
    secrets: TEST_SECRETS,
    watchProgressIntervalMs: 600_000,
  };
  return createServices(backend, deps).flatMap(({ methods }) => methods);
}

/** Encodes a call: the first byte selects the method, and each message has a length prefix. */
function callOf(method: number, ...messages: Uint8Array[]): Buffer {
  const parts = messages.flatMap((bytes) => [varint(BigInt(bytes.length)), bytes]);
  return Buffer.concat([Buffer.from([method]), ...parts]);
}

function messagesIn(bytes: Buffer): Buffer[] {
  const messages: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    let [length, factor] = [0, 1];
    for (let more = true; more && at < bytes.length; factor *= 128) {
      const byte = bytes[at++] as number;
      length += (byte & 0x7f) * factor;
      more = byte >= 0x80 && factor < 2 ** 28;
    }
    messages.push(bytes.subarray(at, at + length));
    at += length;
  }
  return messages;
}

/** Ignores expected rejections and throws errors that no client should be able to cause. */
function checkRefusal(error: unknown): void {
  if (error instanceof Finding) throw error;
  if (error instanceof Error && error.name === 'RpcError') return;
  // The test backend does not implement every feature.
  if (error instanceof Error && error.message === 'not part of this backend') return;
  throw error;
}

const turn = () => new Promise<void>((resolve) => setImmediate(resolve));

async function settles(call: Promise<unknown>, { machine }: CodecBackend): Promise<boolean> {
  let done = false;
  const settled = () => {
    done = true;
  };
  call.then(settled, settled);
  for (let i = 0; i < TURNS && !done; i++) {
    await turn();
    machine.compactAll();
    machine.tasks.drain();
  }
  return done;
}

function start(method: MethodImplementation, messages: Buffer[], context: CallContext) {
  const responses = { write: () => true, onDrain: () => {} };
  const [first = Buffer.alloc(0)] = messages;
  if (method.kind === 'unary') return method.invoke(first, context);
  if (method.kind === 'serverStream') return method.invoke(first, responses, context);
  const stream = {
    onMessage: (listener: (bytes: Buffer) => void) => {
      for (const message of messages) listener(message);
    },
    onEnd: () => {},
    pause: () => {},
    resume: () => {},
  };
  const requests = { ...stream, [Symbol.asyncIterator]: () => iterate(stream, context.signal) };
  return method.invoke(requests, responses, context);
}

/** Turns a synchronous throw into a rejection that the caller can handle. */
async function begin(method: MethodImplementation, messages: Buffer[], context: CallContext) {
  return start(method, messages, context);
}

async function runCall(input: Buffer): Promise<void> {
  const backend = newBackend();
  const methods = methodsOf(backend);
  const method = methods[(input[0] ?? 0) % methods.length] as MethodImplementation;
  const client = new AbortController();
  const context: CallContext = {
    signal: client.signal,
    get aborted() {
      return client.signal.aborted;
    },
    deadline: undefined,
    peer: 'fuzz',
    metadata: { get: () => undefined },
  };
  const call = begin(method, messagesIn(input.subarray(1)), context);
  call.catch(() => {});
  if (!(await settles(call, backend))) {
    client.abort();
    if (!(await settles(call, backend)))
      throw new Finding('the call continues after its client has disconnected');
  }
  await call.then(() => {}, checkRefusal);
}

/** Generates deeply nested transactions or protobuf groups. */
function nested(random: Random, txnMethod: number): Buffer {
  // Favour depths near the limits: groups, transactions, and messages for the codecs.
  const near = oneOf(random, [100, 129, 500]) - 5 + random.below(10);
  const depth = random.below(4) > 0 ? near : random.below(MAX_NESTING);
  if (random.below(3) === 0) {
    const field = oneOf(random, [4, 100]);
    const open = Array.from({ length: depth }, () => varint(BigInt((field << 3) | 3)));
    const close = Array.from({ length: depth }, () => varint(BigInt((field << 3) | 4)));
    return callOf(txnMethod, Buffer.concat([...open, ...(random.below(2) === 0 ? [] : close)]));
  }
  // The innermost transaction adds one or two levels.
  const compare = [{ key: Buffer.from('a') }];
  let txn: Buffer = Buffer.from(
    TxnRequest.encode(TxnRequest.fromPartial(random.below(2) === 0 ? {} : { compare })).finish(),
  );
  for (let i = 0; i < depth; i++) {
    const op = Buffer.concat([Buffer.from([0x22]), varint(BigInt(txn.length)), txn]);
    const tag = oneOf(random, [0x12, 0x1a]);
    txn = Buffer.concat([Buffer.from([tag]), varint(BigInt(op.length)), op]);
  }
  return callOf(txnMethod, txn);
}

/** Mutates the messages of a call and keeps its framing. */
function changed(random: Random, call: Buffer): Buffer {
  const messages = messagesIn(call.subarray(1)).map((message) => {
    let changing = message;
    for (let i = random.below(4); i >= 0; i--) changing = mutatedMessage(random, changing);
    return changing;
  });
  return callOf(call[0] as number, ...messages);
}

/** Fuzzes every API method against a real state machine. */
export function requestsTarget(): Target {
  const methods = methodsOf(newBackend());
  const numberOf = (path: string) => methods.findIndex((method) => method.path === path);
  const seeds = sampleRequests().map(([path, bytes]) => {
    if (numberOf(path) < 0) throw new Error(`no method ${path}`);
    return callOf(numberOf(path), ...bytes);
  });
  const txnMethod = numberOf('/etcdserverpb.KV/Txn');
  return {
    seeds,
    generate: (random) =>
      random.below(4) === 0 ? nested(random, txnMethod) : changed(random, oneOf(random, seeds)),
    run: runCall,
  };
}

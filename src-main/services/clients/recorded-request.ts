import { idToHex } from '#base/bytes.ts';
import { GRPC_STATUS_NAMES } from '#base/grpc-status.ts';
import type { NamedProcess } from '#base/processes/connection-owners.ts';
import { type PackedRecord, unpackRecords, V2_EXPIRY_METHOD } from '#base/request-record.ts';
import { bytesIn, fieldsIn, listIn, numberIn } from '#common/clients/fields.ts';
import { byRelevance } from '#common/clients/spans.ts';
import type {
  ClientRef,
  Fields,
  KeySpan,
  RequestMessages,
  RequestResult,
  RequestRow,
} from '#contract/clients/rows.ts';
import { Caller, Notes, type RequestsResponse } from '#proto/raftdeck/recorder.ts';
import { decodeMessage } from './decode.ts';
import { type Effects, effectsOf } from './effects.ts';
import { identify } from './identity.ts';
import { reasonsOf } from './reasons.ts';

const CANCELLED = 1;
const NO_NOTES = Notes.create();
/** A node stores the v2 path /a under this prefix. */
const V2_KEYS = Buffer.from('/v2/keys');
/** A keep-alive stream that closes within this time was opened for a single renewal. */
const SINGLE_RENEWAL_MS = 1_000;

/** The parts of a row that need the messages to be decoded. */
export interface Summary
  extends Effects,
    Pick<RequestRow, 'span' | 'lease' | 'result' | 'isFailure' | 'reasons' | 'revision'> {
  /** All keys and ranges that the request names or affects. */
  spans: KeySpan[];
  /** True if the record was truncated, so that the request may concern other keys too. */
  mayHaveMoreKeys: boolean;
  /** True if it succeeded, and only kept a lease or a v2 key alive. */
  isRenewal: boolean;
  isProgressRequest: boolean;
}

/** Returns the requests in one node's response. */
export function requestsOf(node: string, { chunks }: RequestsResponse): RecordedRequest[] {
  return chunks.flatMap(({ records, callers, methods }) =>
    unpackRecords(records).map((record) => {
      const caller = callers[record.caller] ?? Caller.create();
      return new RecordedRequest(node, caller, methods[record.method] ?? '', record);
    }),
  );
}

/** Returns the requests in the files of temporary nodes, oldest first, with their clients. */
export function requestsOfFiles(responses: [node: string, RequestsResponse][]): RecordedRequest[] {
  const owners = new Map<string, NamedProcess>();
  const keyOf = (node: string, { address, userAgent }: Pick<Caller, 'address' | 'userAgent'>) =>
    `${node}\n${address}\n${userAgent}`;
  // The owner of a connection is written after its first requests, so the files are read backwards.
  const batches = responses.toReversed().map(([node, response]) => {
    for (const owner of response.owners) owners.set(keyOf(node, owner), owner);
    const requests = requestsOf(node, response);
    const clients = new Map<Caller, ClientRef>();
    for (const request of requests) {
      const { caller } = request;
      if (caller.address === '') continue;
      request.process = owners.get(keyOf(node, caller));
      request.client = clients.getOrInsertComputed(caller, () => identify(caller, request.process));
    }
    return requests;
  });
  return batches
    .reverse()
    .flat()
    .sort((a, b) => a.record.endMs - b.record.endMs);
}

/** Returns a record without messages, for a row that no node has packed. */
export function recordWithout({ endMs, notes }: { endMs: number; notes: Notes }): PackedRecord {
  const none = new Uint8Array();
  const messages = { request: none, response: none, requestBytes: 0, responseBytes: 0 };
  const outcome = { endMs, durationMs: Number.NaN, status: 0, notes: Notes.encode(notes).finish() };
  return { kind: 'call', caller: 0, method: 0, ...messages, ...outcome };
}

/** One record of a node. It is decoded on first use, because most requests of a busy cluster are never shown. */
export class RecordedRequest {
  readonly node: string;
  readonly caller: Caller;
  readonly record: PackedRecord;
  readonly method: string;
  /** These two are set when the request is added to a log. */
  seq = 0;
  client: ClientRef | null = null;
  /** Set if the node has found the caller's process. */
  process: NamedProcess | undefined;
  readonly #path: string;
  #summary: Summary | undefined;

  constructor(node: string, caller: Caller, path: string, record: PackedRecord) {
    this.node = node;
    this.caller = caller;
    this.record = record;
    this.#path = path;
    const name = path.startsWith('/') ? path.slice(path.lastIndexOf('/') + 1) : path;
    const isHealth = path.startsWith('/grpc.health');
    this.method = record.kind === 'expiry' ? 'LeaseExpired' : isHealth ? `Health${name}` : name;
  }

  get summary(): Summary {
    this.#summary ??= this.#summarize();
    return this.#summary;
  }

  get isV2(): boolean {
    return this.method.endsWith(' /v2/keys') || this.method === V2_EXPIRY_METHOD;
  }

  /** Converts a span of this request to the keys in the store, which differ for the paths of the v2 API. */
  stored({ key, rangeEnd }: KeySpan): KeySpan {
    if (!this.isV2) return { key, rangeEnd };
    const end = rangeEnd.length === 0 ? rangeEnd : Buffer.concat([V2_KEYS, rangeEnd]);
    return { key: Buffer.concat([V2_KEYS, key]), rangeEnd: end };
  }

  /** Of more than `maxEffects` effects, the row has those that are most relevant to `prefix`. */
  row(maxEffects = Number.POSITIVE_INFINITY, prefix?: Uint8Array): RequestRow {
    const { span, lease, result, isFailure, reasons, revision, effects, moreEffects } =
      this.summary;
    const omitted = Math.max(0, effects.length - maxEffects);
    const { endMs, durationMs, requestBytes, responseBytes } = this.record;
    const { address, user, userAgent, isHttp } = this.caller;
    return {
      seq: this.seq,
      atMs: endMs,
      node: this.node,
      client: this.client,
      address,
      user,
      userAgent,
      isHttp,
      method: this.method,
      span,
      lease,
      result,
      isFailure,
      ...(this.summary.isProgressRequest && { isProgressRequest: true }),
      reasons,
      effects: omitted === 0 ? effects : byRelevance(effects, prefix).slice(0, maxEffects),
      moreEffects: moreEffects === null ? null : moreEffects + omitted,
      revision,
      requestBytes,
      responseBytes,
      durationMs: Number.isNaN(durationMs) ? null : durationMs,
    };
  }

  messages(): RequestMessages {
    const { kind, status, request, response, requestBytes, responseBytes } = this.record;
    const isEmptyCall =
      kind === 'call' && status === 0 && response.length > 0 && this.method !== 'Watch';
    const hasRequest = request.length > 0 || isEmptyCall;
    return {
      request: hasRequest ? decodeMessage(this.#path, 'request', request) : null,
      response: response.length > 0 ? decodeMessage(this.#path, 'response', response) : null,
      isRequestCut: request.length < requestBytes,
      isResponseCut: kind === 'call' && response.length < responseBytes,
    };
  }

  #summarize(): Summary {
    const notes = this.record.notes.length === 0 ? NO_NOTES : Notes.decode(this.record.notes);
    const { expiry, key, rangeEnd } = notes;
    const messages = this.messages();
    const { request, response } = messages;
    const result = this.#result(messages, notes);
    const { effects, moreEffects } = effectsOf(this.method, messages, notes);
    const named = key.length > 0 ? [{ key, rangeEnd }] : spansOf(request);
    const lease = this.method.startsWith('Lease') ? (response?.ID ?? request?.ID) : request?.lease;
    const revision = expiry?.revision ?? numberIn(fieldsIn(response, 'header'), 'revision');
    const spans = named.length > 0 && !this.isV2 ? named : [...named, ...effects.map(spanOf)];
    return {
      span: (expiry ? spans : named)[0] ?? null,
      spans,
      mayHaveMoreKeys: this.method === 'Txn' ? messages.isRequestCut : moreEffects !== 0,
      isRenewal: notes.isRefresh || (this.method === 'LeaseKeepAlive' && this.#isRenewal(result)),
      isProgressRequest: this.method === 'Watch' && request?.progress_request !== undefined,
      effects,
      moreEffects,
      lease: expiry ? idToHex(expiry.id) : typeof lease === 'string' ? lease : null,
      result,
      isFailure: ['error', 'false', 'expired', 'noLease'].includes(result.kind),
      reasons: reasonsOf(notes),
      revision: revision || notes.revision || null,
    };
  }

  /** The end of a longer stream is no part of a renewal: it shows when a client stopped renewing. */
  #isRenewal({ kind }: RequestResult): boolean {
    return kind === 'ttl' || (kind === 'closed' && this.record.durationMs < SINGLE_RENEWAL_MS);
  }

  #result({ response, isResponseCut }: RequestMessages, notes: Notes): RequestResult {
    const { kind, status } = this.record;
    if (kind === 'expiry' || this.method === V2_EXPIRY_METHOD) return { kind: 'expired' };
    if (notes.injected !== undefined) return { kind: 'injected', ...notes.injected };
    // Cancelling is the normal way to end a stream.
    if (kind === 'closed' && status <= CANCELLED) return { kind: 'closed' };
    if (status !== 0) {
      return {
        kind: 'error',
        status: GRPC_STATUS_NAMES[status] ?? 'Unknown',
        message: notes.error,
        ...(notes.isResponseLost && { isApplied: true }),
      };
    }
    if (kind === 'opened' || response?.created) return { kind: 'opened' };
    if (response?.canceled) return { kind: 'cancelled' };
    switch (this.method) {
      case 'Range': {
        // The count follows the keys, so a long response has lost it.
        const n = listIn(response, 'kvs').length || numberIn(response, 'count');
        return isResponseCut ? { kind: 'ok' } : { kind: 'keys', n };
      }
      case 'DeleteRange':
        return { kind: 'deleted', n: numberIn(response, 'deleted') };
      case 'Txn':
        return { kind: response?.succeeded ? 'ok' : 'false' };
      case 'LeaseGrant':
      case 'LeaseKeepAlive':
        return response?.TTL ? { kind: 'ttl', n: numberIn(response, 'TTL') } : { kind: 'noLease' };
      default:
        return { kind: 'ok' };
    }
  }
}

/** Locks and elections have a `name` instead of a key. The other fields hold nested messages. */
const NESTED = ['request_range', 'request_put', 'request_delete_range', 'request_txn', 'leader'];

function spansOf(request: Fields | null): KeySpan[] {
  if (request === null) return [];
  const key = bytesIn(request, request.key === undefined ? 'name' : 'key');
  if (key.length > 0) return [{ key, rangeEnd: bytesIn(request, 'range_end') }];
  return [
    ...['compare', 'success', 'failure'].flatMap((name) => listIn(request, name)),
    ...NESTED.map((name) => fieldsIn(request, name)),
  ].flatMap(spansOf);
}

function spanOf({ key, rangeEnd }: KeySpan): KeySpan {
  return { key, rangeEnd };
}

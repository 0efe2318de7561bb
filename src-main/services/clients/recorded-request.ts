import { idToHex } from '#base/bytes.ts';
import { GRPC_STATUS_NAMES } from '#base/grpc-status.ts';
import { type PackedRecord, unpackRecords } from '#base/request-record.ts';
import { bytesIn, fieldsIn, listIn, numberIn } from '#contract/clients/fields.ts';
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
import { reasonsOf } from './reasons.ts';

const CANCELLED = 1;
const NO_NOTES = Notes.create();
const ONE_KEY = new Uint8Array();

/** The parts of a row that need the messages to be decoded. */
interface Summary
  extends Pick<RequestRow, 'lease' | 'result' | 'isFailure' | 'reasons' | 'revision'> {
  /** All keys and ranges that the request names. */
  spans: KeySpan[];
  /** True if the record was truncated, so that the request may concern other keys too. */
  mayHaveMoreKeys: boolean;
  /** The keys that it put. */
  written: Uint8Array[];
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

/** One record of a node. It is decoded on first use, because most requests of a busy cluster are never shown. */
export class RecordedRequest {
  readonly node: string;
  readonly caller: Caller;
  readonly record: PackedRecord;
  readonly method: string;
  /** These two are set when the request is added to a log. */
  seq = 0;
  client: ClientRef | null = null;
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

  row(): RequestRow {
    const { spans, lease, result, isFailure, reasons, revision } = this.summary;
    const { endMs, durationMs, requestBytes, responseBytes } = this.record;
    const { address, user, isHttp } = this.caller;
    return {
      seq: this.seq,
      atMs: endMs,
      node: this.node,
      client: this.client,
      address,
      user,
      isHttp,
      method: this.method,
      span: spans[0] ?? null,
      lease,
      result,
      isFailure,
      reasons,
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
    const given = expiry?.keys.map((one) => ({ key: one, rangeEnd: ONE_KEY })) ?? [];
    const lease = this.method.startsWith('Lease') ? (response?.ID ?? request?.ID) : request?.lease;
    return {
      spans: key.length > 0 ? [{ key, rangeEnd }] : [...given, ...spansOf(request)],
      mayHaveMoreKeys: expiry
        ? expiry.keyCount > expiry.keys.length
        : this.method === 'Txn' && messages.isRequestCut,
      written: response === null ? [] : this.#written(request, response),
      lease: expiry ? idToHex(expiry.id) : typeof lease === 'string' ? lease : null,
      result,
      isFailure: ['error', 'false', 'expired', 'noLease'].includes(result.kind),
      reasons: reasonsOf(notes),
      revision: expiry?.revision ?? (numberIn(fieldsIn(response, 'header'), 'revision') || null),
    };
  }

  #result({ response, isResponseCut }: RequestMessages, notes: Notes): RequestResult {
    const { kind, status } = this.record;
    if (kind === 'expiry') return { kind: 'expired' };
    // Cancelling is the normal way to end a stream.
    if (kind === 'closed' && status <= CANCELLED) return { kind: 'closed' };
    if (status !== 0) {
      return {
        kind: 'error',
        status: GRPC_STATUS_NAMES[status] ?? 'Unknown',
        message: notes.error,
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

  #written(request: Fields | null, response: Fields): Uint8Array[] {
    switch (this.method) {
      case 'Put':
        return [bytesIn(request, 'key')];
      case 'Txn':
        return putsOf(request, response);
      case 'Lock':
        return [bytesIn(response, 'key')];
      case 'Campaign':
      case 'Proclaim':
        return [bytesIn(fieldsIn(response, 'leader') ?? fieldsIn(request, 'leader'), 'key')];
      default:
        return [];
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

function putsOf(txn: Fields | null, response: Fields): Uint8Array[] {
  const responses = listIn(response, 'responses');
  return listIn(txn, response.succeeded ? 'success' : 'failure').flatMap((op, index) => {
    const put = fieldsIn(op, 'request_put');
    if (put !== null) return [bytesIn(put, 'key')];
    const nested = fieldsIn(responses[index] ?? null, 'response_txn');
    return nested === null ? [] : putsOf(fieldsIn(op, 'request_txn'), nested);
  });
}

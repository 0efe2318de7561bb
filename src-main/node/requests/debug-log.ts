/** Logs requests for --log-level debug, with the message and field names of etcd's log. Values are never logged. */
import { idToHex } from '#base/bytes.ts';
import type { Logger } from '#base/logger.ts';
import type { RequestRecord } from '#base/request-record.ts';
import {
  DeleteRangeRequest,
  KVService,
  LeaseKeepAliveRequest,
  LeaseRevokeRequest,
  LeaseService,
  PutRequest,
  RangeRequest,
  type RequestOp,
  TxnRequest,
} from '#proto/etcd/rpc.ts';
import type { Caller, Notes } from '#proto/raftdeck/recorder.ts';
import { RpcStatus } from '../rpc/status.ts';

const MAX_CONTENT_CHARS = 2_000;

export function logRecord(
  logger: Logger,
  method: string,
  { address, user }: Caller,
  record: RequestRecord,
  notes: Notes | undefined,
): void {
  if (notes?.expiry !== undefined) {
    const { id, ttl, since, ageMs, keyCount } = notes.expiry;
    logger.debug('lease expired', { lease: idToHex(id), ttl, since, ageMs, keys: keyCount });
    return;
  }
  const durationMs = record.durationMs || 0;
  const content = notes?.key.length ? range(notes) : contentOf(method, record.request);
  logger.debug(record.kind === 'call' ? 'request stats' : `stream ${record.kind}`, {
    'start time': new Date(record.endMs - durationMs).toISOString(),
    'time spent': `${durationMs.toFixed(3)}ms`,
    remote: address,
    user: user || undefined,
    'response type': method,
    'request size': record.requestBytes,
    'response size': record.responseBytes,
    'request content': content.slice(0, MAX_CONTENT_CHARS),
    error: record.status === RpcStatus.OK ? undefined : notes?.error,
  });
}

function contentOf(method: string, request: Uint8Array): string {
  try {
    switch (method) {
      case KVService.range.path:
      case KVService.rangeStream.path:
        return range(RangeRequest.decode(request));
      case KVService.put.path:
        return put(PutRequest.decode(request));
      case KVService.deleteRange.path:
        return range(DeleteRangeRequest.decode(request));
      case KVService.txn.path:
        return txn(TxnRequest.decode(request));
      case LeaseService.leaseRevoke.path:
        return `ID:${idToHex(LeaseRevokeRequest.decode(request).ID)}`;
      case LeaseService.leaseKeepAlive.path:
        return request.length === 0
          ? ''
          : `ID:${idToHex(LeaseKeepAliveRequest.decode(request).ID)}`;
      default:
        return '';
    }
  } catch {
    // The request is malformed, which its error reports.
    return '';
  }
}

function quoted(bytes: Buffer): string {
  return JSON.stringify(bytes.toString('utf8', 0, MAX_CONTENT_CHARS));
}

function range({ key, rangeEnd }: { key: Buffer; rangeEnd: Buffer }): string {
  return `key:${quoted(key)}${rangeEnd.length === 0 ? '' : ` range_end:${quoted(rangeEnd)}`}`;
}

function put({ key, value, lease }: PutRequest): string {
  const attached = lease === 0n ? '' : ` lease:${idToHex(lease)}`;
  return `key:${quoted(key)} value_size:${value.length}${attached}`;
}

function txn({ compare, success, failure }: TxnRequest): string {
  return [
    ...compare.map((one) => `compare:<${range(one)}>`),
    ...success.map((one) => `success:<${operation(one)}>`),
    ...failure.map((one) => `failure:<${operation(one)}>`),
  ].join(' ');
}

function operation({ request }: RequestOp): string {
  switch (request?.$case) {
    case 'requestRange':
      return `request_range:<${range(request.value)}>`;
    case 'requestPut':
      return `request_put:<${put(request.value)}>`;
    case 'requestDeleteRange':
      return `request_delete_range:<${range(request.value)}>`;
    case 'requestTxn':
      return `request_txn:<${txn(request.value)}>`;
    default:
      return '';
  }
}

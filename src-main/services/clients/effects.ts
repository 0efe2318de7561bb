/** Derives what a request did from its messages and notes. A request without a response has no known effect. */
import { bytesIn, fieldsIn, listIn, numberIn } from '#common/clients/fields.ts';
import type { Effect, Fields, KeySpan, RequestMessages } from '#contract/clients/rows.ts';
import type { Notes } from '#proto/raftdeck/recorder.ts';

const ONE_KEY = new Uint8Array();

export interface Effects {
  effects: Effect[];
  /** As in RequestRow. */
  moreEffects: number | null;
}

export function effectsOf(method: string, messages: RequestMessages, notes: Notes): Effects {
  const { response, isRequestCut, isResponseCut } = messages;
  const request =
    method === 'Txn' && isRequestCut ? withoutCutRange(messages.request) : messages.request;
  const { expiry, effectCount } = notes;
  if (expiry !== undefined) {
    const effects = expiry.keys.map((key) => noted('delete', { key, rangeEnd: ONE_KEY }));
    return { effects, moreEffects: expiry.keyCount - effects.length };
  }
  if (effectCount !== undefined) {
    const effects = notes.effects.map((one) => noted(one.type as Effect['kind'], one));
    return { effects, moreEffects: effectCount - effects.length };
  }
  const found: Effects = { effects: [], moreEffects: 0 };
  if (request === null || response === null) return found;
  if (method === 'Put') add(found, put(request));
  else if (method === 'DeleteRange') add(found, deletion(request, response, isResponseCut));
  else if (method === 'Txn') addBranch(found, request, response, isResponseCut);
  // Without the node's notes, as in the files that earlier releases kept, the keys of a revocation are unknown.
  if (method === 'LeaseRevoke' || (method === 'Txn' && isRequestCut)) found.moreEffects = null;
  return found;
}

/** Drops the last operation of a truncated transaction unless it is a put, because it may have lost its range end. */
function withoutCutRange(txn: Fields | null): Fields | null {
  const branch = txn?.failure === undefined ? 'success' : 'failure';
  const ops = listIn(txn, branch);
  const last = ops.at(-1);
  if (last === undefined || last.request_put !== undefined) return txn;
  const nested = withoutCutRange(fieldsIn(last, 'request_txn'));
  return { ...txn, [branch]: [...ops.slice(0, -1), ...(nested ? [{ request_txn: nested }] : [])] };
}

/** `isCut` is true if the end of `response` is missing. */
function addBranch(found: Effects, txn: Fields, response: Fields, isCut: boolean): void {
  const responses = listIn(response, 'responses');
  // The outcome precedes the responses, and is absent if it is false.
  const isOutcomeLost = isCut && !response.succeeded && responses.length === 0;
  if (isOutcomeLost || txn.omitted_bytes !== undefined) {
    found.moreEffects = null;
    return;
  }
  for (const [index, op] of listIn(txn, response.succeeded ? 'success' : 'failure').entries()) {
    const result = (name: string): Fields => fieldsIn(responses[index] ?? null, name) ?? {};
    const isResultCut = isCut && index >= responses.length - 1;
    const written = fieldsIn(op, 'request_put');
    const deleted = fieldsIn(op, 'request_delete_range');
    const read = fieldsIn(op, 'request_range');
    const nested = fieldsIn(op, 'request_txn');
    if (written) add(found, put(written));
    else if (deleted) add(found, deletion(deleted, result('response_delete_range'), isResultCut));
    else if (read) add(found, get(read, result('response_range'), isResultCut));
    else if (nested) addBranch(found, nested, result('response_txn'), isResultCut);
    else if (op.omitted_bytes !== undefined) found.moreEffects = null;
  }
}

/** An empty key was lost with the end of the request. */
function add(found: Effects, effect: Effect): void {
  if (effect.key.length > 0) found.effects.push(effect);
  else found.moreEffects = null;
}

function put(request: Fields): Effect {
  const lease = typeof request.lease === 'string' ? request.lease : null;
  return { kind: 'put', ...spanIn(request), lease, count: null };
}

function deletion(request: Fields, response: Fields, isCut: boolean): Effect {
  const count = numberIn(response, 'deleted') || (isCut ? null : 0);
  return { kind: 'delete', ...spanIn(request), lease: null, count };
}

function get(request: Fields, response: Fields, isCut: boolean): Effect {
  const count = isCut ? null : listIn(response, 'kvs').length || numberIn(response, 'count');
  return { kind: 'get', ...spanIn(request), lease: null, count };
}

function noted(kind: Effect['kind'], { key, rangeEnd }: KeySpan): Effect {
  const count = kind === 'delete' && rangeEnd.length === 0 ? 1 : null;
  return { kind, key, rangeEnd, lease: null, count };
}

function spanIn(request: Fields): KeySpan {
  return { key: bytesIn(request, 'key'), rangeEnd: bytesIn(request, 'range_end') };
}

// Describes recorded requests, for the Clients view and `raftdeck requests` alike.

import { equalBytes, prefixRangeEnd } from '#base/byte-order.ts';
import type { Message, Text } from '#base/message.ts';
import type {
  Effect,
  FalseComparison,
  Injection,
  KeySpan,
  LeaseExpiry,
  MissingPermission,
  Reason,
  RequestResult,
} from '#contract/clients/rows.ts';
import { clientsMessage } from '#messages/clients.ts';
import { displayBytes, displayText } from '../escapes.ts';
import { hideWords } from '../values/hidden-words.ts';
import { isMaskedInLists, PREVIEW_LENGTH } from '../values/preview.ts';

const ZERO = Uint8Array.of(0);

export function isPrefix({ key, rangeEnd }: KeySpan): boolean {
  return equalBytes(rangeEnd, prefixRangeEnd(key));
}

/** Returns "/a" for a key, "/a/*" for a prefix, "*" for all keys, and otherwise "[/a, /c)". */
export function spanText(span: KeySpan): string {
  const key = displayBytes(span.key);
  if (span.rangeEnd.length === 0) return key;
  const isOpen = equalBytes(span.rangeEnd, ZERO);
  if (isOpen && equalBytes(span.key, ZERO)) return '*';
  if (isPrefix(span)) return `${key}*`;
  return `[${key}, ${isOpen ? '∞' : displayBytes(span.rangeEnd)})`;
}

export function resultText(result: RequestResult): Text {
  if (result.kind === 'error')
    return result.isApplied ? clientsMessage('appliedButLost') : result.status;
  if (result.kind === 'injected') return `${result.action} ${result.node}`.trim();
  if (!('n' in result)) return clientsMessage(result.kind);
  const { kind, n } = result;
  return kind === 'keys' && n === 1 ? clientsMessage('oneKey') : clientsMessage(kind, { n });
}

/** Returns what the verb and the key of an effect do not show, or null if there is nothing. */
export function effectNote({ kind, rangeEnd, lease, count }: Effect): Message | null {
  if (kind === 'put') return lease === null ? null : clientsMessage('withLease');
  if (count === 0) return clientsMessage('noKey');
  if (count === null || rangeEnd.length === 0) return null;
  return count === 1 ? clientsMessage('oneKey') : clientsMessage('keys', { n: count });
}

/** Returns a text such as "delete /a/* (3 keys)". It is in English unless `translate` is given. */
export function effectText(
  effect: Effect,
  translate: (text: Text) => string = String,
  keys = spanText(effect),
): string {
  const note = effectNote(effect);
  const text = `${translate(clientsMessage(effect.kind))} ${keys}`;
  return note === null ? text : `${text} (${translate(note)})`;
}

/** `more` is a row's `moreEffects`, and must not be 0. */
export function moreEffectsText(more: number | null): Message {
  return more === null
    ? clientsMessage('unknownEffects')
    : clientsMessage('moreEffects', { n: more });
}

/** Secret values are masked, and with `masksAll` every value. */
export function reasonText(reason: Reason, masksAll = false): Message {
  if (reason.kind === 'comparison') return comparisonText(reason, masksAll);
  if (reason.kind === 'injected') return injectionText(reason);
  if (reason.kind === 'lostResponse')
    return clientsMessage('responseLost', { revision: reason.revision });
  return reason.kind === 'permission' ? permissionText(reason) : expiryText(reason);
}

function comparisonText(comparison: FalseComparison, masksAll: boolean): Message {
  const { path, target, operator, found } = comparison;
  const common = {
    position: path.join('.'),
    target,
    operator,
    expected: operandText(comparison.key, comparison.expected, masksAll),
  };
  if (found === null) return clientsMessage('falseNoKey', { ...common, key: spanText(comparison) });
  const actual = operandText(found.key, found.actual, masksAll);
  return clientsMessage('falseComparison', { ...common, key: displayBytes(found.key), actual });
}

function operandText(
  key: Uint8Array,
  operand: string | Uint8Array | null,
  masksAll: boolean,
): Text {
  if (operand === null) return clientsMessage('largeValue');
  if (typeof operand === 'string') return operand;
  if (masksAll || isMaskedInLists(key, operand)) return clientsMessage('maskedValue');
  // The preview itself would hide a difference in line breaks, which is a common cause.
  const text = hideWords(displayBytes(operand.subarray(0, PREVIEW_LENGTH)));
  return `"${text}${operand.length > PREVIEW_LENGTH ? '…' : ''}"`;
}

function permissionText(missing: MissingPermission): Message {
  if (missing.type === 'root') return clientsMessage('needsRoot');
  const id = missing.type === 'read' ? 'needsRead' : 'needsWrite';
  return clientsMessage(id, { keys: spanText(missing) });
}

function injectionText({ action, node }: Injection): Message {
  if (action === 'reset') return clientsMessage('testReset');
  if (action === 'heal' && node === '') return clientsMessage('testHealed');
  if (action === 'heal') return clientsMessage('testHealedNode', { node });
  return clientsMessage(node === '' ? 'testInjected' : 'testInjectedOn', { action, node });
}

const SINCE = {
  grant: 'neverRenewed',
  renewal: 'lastRenewed',
  election: 'notRenewedSinceElection',
} as const;

function expiryText({ ttl, since, ageMs, keyCount }: LeaseExpiry): Message {
  if (since === 'injected') return clientsMessage('expiryInjected', { ttl, keyCount });
  if (since === 'abandoned') return clientsMessage('expiryAbandoned', { ttl, keyCount });
  const id = SINCE[since as keyof typeof SINCE] ?? 'lastGrantedOrRenewed';
  return clientsMessage(id, { ttl, seconds: (ageMs / 1_000).toFixed(1), keyCount });
}

/** Returns the name of a client with its pid, escaped for display. */
export function clientText({ name, pid }: { name: string; pid: number | null }): string {
  return pid === null ? displayText(name) : `${displayText(name)} (${pid})`;
}

import type { KeyOperation } from '#contract/keys/operations.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { OutcomeVerb } from './bulk-messages.ts';
import type { keysOperationsMessages } from './messages.ts';

type W = MessageLookup<typeof keysOperationsMessages.en>;

/** Returns a short title for an operation, such as "Delete 5,000 keys under /a/". */
export function operationTitle(
  w: W,
  operation: KeyOperation,
  all: readonly KeyOperation[],
  maxChars: number,
): string {
  const { action, kind, undoes, total } = operation;
  const short = (key: Uint8Array) => endOf(displayBytes(key), maxChars);
  const prefixText = (prefix: Uint8Array) => (prefix.length === 0 ? '""' : short(prefix));
  if (kind === 'unreadable') return w('unknown', { id: operation.id });
  if (operation.edit !== undefined) {
    const { verb, key, count = 1 } = operation.edit;
    const keys = count > 1 ? w('andMore', { place: short(key), n: count - 1 }) : short(key);
    const what = w(`edit_${verb}`, { key: keys });
    return kind === 'edit' ? what : w(operation.isRedo ? 'redoOf' : 'undoOf', { what });
  }
  if (operation.revertCount !== undefined) return w('revertedMany', { n: operation.revertCount });
  if (operation.reverts !== undefined) return w('reverted', { revision: operation.reverts });
  if (operation.file !== undefined) return w('importFile', { file: operation.file });
  if (action === null) {
    if (kind === 'import') return total === 0 ? w('importSome') : w('import', { n: total });
    if (operation.applied !== undefined) {
      const { name, prefix, revision } = operation.applied.source;
      const source = `${short(utf8Encode(name))} ${short(prefix)}`.trim();
      return w(revision === 0 ? 'applied' : 'appliedAt', { n: total, source, revision });
    }
    let undone = all.find(({ id }) => id === undoes);
    while (undone?.kind === 'undo') {
      const { undoes } = undone;
      undone = all.find(({ id }) => id === undoes);
    }
    if (undone === undefined) return w('undoUnknown');
    return w(operation.isRedo ? 'redoOf' : 'undoOf', {
      what: operationTitle(w, undone, all, maxChars),
    });
  }
  if (action.kind === 'move' || action.kind === 'copy') {
    return w(action.kind, { from: prefixText(action.from), to: prefixText(action.to) });
  }
  const what = placesText(w, operation, short);
  if (action.kind === 'delete') return w('delete', { what });
  return action.lease === null
    ? w('leaseOff', { what })
    : w('lease', { what, lease: formatLeaseId(action.lease) });
}

/** Shortens a key at its start, because its end distinguishes it. The cut is at a slash where possible. */
function endOf(key: string, maxChars: number): string {
  const chars = [...key];
  if (chars.length <= maxChars) return key;
  const end = chars.slice(-maxChars).join('');
  const slash = end.indexOf('/');
  return `…${slash >= 0 && slash < maxChars / 2 ? end.slice(slash) : end}`;
}

/** Returns what an operation did to its keys. */
export function outcomeVerb({ kind, edit, isRedo }: KeyOperation): OutcomeVerb {
  if (kind === 'undo') return isRedo ? 'redo' : 'undo';
  if (kind === 'delete' || kind === 'copy' || kind === 'move') return kind;
  if (edit?.verb === 'delete') return 'delete';
  return kind === 'import' || kind === 'edit' ? 'write' : 'change';
}

function placesText(
  w: W,
  { targets, targetCount, total }: KeyOperation,
  short: (key: Uint8Array) => string,
): string {
  const [first] = targets;
  if (first === undefined) return '';
  const place = short(first.key);
  if (targetCount > 1) return w('andMore', { place, n: targetCount - 1 });
  if (!first.isPrefix) return place;
  if (first.key.length === 0) return w('everyKey');
  return total === 0 ? w('someBelow', { place }) : w('below', { place, n: total });
}

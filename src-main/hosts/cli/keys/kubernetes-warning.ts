/** Warns on standard error before a command writes below the prefix of a Kubernetes store. */
import { settlesWithin } from '#base/clock.ts';
import { displayText } from '#common/escapes.ts';
import { type AffectedKeys, touchedPrefix } from '#common/kubernetes/store.ts';
import type { CallName, CallParsed } from '#contract/calls.ts';
import type { KubernetesStore } from '#contract/kubernetes/store.ts';
import type { StreamName, StreamParsed } from '#contract/streams.ts';
import type { ContractClient } from '../../control/client.ts';
import type { Output } from '../output/output.ts';

/** A cluster that does not respond must not make the command wait for two timeouts. */
const SEARCH_TIMEOUT_MS = 2_000;
const EVERY_KEY: AffectedKeys = { prefix: new Uint8Array() };

/** Returns the keys that a request writes or is about to write, or null if it is not a write. */
function affectedBy(name: CallName | StreamName, input: unknown): AffectedKeys[] | null {
  switch (name) {
    case 'keys.put':
      return [{ keys: [(input as CallParsed<'keys.put'>).key] }];
    case 'keys.delete':
      return [input as AffectedKeys];
    // The check comes before the prompt for confirmation, and is all that a dry run does.
    case 'keys.bulkCheck':
    case 'keys.bulkRun': {
      const { scope, action } = input as StreamParsed<'keys.bulkRun'>;
      return [
        ...(action.kind === 'copy' ? [] : [scope]),
        ...('to' in action ? [{ prefix: action.to }] : []),
      ];
    }
    case 'keys.importCheck': {
      const { prefix = new Uint8Array(), folder } = input as StreamParsed<'keys.importCheck'>;
      return [{ prefix: folder ?? prefix }];
    }
    case 'keys.bulkUndo':
    case 'keys.resume':
      return [EVERY_KEY];
    default:
      return null;
  }
}

/** Prints at most one warning for the client. It never makes a request fail. */
export function warnBeforeWrites(client: ContractClient, output: Output): void {
  let isChecked = false;
  client.beforeRequest = (name, input) => {
    const affected = isChecked ? null : affectedBy(name, input);
    if (affected === null) return undefined;
    isChecked = true;
    // Every store prefix starts with a slash.
    const root = { kubernetes: { prefixes: ['/'] } };
    if (affected.every((keys) => touchedPrefix(root, keys) === null)) return undefined;
    const { clusterId } = input as { clusterId: string };
    const warn = async (): Promise<void> => {
      const kubernetes = await client.call('kubernetesStore.find', { clusterId }).catch(() => null);
      warnOfStore(kubernetes, affected, output);
    };
    return settlesWithin(SEARCH_TIMEOUT_MS, warn());
  };
}

/** Like `warnBeforeWrites`, for a command that has already looked for the store. */
export function warnOfStore(
  kubernetes: KubernetesStore | null,
  affected: readonly AffectedKeys[],
  output: Output,
): void {
  if (kubernetes === null) return;
  const [prefix] = affected.flatMap((keys) => touchedPrefix({ kubernetes }, keys) ?? []);
  if (prefix === undefined) return;
  output.err(
    `Warning: changes below ${displayText(prefix)} bypass the Kubernetes API server. To recover objects through kubectl, use raftdeck keys manifests.\n`,
  );
}

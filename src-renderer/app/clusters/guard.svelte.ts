import type { Unconfirmed } from '#api/confirming-transport.ts';
import type { BulkAction, BulkScope } from '#contract/keys/bulk.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
import { ROOT } from '#contract/users/rights.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import { guardMessages } from './guard-messages.ts';

export interface Prompt {
  clusterId: string;
  what: Unconfirmed;
}

/** Prompts for the name of a guarded cluster. Prompts are queued and shown one at a time. */
export class Guard {
  prompt = $state.raw<Prompt | null>(null);
  #resolve: (name: string | null) => void = () => {};
  #queue: Promise<unknown> = Promise.resolve();

  confirm(what: Unconfirmed): Promise<string | null> {
    const { clusterId = '' } = what.input as { clusterId?: string };
    const result = this.#queue.then(
      () =>
        new Promise<string | null>((resolve) => {
          this.#resolve = resolve;
          this.prompt = { clusterId, what };
        }),
    );
    this.#queue = result;
    return result;
  }

  /** Resolves the current prompt with the typed name, or with null if the user cancelled. */
  resolve(name: string | null): void {
    this.prompt = null;
    this.#resolve(name);
  }
}

type GuardMessages = typeof guardMessages.en;
type ActionKey = Extract<keyof GuardMessages, `do_${string}`>;

export function actionKey(name: string): string {
  return `do_${name.replace('.', '_')}`;
}

/** Returns one sentence that describes the action to confirm. */
export function actionText(w: MessageLookup<GuardMessages>, { name, input }: Unconfirmed): string {
  if (name === 'keys.bulkRun') return w(bulkMessage(input as BulkInput));
  const key = actionKey(name);
  if (!Object.hasOwn(guardMessages.en, key)) return name;
  const { node = '', revision = '', name: user = '', ...rest } = input as Record<string, unknown>;
  if (name === 'users.setRoles' && grantsRoot(input as RolesInput)) {
    return w('grantRoot', { user: String(user) });
  }
  const list = [rest.keys, rest.ids, rest.nodes].find(Array.isArray) ?? [];
  const format = w as (key: ActionKey, params: Record<string, string | number>) => string;
  return format(key as ActionKey, {
    node: String(node),
    user: String(user),
    n: list.length,
    revision: typeof revision === 'number' ? revision : '',
  });
}

interface RolesInput {
  roles: string[];
  seen?: string[];
}

function grantsRoot({ roles, seen = [] }: RolesInput): boolean {
  return roles.includes(ROOT) && !seen.includes(ROOT);
}

interface BulkInput {
  scope: BulkScope;
  action: BulkAction;
  rules?: PlanRules;
}

type BulkMessage = 'do_keys_bulkRun' | 'expireKeys' | Extract<keyof GuardMessages, `one_${string}`>;

/** One stream makes all bulk changes, including those of a single key and the delayed deletion by a lease. */
function bulkMessage({ scope, action, rules }: BulkInput): BulkMessage {
  const isOne = scope.kind === 'keys' && scope.keys.length === 1;
  if (action.kind === 'lease' && (action.lease !== null || action.ttl !== undefined)) {
    return isOne ? 'one_expire' : 'expireKeys';
  }
  if (!isOne) return 'do_keys_bulkRun';
  return action.kind !== 'lease' && rules?.overwrite ? 'one_overwrite' : `one_${action.kind}`;
}

import type { Unconfirmed } from '../../api/confirming-transport.ts';
import type { MessageLookup } from '../../lib/i18n/i18n.svelte.ts';
import { guardMessages } from './guard-messages.ts';

export interface Asked {
  clusterId: string;
  what: Unconfirmed;
}

/** Asks for the name of a guarded cluster: one question at a time, in the order they came. */
export class Guard {
  asked = $state.raw<Asked | null>(null);
  #answer: (name: string | null) => void = () => {};
  #turns: Promise<unknown> = Promise.resolve();

  ask(what: Unconfirmed): Promise<string | null> {
    const { clusterId = '' } = what.input as { clusterId?: string };
    const turn = this.#turns.then(
      () =>
        new Promise<string | null>((resolve) => {
          this.#answer = resolve;
          this.asked = { clusterId, what };
        }),
    );
    this.#turns = turn;
    return turn;
  }

  /** With the name that was typed; null: cancelled. */
  answer(name: string | null): void {
    this.asked = null;
    this.#answer(name);
  }
}

type GuardMessages = typeof guardMessages.en;
type ActionKey = Extract<keyof GuardMessages, `do_${string}`>;

export function actionKey(name: string): string {
  return `do_${name.replace('.', '_')}`;
}

/** What is about to happen, in one sentence. */
export function actionText(w: MessageLookup<GuardMessages>, { name, input }: Unconfirmed): string {
  const key = actionKey(name);
  if (!Object.hasOwn(guardMessages.en, key)) return name;
  const { node = '', revision = '', ...rest } = input as Record<string, unknown>;
  const list = [rest.keys, rest.ids, rest.nodes].find(Array.isArray) ?? [];
  const say = w as (key: ActionKey, params: Record<string, string | number>) => string;
  return say(key as ActionKey, {
    node: String(node),
    n: list.length,
    revision: typeof revision === 'number' ? revision : '',
  });
}

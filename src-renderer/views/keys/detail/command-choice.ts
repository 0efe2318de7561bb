import type { CommandChoice } from '#components/commands/CommandPanel.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import type { KeyAction } from '#lib/code/actions.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { toTypeScript } from '#lib/code/typescript.ts';

/** Returns an action as an etcdctl command and a TypeScript program, for `CommandButton`. */
export function commandChoice(
  label: string,
  action: KeyAction,
  settings: ClientSettings,
): CommandChoice {
  return {
    label,
    command: toEtcdctl(action, settings),
    typescript: toTypeScript(action, settings),
  };
}

/** Lets the command line recognise etcd's flags, and its variables among others with the same prefix, such as ETCD_BIN. */
import { etcdFlag } from './etcd-flags.ts';
import { flagNamed, nameOf } from './flags.ts';
import { isNoSetting } from './unknown.ts';

/** Returns the name of the flag that an ETCD_ variable sets, or undefined if there is no such flag. */
export function flagOfVariable(variable: string): string | undefined {
  if (isNoSetting(variable)) return undefined;
  const name = nameOf(variable);
  return isNodeFlag(name) ? name : undefined;
}

export function isNodeFlag(name: string): boolean {
  return (flagNamed(name) ?? etcdFlag(name)) !== undefined;
}

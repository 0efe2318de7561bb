/** Completes the command of a plan's step with the flags that reach the cluster. */
import type { StepCommand } from '#contract/diagnosis/steps.ts';

/** How a client runs Raftdeck on one cluster. No word is a secret. */
export interface Invocation {
  /** `raftdeck`, or the paths that start it. */
  program: readonly string[];
  /** The flags that select the cluster and the data folder. */
  selection: readonly string[];
  /** The flags for the user and for TLS. */
  credentials: readonly string[];
  /** The cluster's name, if its changes require confirmation. */
  confirm: string | null;
}

/** Returns the complete command, which `commandFor` renders for a shell. */
export function commandWords(
  { args, access, user }: StepCommand,
  invocation: Invocation,
): string[] {
  const { program, selection, credentials, confirm } = invocation;
  return [
    ...program,
    ...args,
    ...selection,
    ...(access === 'process' ? [] : withUser(credentials, user)),
    ...(access === 'read' || confirm === null ? [] : ['--confirm', confirm]),
  ];
}

function withUser(credentials: readonly string[], user: string | undefined): readonly string[] {
  if (user === undefined) return credentials;
  const at = credentials.indexOf('--user');
  return at < 0 ? ['--user', user, ...credentials] : credentials.with(at + 1, user);
}

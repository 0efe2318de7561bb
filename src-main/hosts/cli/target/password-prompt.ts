import { type Output, UsageError } from '../output/output.ts';
import { canPrompt, prompt } from '../prompt.ts';

export class NoPasswordError extends UsageError {
  readonly user: string;
  /** Set if the command does not name the user, so that the prompt names the connection that does. */
  readonly connection: string | undefined;

  constructor(user: string, hint: string, connection?: string) {
    super(`there is no password for ${user}`, hint);
    this.user = user;
    this.connection = connection;
  }
}

/**
 * As etcdctl does, prompts on a terminal if `attempt` lacks a password, and repeats it with the typed one. The failed
 * attempt has ended by then, so no lock is held and no timeout runs while the user types.
 */
export async function withPasswordPrompt<Flags extends { user?: string; password?: string }, T>(
  flags: Flags,
  output: Output,
  attempt: (flags: Flags) => Promise<T>,
): Promise<T> {
  try {
    return await attempt(flags);
  } catch (error) {
    if (!(error instanceof NoPasswordError && canPrompt())) throw error;
    const { user, connection } = error;
    const owner = connection === undefined ? user : `${user} on ${connection}`;
    const password = await prompt(`Password of ${owner}: `, output, true);
    // An enclosing call, for the first of two clusters, must not prompt again.
    if (!password) throw new UsageError(error.message, error.hint ?? '');
    return attempt({ ...flags, user, password });
  }
}

/** Passwords and pasted keys: what becomes of them when the app ends. */
import { z } from 'zod';
import { type Calls, gives } from '../define.ts';

/** By the system's keychain, in a file that a passphrase locks, or nowhere. */
export const KEEPINGS = ['keychain', 'passphrase', 'memory'] as const;
export type Keeping = (typeof KEEPINGS)[number];

const passphrase = z.string().min(1).max(1_024);

export const SECRET_CALLS = {
  /** From now on. What is locked and cannot be opened is lost then, and has to be said so. */
  'secrets.keep': {
    input: z
      .object({
        keeping: z.enum(KEEPINGS),
        passphrase: passphrase.optional(),
        forgetsLocked: z.boolean().default(false),
      })
      .strict(),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
  /** Throws Unauthenticated for another passphrase than the one that locked them. */
  'secrets.unlock': {
    input: z.object({ passphrase }).strict(),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const SECRET_STREAMS = {
  /** At once and after each change. */
  'secrets.follow': {
    /** passive: does not check the keychain, which may prompt the user. The state may then be `unchecked`. */
    input: z.object({ passive: z.boolean().default(false) }).strict(),
    output: gives<SecretsState>(),
    effect: 'app',
  },
} as const satisfies Calls;

export interface SecretsState {
  keeping: Keeping;
  /** They wait for their passphrase, or for the desktop app if a keychain has them. */
  isLocked: boolean;
  /** An earlier version stored some unencrypted or with a fixed key. They stay so until the user chooses. */
  areOpen: boolean;
  /** unprotected: this Linux has no keyring, and what Electron does instead protects nothing. */
  keychain: 'ready' | 'unprotected' | 'none' | 'unchecked';
}

/** Calls that control how passwords and pasted keys are stored. */
import { z } from 'zod';
import { type Calls, gives } from '../define.ts';

/** In the system keychain, in a file encrypted with a passphrase, or only in memory. */
export const KEEPINGS = ['keychain', 'passphrase', 'memory'] as const;
export type Keeping = (typeof KEEPINGS)[number];

const passphrase = z.string().min(1).max(1_024);

export const SECRET_CALLS = {
  /** Changes the storage method. Secrets that are still locked are lost, so `forgetsLocked` must confirm that. */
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
  /** Throws Unauthenticated if the passphrase is wrong. */
  'secrets.unlock': {
    input: z.object({ passphrase }).strict(),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const SECRET_STREAMS = {
  /** Sends the state immediately and after every change. */
  'secrets.follow': {
    /** passive: does not check the keychain, which may prompt the user. The state may then be `unchecked`. */
    input: z.object({ passive: z.boolean().default(false) }).strict(),
    output: gives<SecretsState>(),
    effect: 'app',
  },
} as const satisfies Calls;

export interface SecretsState {
  keeping: Keeping;
  /** The secrets need their passphrase or, if they are in a keychain, the desktop app. */
  isLocked: boolean;
  /**
   * An earlier version stored some secrets unencrypted or with a fixed key, and the user has not chosen a method yet.
   */
  areOpen: boolean;
  /** unprotected: this Linux system has no keyring, and Electron's fallback uses a publicly known key. */
  keychain: 'ready' | 'unprotected' | 'none' | 'unchecked';
}

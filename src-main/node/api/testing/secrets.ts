import type { Secrets } from '../../auth/types.ts';

/** Plain-text passwords and predictable tokens, which keep tests fast. */
export const TEST_SECRETS: Secrets = {
  passwords: {
    hash: async (password) => Buffer.from(password),
    matches: async (_user, password, hash) => hash?.toString() === password,
  },
  signed: undefined,
  tokenTtlMs: 300_000,
  randomLetters: () => 'token',
};

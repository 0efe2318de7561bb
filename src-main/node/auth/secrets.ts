import { randomInt } from 'node:crypto';
import type { Clock } from '#base/clock.ts';
import type { NodeConfig } from '../config.ts';
import { Bcrypt } from './bcrypt.ts';
import { jwtTokens } from './jwt.ts';
import type { Secrets } from './types.ts';

const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';
const TOKEN_LETTERS = 16;

/** Creates the password hasher and token issuer that the flags specify. Throws ConfigError for unusable keys. */
export async function openSecrets(config: NodeConfig, clock: Clock): Promise<Secrets> {
  const { authToken, authTokenTtlMs, bcryptCost } = config;
  return {
    passwords: new Bcrypt(bcryptCost),
    signed: authToken.type === 'jwt' ? await jwtTokens(authToken, clock) : undefined,
    tokenTtlMs: authTokenTtlMs,
    randomLetters,
  };
}

function randomLetters(): string {
  const letter = () => LETTERS.charAt(randomInt(LETTERS.length));
  return Array.from({ length: TOKEN_LETTERS }, letter).join('');
}

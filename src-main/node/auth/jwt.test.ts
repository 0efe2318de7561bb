import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { authToken } from '../config/auth-token.ts';
import type { ConfigError } from '../config.ts';
import { jwtTokens } from './jwt.ts';

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'raftdeck-jwt-'));
  const pairs = {
    ec: generateKeyPairSync('ec', { namedCurve: 'P-256' }),
    other: generateKeyPairSync('ec', { namedCurve: 'P-256' }),
    ed: generateKeyPairSync('ed25519'),
  };
  for (const [name, { publicKey, privateKey }] of Object.entries(pairs)) {
    writeFileSync(join(dir, `${name}.pub`), publicKey.export({ type: 'spki', format: 'pem' }));
    writeFileSync(join(dir, name), privateKey.export({ type: 'pkcs8', format: 'pem' }));
  }
  writeFileSync(join(dir, 'secret'), 'a shared secret');
  writeFileSync(join(dir, 'empty'), '');
});
afterAll(() => rmSync(dir, { recursive: true }));

/** Builds the token provider from a flag value, with key files in the test folder. */
async function tokens(text: string) {
  const options = authToken(text.replace(/-key=/g, `$&${dir}/`));
  if (options.type !== 'jwt') throw new Error('no jwt');
  return jwtTokens(options, systemClock);
}

describe.each([
  'jwt,sign-method=ES256,priv-key=ec,pub-key=ec.pub',
  'jwt,sign-method=EdDSA,priv-key=ed',
  'jwt,sign-method=HS256,priv-key=secret',
])('%s', (flag) => {
  it('verifies the tokens that it signed, and rejects forged or malformed ones', async () => {
    const own = await tokens(flag);
    const token = await own.sign('ann', 7);
    expect(await own.verify(token)).toMatchObject({ user: 'ann', authRevision: 7 });
    const [head, claims, signature] = token.split('.');
    const forged = JSON.stringify({ username: 'root', revision: 7 });
    const other = [head, Buffer.from(forged).toString('base64url'), signature].join('.');
    for (const bad of [other, `${head}.${claims}.`, 'x', '']) {
      expect(await own.verify(bad)).toBeUndefined();
    }
  });

  it('rejects an expired token', async () => {
    const own = await tokens(`${flag},ttl=0s`);
    expect(await own.verify(await own.sign('ann', 7))).toBeUndefined();
  });
});

it('rejects a token without a user, a revision or a signature', async () => {
  const { SignJWT } = await import('jose');
  const own = await tokens('jwt,sign-method=HS256,priv-key=secret');
  const sign = (claims: Record<string, unknown>) =>
    new SignJWT(claims).setProtectedHeader({ alg: 'HS256' }).sign(Buffer.from('a shared secret'));
  expect(await own.verify(await sign({ username: 'ann', revision: 1 }))).toBeDefined();
  for (const claims of [{}, { username: 'ann' }, { revision: 1 }, { username: 5, revision: 1 }]) {
    expect(await own.verify(await sign(claims))).toBeUndefined();
  }
  const none = [{ alg: 'none' }, { username: 'root', revision: 1 }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  expect(await own.verify(`${none}.`)).toBeUndefined();
});

it('verifies tokens but cannot sign them with only a public key', async () => {
  const signer = await tokens('jwt,sign-method=ES256,priv-key=ec');
  const checker = await tokens('jwt,sign-method=ES256,pub-key=ec.pub');
  expect(await checker.verify(await signer.sign('ann', 7))).toMatchObject({ user: 'ann' });
  await expect(checker.sign('ann', 7)).rejects.toThrow('verify-only key');
});

it.each([
  ['jwt,sign-method=ES256', 'needs pub-key=FILE'],
  ['jwt,sign-method=HS256,priv-key=empty', 'needs priv-key=FILE'],
  ['jwt,sign-method=ES256,priv-key=none', 'no such file'],
  ['jwt,sign-method=ES256,priv-key=secret', 'priv-key='],
  ['jwt,sign-method=ES256,priv-key=ed', '--auth-token'],
  ['jwt,sign-method=ES256,priv-key=ec,pub-key=other.pub', 'is not the public key of'],
  ['jwt,priv-key=ec', 'sign-method must be one of'],
  ['jwt,sign-method=none', 'sign-method must be one of'],
  ['jwt,sign-method=ES256,sign-method=ES256', 'is specified twice'],
  ['jwt,sign-method', 'not of the form'],
  ['jwt,sign-method=ES256,ttl=long', 'duration'],
  ['oauth', 'simple or jwt'],
])('rejects %s at startup', async (flag, message) => {
  await expect(tokens(flag)).rejects.toSatisfy(
    (error: ConfigError) => error.code === 'InvalidConfig' && error.message.includes(message),
  );
});

/** The secured local cluster of a recorded release, which also holds the keys of its operations on many keys. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AppProgram, Reply } from './program.ts';
import { storedOperation, storedUsers } from './stored.ts';

export const PASSPHRASE = 'Zwölf Monde';
export const PROXY_PORT = 9_790;
export const SECURED = { clusterId: 'secured', port: 9_710 };
/** The number of keys in an operation that is interrupted: enough for a dozen transactions. */
export const MANY = 1_500;

export function tlsFolder(home: string): string {
  return join(home, 'app', 'clusters', SECURED.clusterId, 'tls');
}

export function tlsFlags(home: string): string[] {
  const [ca, client] = [join(tlsFolder(home), 'ca.pem'), join(tlsFolder(home), 'client.pem')];
  return ['--cacert', ca, '--cert', client, '--key', client];
}

/** Returns flags that name the cluster by its address, in a data folder that has no connection to it. */
export function addressFlags(home: string): string[] {
  const address = `https://127.0.0.1:${SECURED.port}`;
  return ['--endpoints', address, '--data-dir', join(home, 'cli'), ...tlsFlags(home)];
}

/** Gives the V8 records of a journal format 16, which Electron 45 writes. Their other bytes are the same. */
export function asWrittenByElectron(home: string, id: string): void {
  const path = join(home, 'app', 'operations', SECURED.clusterId, `${id}.journal`);
  const bytes = readFileSync(path);
  for (let at = 0; at < bytes.length; at += 4 + bytes.readUInt32LE(at)) {
    if (bytes[at + 4] === 0xff) bytes[at + 5] = 16;
  }
  writeFileSync(path, bytes);
}

/** Returns the keys that the fixture has, or imports, below a prefix. Each value is its key's number. */
export function numberedKeys(prefix: string, count: number): Record<string, string> {
  const numbers = Array.from({ length: count }, (_, i) => String(i).padStart(4, '0'));
  return Object.fromEntries(numbers.map((number) => [prefix + number, number]));
}

export async function keysBelow(app: AppProgram, prefix: string): Promise<Record<string, string>> {
  const scope = { kind: 'prefix', prefix: Buffer.from(prefix) };
  const input = { clusterId: SECURED.clusterId, scope, format: 'jsonl' };
  const text = (await app.follow('keys.export', input)).map((item) => item.text ?? '').join('');
  const rows: Reply[] = text.split('\n').flatMap((line) => (line === '' ? [] : JSON.parse(line)));
  return Object.fromEntries(rows.map(({ key, value }) => [key, value]));
}

export const SECURED_QUERIES: Record<string, (app: AppProgram) => Promise<Reply>> = {
  'users and roles': async (app) =>
    asJson(storedUsers(await app.call('users.table', { clusterId: SECURED.clusterId }))),
  'operations on many keys': async (app) => {
    const operations = await app.first('keys.operations', { clusterId: SECURED.clusterId });
    return asJson(operations.map(storedOperation));
  },
};

/** Replaces bytes with hexadecimal text. */
export function asJson(response: Reply): Reply {
  const text = JSON.stringify(response, function (this: Reply, name, value) {
    return this[name] instanceof Uint8Array ? Buffer.from(this[name]).toString('hex') : value;
  });
  return JSON.parse(text);
}

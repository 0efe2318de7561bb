/** What each store implements for claims.test.ts, and the parts of the scenarios that they share. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { hostAndPort } from '#remote/endpoint.ts';
import type { ClaimId, Observations } from '#services/store-comparison/test-results.ts';

/** A running server, with one scenario per claim. Scenarios return what they observed, and assert nothing. */
export type Subject = { [Id in ClaimId]: () => Promise<Observations[Id]> } & {
  version: string;
  dispose(): Promise<void>;
};

/** The values that a watched key takes. The client is busy after it has received the first. */
export const VALUES = ['1', '2', '3', '4', '5'] as const;
/** While the client is disconnected, one key is written twice and another is created and deleted. */
export const OFFLINE_CHANGES = 4;
export const CONTENDERS = ['B', 'C', 'D'] as const;
const WRITERS = 10;
const MAX_KIBIBYTES = 4_096;

export function lockOrder(granted: readonly string[]): Observations['lockOrder'] {
  return { requested: CONTENDERS.join(', '), granted: granted.join(', ') };
}

/** Passes a free lock from one contender to the next. The latest contender always tries first. */
export async function passLock(
  tryLock: (name: string) => Promise<boolean>,
  unlock: (name: string) => Promise<unknown>,
): Promise<Observations['lockOrder']> {
  const granted: string[] = [];
  for (const _ of CONTENDERS) {
    for (const name of [...CONTENDERS].reverse().filter((one) => !granted.includes(one))) {
      if (!(await tryLock(name))) continue;
      granted.push(name);
      await unlock(name);
      break;
    }
  }
  return lockOrder(granted);
}

export async function compareAndSwap(key: {
  /** Creates the key, and returns what a conditional write compares. */
  create(): Promise<number>;
  writeIf(version: number): Promise<boolean>;
  remove(): Promise<unknown>;
}): Promise<Observations['compareAndSwap']> {
  const version = await key.create();
  const outcomes = await Promise.all(Array.from({ length: WRITERS }, () => key.writeIf(version)));
  await key.remove();
  await key.create();
  const detectsRecreation = !(await key.writeIf(version));
  return { writers: WRITERS, winners: outcomes.filter(Boolean).length, detectsRecreation };
}

type SizeOutcome = 'accepted' | Observations['valueSize']['larger'];

export async function largestValue(
  write: (value: string) => Promise<SizeOutcome>,
): Promise<Observations['valueSize']> {
  let [accepted, rejected] = [0, MAX_KIBIBYTES];
  let larger: SizeOutcome = 'accepted';
  while (rejected - accepted > 1) {
    const kibibytes = (accepted + rejected) >> 1;
    const outcome = await write('x'.repeat(kibibytes * 1024));
    if (outcome === 'accepted') accepted = kibibytes;
    else [rejected, larger] = [kibibytes, outcome];
  }
  if (larger === 'accepted') throw new Error('the server accepted every size');
  return { kibibytes: accepted, larger };
}

export interface Relay {
  address: string;
  /** Cuts all connections, and accepts no new ones until `work` is done. */
  whileCut(work: () => Promise<void>): Promise<void>;
}

/** Forwards connections to a server until the test finishes. */
export async function relayTo(address: string): Promise<Relay> {
  const sockets: Socket[] = [];
  let isCut = false;
  const cut = () => {
    isCut = true;
    for (const socket of sockets) socket.destroy();
  };
  const server = createServer((client) => {
    if (isCut) return void client.destroy();
    const upstream = connect(hostAndPort(address));
    for (const socket of [client, upstream]) sockets.push(socket.on('error', () => {}));
    client.pipe(upstream).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    cut();
  });
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    async whileCut(work) {
      cut();
      await work();
      isCut = false;
    },
  };
}

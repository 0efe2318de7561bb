import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { onTestFinished } from 'vitest';
import { passes, until } from '#base/testing/wait.ts';
import type { Observations } from '#services/store-comparison/test-results.ts';
import { TestConsul } from '../support/consul.ts';
import {
  CONTENDERS,
  compareAndSwap,
  largestValue,
  OFFLINE_CHANGES,
  passLock,
  relayTo,
  type Subject,
  VALUES,
} from './subject.ts';

const MAX_TTL_SECONDS = 60;

export async function startConsul(): Promise<Subject> {
  const consul = await TestConsul.start();
  const server = consul.first;
  const put = (path: string, value = '') => server.write<boolean>(`kv/${path}`, value);
  const remove = (key: string) => server.fetch(`kv/${key}`, { method: 'DELETE' });
  /** Reads a prefix. With an index, this is a blocking query. */
  const query = async (prefix: string, index = 0, address = server.address) => {
    const response = await fetch(`http://${address}/v1/kv/${prefix}?recurse&index=${index}`);
    const pairs = (await response.json()) as { Key: string; Value: string; ModifyIndex: number }[];
    return { pairs, index: Number(response.headers.get('X-Consul-Index')) };
  };
  const self = (await (await server.fetch('agent/self')).json()) as { Config: { Version: string } };

  return {
    version: self.Config.Version,
    dispose: () => consul.dispose(),

    async missedEvents() {
      await put('busy', '0');
      const blocked = query('busy', (await query('busy')).index);
      await put('busy', VALUES[0]);
      let state = await blocked;
      for (const value of VALUES.slice(1)) await put('busy', value);
      let seen = 1;
      for (; atob(state.pairs[0]?.Value ?? '') !== VALUES.at(-1); seen++)
        state = await query('busy', state.index);
      return { written: VALUES.length, seen };
    },

    async reconnect() {
      const relay = await relayTo(server.address);
      await put('cut/kept', '0');
      const { index } = await query('cut/', 0, relay.address);
      await relay.whileCut(async () => {
        for (const value of ['1', '2']) await put('cut/kept', value);
        await put('cut/brief');
        await remove('cut/brief');
      });
      // The first attempt may use the connection that was cut.
      const { pairs } = await until('the query', () =>
        query('cut/', index, relay.address).catch(() => undefined),
      );
      const seen = pairs.filter(({ ModifyIndex }) => ModifyIndex > index).length;
      return {
        changes: OFFLINE_CHANGES,
        seen,
        sawShortLivedKey: pairs.some(({ Key }) => Key === 'cut/brief'),
      };
    },

    async shortestTtl() {
      for (let seconds = 1; seconds <= MAX_TTL_SECONDS; seconds++) {
        const body = JSON.stringify({ TTL: `${seconds}s`, Checks: [] });
        const response = await server.fetch('session/create', { method: 'PUT', body });
        if (response.ok) return { seconds, shorter: 'rejected' };
        const reason = await response.text();
        if (!reason.includes('TTL')) throw new Error(reason);
      }
      throw new Error('Consul rejected every TTL');
    },

    async lockOrder() {
      const sessions = new Map<string, string>();
      const acquire = (name: string) => put(`lock?acquire=${sessions.get(name)}`);
      const release = (name: string) => put(`lock?release=${sessions.get(name)}`);
      for (const name of ['A', ...CONTENDERS]) {
        sessions.set(
          name,
          (await server.write<{ ID: string }>('session/create', { Checks: [] })).ID,
        );
        if ((await acquire(name)) !== (name === 'A'))
          throw new Error(`the lock did not exclude ${name}`);
      }
      await release('A');
      return passLock(acquire, release);
    },

    compareAndSwap: () =>
      compareAndSwap({
        create: () => put('cas').then(async () => (await query('cas')).pairs[0]?.ModifyIndex ?? 0),
        writeIf: (index) => put(`cas?cas=${index}`, 'won'),
        remove: () => remove('cas'),
      }),

    valueSize: () =>
      largestValue(async (value) => {
        // Consul rejects a large value by its length, and may close the connection while the body is still being sent.
        const headers = { Expect: '100-continue', 'Content-Length': value.length };
        const sent = request(`http://${server.address}/v1/kv/size`, {
          method: 'PUT',
          headers,
          agent: false,
        });
        sent.on('continue', () => sent.end(value));
        const [{ statusCode }] = (await once(sent, 'response')) as [IncomingMessage];
        sent.on('error', () => {}).destroy();
        if (statusCode !== 200 && statusCode !== 413) throw new Error(`HTTP ${statusCode}`);
        return statusCode === 200 ? 'accepted' : 'error';
      }),

    async oldValue() {
      await put('history', 'old');
      const { index } = await query('history');
      await put('history', 'latest');
      return {
        returned: atob((await query('history', index)).pairs[0]?.Value ?? '') as 'old' | 'latest',
      };
    },

    withoutQuorum,
  };
}

async function withoutQuorum(): Promise<Observations['withoutQuorum']> {
  const consul = await TestConsul.start({ count: 3 });
  onTestFinished(() => consul.dispose());
  const survivor = consul.first;
  const reads = async (mode: string) => (await survivor.fetch(`kv/key${mode}`)).ok;
  await until(
    'a write',
    passes(() => consul.put({ key: 'value' })),
  );
  await until('reads with a quorum', async () => (await reads('')) && reads('?stale'));
  await Promise.all(consul.servers.slice(1).map((server) => server.kill()));
  await until(
    'the loss of the leader',
    async () => (await (await survivor.fetch('status/leader')).text()) === '""',
  );
  return { defaultRead: await reads(''), staleRead: await reads('?stale') };
}

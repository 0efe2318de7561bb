import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { Access } from '#remote/access.ts';
import { type MemberAddress, MetricsSource } from './metrics-source.ts';

/** Serves the metrics of a member, with its ID as the value of `own`. Without an ID, it responds with 404. */
async function serve(id: string | null) {
  const state = { id, requests: 0, url: '' };
  const server = createServer((_, response) => {
    state.requests += 1;
    response.statusCode = state.id === null ? 404 : 200;
    response.end(state.id ? `etcd_server_id{server_id="${state.id}"} 1\nown ${state.id}` : 'own 0');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  state.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return state;
}

async function valuesOf(source: MetricsSource, ...members: MemberAddress[]) {
  const found = [...(await source.read(members))];
  return Object.fromEntries(found.map(([id, metrics]) => [id, metrics.value('own')]));
}

it('matches metrics addresses to members in any order, and then reads only the matching one', async () => {
  const [client, first, second] = [await serve(null), await serve('1'), await serve('2')];
  const source = new MetricsSource(new Access({ metricsEndpoints: [second.url, first.url] }));
  const one = { memberId: '1', clientUrl: client.url };
  expect(await valuesOf(source, one, { memberId: '2', clientUrl: '' })).toEqual({ 1: 1, 2: 2 });
  expect(await valuesOf(source, one)).toEqual({ 1: 1 });
  expect([client.requests, first.requests, second.requests]).toEqual([1, 2, 1]);
  [first.id, second.id] = ['2', '1'];
  expect(await valuesOf(source, one)).toEqual({ 1: 1, 2: 2 });
});

it('stops reading an address that was removed from the connection', async () => {
  const [client, address] = [await serve(null), await serve('1')];
  const access = new Access({ metricsEndpoints: [address.url] });
  const source = new MetricsSource(access);
  const member = { memberId: '1', clientUrl: client.url };
  expect(await valuesOf(source, member)).toEqual({ 1: 1 });
  access.replace({});
  expect(await valuesOf(source, member)).toEqual({});
});

it("does not attribute a proxy's own metrics to a member", async () => {
  const proxy = await serve('');
  const source = new MetricsSource(new Access());
  expect(await valuesOf(source, { memberId: '1', clientUrl: proxy.url })).toEqual({});
});

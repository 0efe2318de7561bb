/** `raftdeck/testing`, `raftdeck run` and `raftdeck fault`. */
import type { Script } from '../script.ts';
import { DEV, post } from './common.ts';

/** A user's test suite, which uses every member of the API. */
const SUITE = `
import { once } from 'node:events';
import { request } from 'node:http';
import { json } from 'node:stream/consumers';
import { startCluster } from 'raftdeck/testing';

const print = (name, value) => console.log(JSON.stringify({ [name]: value }));
const cluster = await startCluster({ nodes: 1, seed: 'seed', seedFormat: 'env', flags: ['--max-txn-ops', '2'] });
const send = async (route, body) => {
  const call = request(cluster.endpoints[0] + '/v3/' + route, { method: 'POST', agent: false });
  const [response] = await once(call.end(JSON.stringify(body)), 'response');
  return response.on('error', () => {});
};
const put = async (key, lease) => (await send('kv/put', { key: btoa(key), lease })).resume().statusCode;
const keys = async () => {
  const { kvs } = await json(await send('kv/range', { key: 'AA==', range_end: 'AA==' }));
  return kvs.map(({ key, value = '' }) => atob(key) + '=' + atob(value));
};
const describe = ({ name, endpoint, pid }) => ({ name, endpoint, pid });

print('cluster', [cluster.endpoints, cluster.env, cluster.nodes.map(describe), describe(await cluster.leader())]);
print('flags', await json(await send('kv/txn', { success: Array(3).fill({ request_range: { key: 'AA==' } }) })));
print('lost', [await cluster.fail('lost-response', { prefix: 'lost' }), await put('other'), await put('lost'), await keys()]);
await json(await send('lease/grant', { ID: 90, TTL: 9000 }));
print('expired', [await put('leased', 90), await cluster.fail('lease-expires', { lease: 90n }), await keys()]);
print('noLease', await cluster.fail('lease-expires').catch(({ code }) => code));
await once(await send('watch', { create_request: { key: btoa('missed') } }), 'data');
print('compacted', await cluster.fail('watch-compacted', { meanwhile: () => put('missed') }));
print('cut', (await cluster.fail('connections-cut')).leader);
print('died', await cluster.fail('leader-dies'));
await cluster.heal();
print('healed', await keys());
await cluster.reset();
print('reset', await keys());
await cluster.stop();
await cluster[Symbol.asyncDispose]();
print('invalid', await startCluster({ nodes: 0 }).catch(({ code }) => code));
`;

export const TESTING: Record<string, Script> = {
  testing: {
    files: { 'suite.mjs': SUITE, seed: 'name="a b"\n' },
    steps: `
      node suite.mjs
      raftdeck run --nodes 1 --seed seed --seed-format properties -- '$NODE' '$RAFTDECK' keys export
      raftdeck run -- '$NODE' '$RAFTDECK' fault lost-response --json
      raftdeck run -- '$NODE' -p 'process.exitCode = 7, process.env.ETCD_ENDPOINTS'
      raftdeck run --seed missing -- '$NODE' -v
      raftdeck run -- ./missing
      ${DEV}
      ${post('lease/grant', { ID: 90, TTL: 9_000 })}
      raftdeck keys put /lock me --lease 5a
      raftdeck fault lease-expires dev --lease 5a --json --confirm dev --data-dir .data
      raftdeck fault lost-response dev --prefix /lost --json
      raftdeck keys put /lost 1
      raftdeck fault heal dev --json`,
  },
  'run-flags': {
    files: { seed: 'name=ä\n' },
    steps: `
      raftdeck run --seed seed --seed-format properties --seed-encoding windows-1252 --data-dir .data -- '$NODE' '$RAFTDECK' keys export
      raftdeck run --port $PORT0 --env ETCD={host}:{port} --node-flag max-txn-ops=2 --pause-lease-expiry --keep-on-failure -- '$NODE' -p process.env.ETCD
      raftdeck run --tls -- '$NODE' -p process.env.ETCD_ENDPOINTS
      raftdeck run -- '$NODE' '$RAFTDECK' fault stop --node n1 --json`,
  },
};

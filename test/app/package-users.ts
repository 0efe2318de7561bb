/** The files of a small project that uses the installed package from each test runner. */

/** Deletes the seeded key, and expects `reset` to bring it back. */
const BODY = `async () => {
  const cluster = await startCluster({ seed: 'seed.json' });
  const call = async (method) => {
    const body = JSON.stringify({ key: btoa('greeting') });
    return (await fetch(cluster.endpoints[0] + '/v3/kv/' + method, { method: 'POST', body })).json();
  };
  await cluster.fail('lost-response');
  assert.match((await call('deleterange')).message, /connection lost/);
  assert.equal((await call('range')).kvs, undefined);
  await cluster.reset();
  assert.equal(atob((await call('range')).kvs[0].value), 'hello');
  await cluster.stop();
}`;

const esm = (runner: string, options: string) => `import assert from 'node:assert';
import { test } from '${runner}';
import { startCluster } from 'raftdeck/testing';
test('reset', ${options}, ${BODY});`;

export const PROJECT_FILES: Record<string, string> = {
  'package.json': JSON.stringify({
    private: true,
    scripts: { test: 'raftdeck keys get greeting' },
  }),
  'seed.json': JSON.stringify({ greeting: 'hello' }),
  'node.mjs': esm('node:test', '{}'),
  'vitest.test.mjs': esm('vitest', '{ timeout: 60000 }'),
  'jest.test.js': `const assert = require('node:assert');
const { startCluster } = require('raftdeck/testing');
test('reset', ${BODY}, 60000);`,
  'typed.mts': `import { type Cluster, startCluster } from 'raftdeck/testing';
// A cluster that is never stopped must not keep the process running.
const forgotten: Cluster = await startCluster();
// @ts-expect-error There is no such failure.
await forgotten.fail('meteor').catch(() => {});
await using cluster = await startCluster({ nodes: 1 });
console.log((await cluster.leader()).name);`,
};

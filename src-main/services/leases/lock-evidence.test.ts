import { expect, it } from 'vitest';
import { provesLock, summarizeHolder } from './lock-evidence.ts';

const HEX = '7a26a2c5d6a804e1';
const DECIMAL = BigInt(`0x${HEX}`).toString();
const ADDRESS = '10.7.3.2:8080';
const proves = (name: string, id: string, value: string) =>
  provesLock(Buffer.from(`${name}/${id}`), HEX, Buffer.from(value));

it.each([
  ['/nightly-report', HEX, ''],
  ['/services/checkout/migration', HEX, ''],
  ['/locks/workers', HEX, ''],
  ['deploy-service', HEX, ''],
  ['/cron/drain-nodes', HEX, ''],
  ['order:1042', HEX, ''],
  ['el/a', HEX, 'one'],
  ['/vault/core/lock', HEX, '6f1c22ab-0d67-4a19-9c1e-54eca2c02e72'],
  ['/tidb/ddl/fg/owner', HEX, '6f1c22ab-0d67-4a19-9c1e-54eca2c02e72'],
  ['/scheduler/leader', HEX, ADDRESS],
  ['/services/checkout/leaderElection', HEX, '{"host":"a"}'],
  ['election/singleton-job', DECIMAL, ADDRESS],
  ['/vitess/global/keyspaces/commerce/shards/-80/locks', DECIMAL, '{"Action":"Reparent"}'],
  ['/vitess/global/keyspaces/user_service/locks', DECIMAL, '{"Action":"Reshard"}'],
  ['/vitess/global/elections/vtctld/locks', DECIMAL, ADDRESS],
  ['shop:election/singleton-job', DECIMAL, 'worker-1'],
])('recognises %s/%s with the value "%s" as a lock', (name, id, value) => {
  expect(proves(name, id, value)).toBe(true);
});

it.each([
  ['user.rpc', DECIMAL, ADDRESS],
  ['user', DECIMAL, 'worker-1'],
  ['user', DECIMAL, ''],
  ['election.rpc', DECIMAL, ADDRESS],
  ['/services/election', DECIMAL, ADDRESS],
  ['greeter', HEX, ADDRESS],
  ['greeter', HEX, 'greeter-1.shop.internal'],
  ['greeter', HEX, `{"Op":0,"Addr":"${ADDRESS}","Metadata":null}`],
  ['/dubbo/com.shop.Order', HEX, `dubbo://${ADDRESS}/com.shop.Order`],
  ['greeter', HEX, '\n\x0d10.7.3.2'],
  ['/workers', HEX, 'worker-1'],
  ['/greeter/web-1.shop:8080', HEX, ''],
  [`/greeter/${ADDRESS}`, HEX, ''],
  ['/services/lock', HEX, ADDRESS],
  ['lock.rpc', HEX, ADDRESS],
  ['/leaderboard', HEX, ADDRESS],
  ['/blocks', HEX, ADDRESS],
])('claims no lock for %s/%s with the value %j', (name, id, value) => {
  expect(proves(name, id, value)).toBe(false);
});

const VITESS_HOLDER = JSON.stringify(
  { Action: 'PlannedReparentShard', HostName: 'vtctld-0', UserName: 'vitess', Status: 'Running' },
  null,
  2,
);

it.each([
  ['/vt/keyspaces/shop/locks', VITESS_HOLDER, 'vitess@vtctld-0: PlannedReparentShard'],
  ['/vt/keyspaces/shop/locks', '{"Action":7}', '{"Action":7}'],
  ['/vt/keyspaces/shop/locks', 'null', 'null'],
  ['/scheduler/leader', VITESS_HOLDER, VITESS_HOLDER],
])(
  "summarizes only Vitess's complete document about a holder (%s, %#)",
  (name, value, expected) => {
    expect(Buffer.from(summarizeHolder(Buffer.from(name), Buffer.from(value))).toString()).toBe(
      expected,
    );
  },
);

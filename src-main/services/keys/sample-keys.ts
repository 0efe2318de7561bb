/** Sample data for exploring the app: settings with a history, a lock, and registered services. */
import type { CallOutput } from '#contract/calls.ts';
import { PutRequest, type RequestOp } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { compareMod, deleteOp } from './keys.ts';

const HOUR_SECONDS = 3_600;

const json = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`;
const timeouts = (connectMs: number, readMs: number) =>
  json({ connectMs, readMs, retry: { times: 2, waitMs: 250 }, onTimeout: 'ask-again' });

const SETTINGS: Readonly<Record<string, string>> = {
  '/config/eu/checkout/currency': 'EUR',
  '/config/eu/checkout/rounding': 'half-up',
  '/config/eu/checkout/retry.json': json({ times: 3, waitMs: 200, onFailure: 'show-sorry-page' }),
  '/config/eu/payments/providers.json': json(['card', 'bank-transfer', 'gift-card']),
  '/config/eu/payments/timeouts.json': timeouts(800, 3_000),
  '/config/us/checkout/currency': 'USD',
  '/config/us/checkout/rounding': 'half-even',
  '/config/us/payments/providers.json': json(['card', 'gift-card']),
  '/config/us/payments/timeouts.json': timeouts(1_200, 2_500),
  '/features/fast-search': 'off',
  '/features/gift-cards': 'on',
  '/features/new-basket': '10 %',
  '/features/old-basket': 'on',
  '/jobs/nightly-report/last-run': '2026-01-04T02:00:00Z',
  '/jobs/nightly-report/schedule': '0 2 * * *',
};

/** Applied in this order, each at its own revision. */
const CHANGES: readonly [key: string, value: string][] = [
  ['/features/new-basket', '50 %'],
  ['/config/eu/payments/timeouts.json', timeouts(800, 5_000)],
  ['/features/new-basket', '100 %'],
  ['/features/fast-search', 'on'],
];
const DELETED = '/features/old-basket';

const SERVICES = [
  'checkout/10.0.3.17:8080',
  'checkout/10.0.3.18:8080',
  'payments/10.0.4.5:9000',
  'search/10.0.5.21:7700',
];

/** Adds the sample keys, or changes nothing if any of them already exists. */
export async function addSampleKeys(etcd: EtcdConnection): Promise<CallOutput<'keys.addSamples'>> {
  const grant = async () => (await etcd.leaseGrant({ ID: 0n, TTL: HOUR_SECONDS })).ID;
  const [services, deploy] = [await grant(), await grant()];
  const version = json({ version: '4.2.0', zone: 'a' });
  const puts = [
    ...Object.entries(SETTINGS).map(([key, value]) => putOp(key, value)),
    ...SERVICES.map((name) => putOp(`/services/${name}`, version, services)),
    // As in etcd's own lock, the oldest key holds the lock. A value would make it an election.
    putOp(`/locks/deploy/${deploy.toString(16)}`, '', deploy),
  ];
  const compare = puts.map(({ key }) => compareMod(key, 0));
  const { succeeded } = await etcd.txn({ compare, success: puts.map(({ op }) => op) });
  if (!succeeded) {
    await Promise.all([services, deploy].map((id) => etcd.leaseRevoke(id)));
    return { added: 0 };
  }
  for (const [key, value] of CHANGES) await etcd.txn({ success: [putOp(key, value).op] });
  await etcd.txn({ success: [deleteOp(Buffer.from(DELETED))] });
  return { added: puts.length - 1 };
}

function putOp(name: string, text: string, lease = 0n): { key: Buffer; op: RequestOp } {
  const key = Buffer.from(name);
  const value = PutRequest.fromPartial({ key, value: Buffer.from(text), lease });
  return { key, op: { request: { $case: 'requestPut', value } } };
}

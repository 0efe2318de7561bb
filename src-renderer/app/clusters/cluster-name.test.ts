import { expect, test } from 'vitest';
import { splitName } from './cluster-name.ts';

const endsOf = (...names: string[]) => names.map((name) => splitName(name, names)[1]);

test('names that differ in the middle keep their difference', () => {
  const names = ['production-eu-west-1-payments', 'production-eu-west-14-payments', 'dev'];
  expect(endsOf(...names)).toEqual(['1-payments', '14-payments', '']);
});

test('names that differ in two places keep both', () => {
  const names = ['production-1-a', 'production-1-b', 'production-2-a'];
  expect(endsOf(...names)).toEqual(['1-a', '1-b', '2-a']);
});

test('names that differ in two distant places keep the later difference', () => {
  const names = ['payments-prod-eu-central-1', 'payments-prod-eu-central-2', 'payments-staging'];
  expect(endsOf(...names)).toEqual(['1', '2', 'staging']);
});

test('a long word is kept only near its difference', () => {
  expect(endsOf('eu-paymentscluster1', 'eu-paymentscluster2')).toEqual(['uster1', 'uster2']);
});

test.each([
  ['production-eu-payments', 'payments'],
  ['production-eu-west-1', 'west-1'],
  ['productioncluster042', 'ter042'],
  ['生产环境-欧洲西部-支付', ''],
])('%s alone keeps the end "%s"', (name, end) => {
  expect(endsOf(name)).toEqual([end]);
});

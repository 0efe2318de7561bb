import { expect, it } from 'vitest';
import { shortNames } from './short-names.ts';

it.each([
  [
    ['n1', 'n2'],
    ['n1', 'n2'],
  ],
  [
    ['control-plane-1', 'control-plane-2'],
    ['…-plane-1', '…-plane-2'],
  ],
  [
    ['ip-10-0-141-7.internal', 'ip-10-0-142-9.intranet'],
    ['…141-7.i…', '…142-9.i…'],
  ],
  [
    ['alpha.example.com', 'beta.example.com'],
    ['alpha', 'beta'],
  ],
])('keeps the part in which %j differ', (names, short) => {
  expect([...shortNames(names, 9).values()]).toEqual(short);
});

it('drops a domain that all names share before it cuts them', () => {
  const names = ['ip-10-0-1-20.ec2.internal', 'ip-10-0-2-21.ec2.internal'];
  expect([...shortNames(names, 12).values()]).toEqual(['ip-10-0-1-20', 'ip-10-0-2-21']);
});

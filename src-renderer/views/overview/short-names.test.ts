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
    ['ip-10-0-141-7.internal', 'ip-10-0-142-9.internal'],
    ['…141-7.i…', '…142-9.i…'],
  ],
  [
    ['alpha.example.com', 'beta.example.com'],
    ['alpha.ex…', 'beta.exa…'],
  ],
])('keeps the part in which %j differ', (names, short) => {
  expect([...shortNames(names, 9).values()]).toEqual(short);
});

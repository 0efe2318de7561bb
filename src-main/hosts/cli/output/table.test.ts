import { expect, test } from 'vitest';
import { table } from './table.ts';

// The widths are those that `wc -L` reports in a UTF-8 locale.
test.each([
  ['/svc/a', 6],
  ['/服务/北京', 10],
  ['/ｶﾅ/かな/한글', 13],
  ['/𠮷/🚀', 6],
  ['/cafe\u0301', 5],
  ['/ключ', 5],
])('aligns the column after %s, which is %i columns wide', (key, width) => {
  const rows = [
    ['KEY', 'TTL'],
    [key, '60'],
  ];
  expect(table(rows)).toBe(`${'KEY'.padEnd(width)}  TTL\n${key}  60\n`);
});

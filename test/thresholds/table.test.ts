import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from '../support/tools.ts';
import { THRESHOLDS } from './table.ts';

const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');

it('lists exactly the thresholds that the code reports', () => {
  const names = readdirSync(join(ROOT, 'src-main'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'))
    .flatMap((file) => [...read(join('src-main', file)).matchAll(/\bcrosses\(\s*'([^']+)'/g)])
    .map(([, name]) => name);
  expect(new Set(Object.keys(THRESHOLDS))).toEqual(new Set(names));
});

it.each(Object.entries(THRESHOLDS))('"%s" is required by %s', (name, file) => {
  const lists = read(file).match(/expectToCross\([^)]*\)|REQUIRED_THRESHOLDS = \[[^\]]*\]/g);
  expect(lists?.join() ?? '').toContain(`'${name}'`);
});

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parseArguments } from '../arguments.ts';
import { describeMachine } from './machine.ts';
import { type Cell, captionOf, checkEtcd, checkIdle, checkOptions, publish } from './publish.ts';

const block = (name: string, text = 'old') => `<!-- bench:${name} -->\n${text}\n<!-- /bench -->\n`;
const table = (name: string, cell: Cell) => ({
  name,
  head: ['workload', 'rate'],
  rows: [['put', cell]],
});

function pageWith(text: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'raftdeck-page-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'page.md');
  writeFileSync(file, text);
  return file;
}

describe('publishing', () => {
  test('replaces a complete table, and keeps a partly measured one and the prose', () => {
    const file = pageWith(`Before\n${block('a')}Between\n${block('b')}`);
    expect(publish(file, [table('a', '5/s'), table('b', undefined)], 'Caption.')).toEqual(['a']);
    const written = '\n| workload | rate |\n| --- | --- |\n| put | 5/s |\n\nCaption.';
    expect(readFileSync(file, 'utf8')).toBe(`Before\n${block('a', written)}Between\n${block('b')}`);
  });

  test('fails if no table is complete', () => {
    expect(() => publish(pageWith(block('a')), [table('a', undefined)], '')).toThrow('no table');
  });

  test.each([
    ['start', block('a')],
    ['end', `<!-- bench:b -->\nProse\n${block('a')}`],
  ])('writes nothing if the %s marker of a table is missing', (_, text) => {
    const file = pageWith(text);
    expect(() => publish(file, [table('a', '1'), table('b', '2')], '')).toThrow('bench:b');
    expect(readFileSync(file, 'utf8')).toBe(text);
  });

  test.each([
    '--quick',
    '--seconds=1',
    '--rounds=2',
    '--tls',
    '--before=old',
    '--idle',
    '--connections',
  ])('declines a run with %s', (option) => {
    expect(() => checkOptions(parseArguments([option]))).toThrow('cannot publish');
  });

  test.each(['3.4.23', '3.70.0', undefined])('declines etcd version %s', (version) => {
    expect(() => checkEtcd(version)).toThrow('cannot publish');
  });

  test('declines a busy machine, and one whose load is unknown', () => {
    expect(() => checkIdle(0.5)).toThrow('busy machine');
    expect(() => checkIdle(Number.NaN)).toThrow('unknown');
  });

  test('accepts three full rounds against etcd 3.7 on an idle machine', () => {
    expect(() => checkOptions(parseArguments(['--remote', '--rounds=3']))).not.toThrow();
    expect(() => checkEtcd('3.7.4')).not.toThrow();
    expect(() => checkIdle(0.05)).not.toThrow();
  });

  test.each([
    ['--publish', ''],
    ['--remote --publish --rounds 7', ' -- --remote --rounds 7'],
    ['--json=/home/me/out.json --etcd /home/me/etcd', ' -- --json FILE --etcd FILE'],
  ])('names the command and machine of "%s", without local paths', (args, shown) => {
    const machine = {
      ...describeMachine(undefined),
      cores: 2,
      cpu: 'Xeon',
      node: 'v24.1.0',
      etcd: '3.7.4',
    };
    expect(captionOf(args.split(' '), machine)).toBe(
      `\`npm run bench${shown}\` on 2 cores of Xeon, Node v24.1.0, etcd 3.7.4.`,
    );
  });
});

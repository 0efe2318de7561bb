import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { prepareSeed } from './seed.ts';

async function seededKeys(
  content: string,
  seedFormat?: string,
  name = 'export',
): Promise<string[]> {
  const folder = await mkdtemp(join(tmpdir(), 'raftdeck-seed-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, name);
  await writeFile(path, content);
  const { pages = [] } = await prepareSeed(path, { seedFormat }, folder);
  const keys: string[] = [];
  for await (const page of pages) keys.push(...page.map(({ key, value }) => `${key}=${value}`));
  return keys;
}

const entry = {
  key: { encoding: 'utf8', data: '/a' },
  value: { encoding: 'base64', data: 'MQ==' },
};

it.each([
  ["etcd-workbench's desktop app", '2F61\n31\n'],
  ["etcd-workbench's web version", '2f61,31'],
  ['dbx', JSON.stringify({ format: 'dbx-etcd-bundle', version: 1, entries: [entry] })],
])('takes an export of %s as a seed', async (_, content) => {
  expect(await seededKeys(content)).toEqual(['/a=1']);
});

it('shows both readings of an unclear hexadecimal seed, and reads it in either', async () => {
  const content = '666F6F\n626172\n';
  await expect(seededKeys(content)).rejects.toMatchObject({
    hint: expect.stringMatching(
      /--seed-format lines .*666F6F = 626172.*-format workbench .*foo = bar/s,
    ),
  });
  expect(await seededKeys(content, 'lines')).toEqual(['666F6F=626172']);
  expect(await seededKeys(content, 'workbench')).toEqual(['foo=bar']);
});

it.each(['keys.ewkv', 'KEYS.EWKV'])(
  'decodes even short keys if the seed is named %s',
  async (name) => {
    expect(await seededKeys('61\n31\n62\n32\n', undefined, name)).toEqual(['a=1', 'b=2']);
    expect(await seededKeys('61\n31\n', 'lines', name)).toEqual(['61=31']);
    expect(await seededKeys('61\n31\n', undefined, `${name}.txt`)).toEqual(['61=31']);
  },
);

it.each([
  ['JSON Lines', '{"key":"/a","value":"1"}\n', ['/a=1']],
  ['YAML', '/a: one\n/b: two\n', ['/a=one', '/b=two']],
  ['properties', 'db.host=pg\ndb.port=5432\n', ['db.host=pg', 'db.port=5432']],
  ['a table', 'key,value\n10,20\n30,40\n', ['10=20', '30=40']],
  ['numbers between tabs', '10\t20\n30\t40\n', ['10=20', '30=40']],
  ["etcdctl's lines", '/a\n10\n/b\n20\n', ['/a=10', '/b=20']],
])('reads a file named .ewkv that has %s', async (_, content, keys) => {
  expect(await seededKeys(content, undefined, 'keys.ewkv')).toEqual(keys);
});

it.each([
  '61\n313',
  '61\n31\n62\n',
  '61\n31\n62\n3x\n',
  '6\n31\n62\n32\n',
  '2F61\n6F6EZZ\n',
  '2F61\n31\n2F62\n3x\n2F63\n3y\n',
])('rejects the damaged export %j instead of importing its digits', async (content) => {
  await expect(seededKeys(content, undefined, 'keys.ewkv')).rejects.toThrow(/hexadecimal|value/);
});

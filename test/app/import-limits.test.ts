/** The built command refuses a file past each limit in services/keys/files/limits.ts quickly, and under a memory cap. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

const MIB = 2 ** 20;
const MAX_MIB = 300;
/** CPU time of all threads. It is above the usual two seconds, because a busy machine inflates it. */
const MAX_CPU_SECONDS = 6;

/** Runs in the command's main thread, which is idle while a worker parses the file. */
const WATCHDOG = `
function check() {
  const { maxRSS, userCPUTime, systemCPUTime } = process.resourceUsage();
  const [mib, seconds] = [maxRSS / 1024, (userCPUTime + systemCPUTime) / 1e6];
  if (mib <= ${MAX_MIB} && seconds <= ${MAX_CPU_SECONDS}) return;
  require('node:fs').writeSync(2, 'over the cap: ' + mib + ' MiB, ' + seconds + ' s');
  process.kill(process.pid, 'SIGKILL');
}
setInterval(check, 50).unref();
process.on('exit', check);
`;

const gigabyteLine = () =>
  Buffer.concat([gzipSync('A='), ...Array(256).fill(gzipSync('x'.repeat(4 * MIB)))]);
const exportWith = (filler: string) =>
  Buffer.concat([
    gzipSync('{"key":"a","value":"1"}\n'),
    ...Array(256).fill(gzipSync(filler.repeat(4 * MIB))),
  ]);
const doublingAliases = () =>
  Array.from({ length: 40 }, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]\n`).join('');

describe('keys import rejects', inFull, () => {
  let etcd: TestMember;
  beforeAll(async () => {
    requireBuild();
    etcd = await startMember(ANY_ENGINE);
  });
  afterAll(() => etcd?.dispose());

  it.each<[string, () => string | Buffer, string]>([
    ['a compressed line of 1 GiB', gigabyteLine, 'unpacks to more'],
    ['a long JSON value', () => `{"a":"${'x'.repeat(17 * MIB)}"}`, 'limit of 16 MiB'],
    ['a CSV row of commas', () => `key,value\na${','.repeat(17 * MIB)}`, 'limit of 16 MiB'],
    ['an open quote in .env', () => `A="\n${'x\n'.repeat(MIB)}`, 'not closed within'],
    ['a large YAML document', () => `a:\n${'- element\n'.repeat(2 * MIB)}`, 'limited to 16 MiB'],
    ['deep JSON', () => '{"a":'.repeat(100_000), '100 levels'],
    ['deep JSON lists', () => `${'['.repeat(7e6)}1${']'.repeat(7e6)}`, '100 levels'],
    ['a compressed export with empty lines', () => exportWith('\n'), 'lines for each'],
    ['a compressed export with a line of 1 GiB', () => exportWith('x'), 'unpacks to more'],
    ['doubling aliases', () => `a0: &a0 x\n${doublingAliases()}`, 'aliases expand'],
  ])('%s', async (_, content, message) => {
    const dir = await tempDir();
    const [file, watchdog] = [join(dir, 'file'), join(dir, 'watchdog.cjs')];
    await Promise.all([writeFile(file, content()), writeFile(watchdog, WATCHDOG)]);
    const target = ['--endpoints', etcd.clientUrl, '--data-dir', join(dir, 'data')];
    const args = ['keys', 'import', file, ...target];
    const { exit } = raftdeck(args, { NODE_OPTIONS: `--require ${JSON.stringify(watchdog)}` });
    expect(await exit).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  });
});

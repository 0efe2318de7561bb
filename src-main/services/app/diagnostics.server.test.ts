import { appendFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { TestClient } from '../testing/client.ts';
import { unzip } from '../testing/unzip.ts';
import { createApp } from './app.ts';
import { AppLog } from './app-log.ts';

const SECRETS = ['hunter2', 'planted-user', 'MIIEplanted', 'planted-value', 'eyJplanted'];
const PEM = '-----BEGIN CERTIFICATE-----\nMIIEplanted\n-----END CERTIFICATE-----\n';

async function tempDir(): Promise<string> {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-diagnostics-'));
  onTestFinished(() => rm(dir, { recursive: true, force: true }));
  return dir;
}

it('the diagnostics zip contains the listed files, and no secrets', async () => {
  const dataDir = await tempDir();
  const app = await createApp({ dataDir, hostKind: 'browser', logger: silentLogger });
  onTestFinished(() => app.close());
  const client = new TestClient(app);
  await client.call('clusters.addRemote', {
    name: 'prod',
    endpoints: [`https://${await closedEndpoint()}`],
    user: { name: 'planted-user', password: 'hunter2' },
    tls: { ca: { kind: 'pem', pem: PEM } },
  });
  const { id } = await client.call('clusters.createLocal', {
    name: 'dev',
    nodes: 1,
    start: false,
  });
  const line = {
    level: 'warn',
    time: Date.now(),
    msg: 'slow put value:"planted-value" from https://planted-user:hunter2@10.0.0.1 by eyJplanted.x.y',
    password: 'hunter2',
    value: 'planted-value',
  };
  const logFile = join(dataDir, 'clusters', id, 'logs', 'n1.log');
  await mkdir(dirname(logFile), { recursive: true });
  await appendFile(logFile, `${JSON.stringify(line)}\n`);
  const logs = client.open('logs.follow', { clusterId: id });
  await until('the line in the log', () => logs.items.flat()[0]);

  const { zip, files, fileName, redactions } = await client.call('app.diagnostics', {});
  const texts = unzip(zip);
  expect(fileName).toMatch(/^raftdeck-diagnostics-[\dT-]+\.zip$/);
  expect([...texts.keys()]).toEqual(files.map((file) => file.path));
  for (const { path, bytes } of files) expect(Buffer.byteLength(texts.get(path) ?? '')).toBe(bytes);
  expect([...texts.keys()]).toEqual(
    expect.arrayContaining(['app.json', 'settings.json', 'app.log', 'clusters/dev/n1.log']),
  );
  const all = [...texts.values()].join('\n');
  expect(all).toContain('slow put');
  for (const secret of SECRETS) expect(all).not.toContain(secret);
  expect(redactions).toBeGreaterThan(4);
  expect(JSON.parse(texts.get('clusters/dev/definition.json') ?? '')).toMatchObject({
    name: 'dev',
    token: '[redacted]',
  });
});

it('the app log keeps its earlier lines after a restart', async () => {
  const dir = await tempDir();
  (await AppLog.open(dir, silentLogger)).error('it fell', { code: 1 });
  const log = await AppLog.open(dir, silentLogger);
  log.debug('too much');
  log.warn('again');
  expect(log.lines(10).map((line) => JSON.parse(line).msg)).toEqual(['it fell', 'again']);
  expect(log.lines(1)).toHaveLength(1);
});

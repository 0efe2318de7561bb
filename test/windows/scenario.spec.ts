/** The installed npm package on Windows or macOS. Start it with `npm run test:windows`. */
import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { test as base, expect, type Page } from '@playwright/test';
import { TEST_FOLDER_PREFIX } from '#base/test-cluster-record.ts';
import { taskAction } from '#views/storage/backups/commands.ts';
import { readExample } from '../support/manual-examples.ts';
import { Machine, PROGRAM } from './machine.ts';

interface NodeStatus {
  name: string;
  state: string;
  pid: number | null;
  clientUrl: string;
  lastExit: string | null;
}

interface Status {
  leader: string | null;
  endpoints: string[];
  nodes: NodeStatus[];
}

const test = base.extend<{ machine: Machine }>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads the names of what a fixture needs.
  machine: async ({}, use, info) => {
    const machine = new Machine();
    await use(machine);
    await machine.dispose();
    if (info.status === 'passed') return;
    await machine.launch('clusters stop shop').exited;
    const filter = (path: string) => !/[\\/](nodes|temp)$/.test(path);
    cpSync(machine.folder, info.outputPath('machine'), { recursive: true, filter });
  },
});

const status = async (machine: Machine, command = 'clusters status shop'): Promise<Status> =>
  JSON.parse(await machine.raftdeck(`${command} --json`));

const nodeOf = ({ nodes }: Status, name: string | null): NodeStatus | undefined =>
  nodes.find((node) => node.name === name);

const put = (machine: Machine, value: string) =>
  machine.raftdeck(`keys put --cluster shop /a ${value}`);

const get = async (machine: Machine, cluster = 'shop') =>
  (await machine.raftdeck(`keys get --cluster ${cluster} /a`)).trim();

/** Returns the endpoints that accept a connection, as evidence that does not depend on Raftdeck's reports. */
async function listening(endpoints: string[]): Promise<string[]> {
  const accepts = (url: string) =>
    new Promise<string[]>((resolve) => {
      const socket = connect(Number(new URL(url).port), '127.0.0.1');
      socket.once('connect', () => resolve(socket.destroy() && [url]));
      socket.once('error', () => resolve([]));
    });
  return (await Promise.all(endpoints.map(accepts))).flat();
}

/** Returns the messages of a node's log. A change of its Raft state appears as the new role. */
function logOf(machine: Machine, node: string | null, folder = 'clusters/shop'): string[] {
  const log = readFileSync(join(machine.dataDir, folder, 'logs', `${node}.log`), 'utf8');
  const lines = log.split('\n').filter((line) => line.startsWith('{'));
  return lines.map((line) => JSON.parse(line)).map(({ role, msg }) => role ?? msg);
}

/** Checks that the node became a follower during its last shutdown, and completed that shutdown. */
function expectHandOver(machine: Machine, leader: string | null): void {
  const log = logOf(machine, leader);
  const shutdown = log.slice(log.lastIndexOf('stopping'), log.lastIndexOf('stopped'));
  expect(shutdown, log.join('\n')).toContain('follower');
}

async function remove(machine: Machine, { endpoints }: Status, name = 'shop'): Promise<void> {
  await machine.raftdeck(`clusters remove ${name} --yes`);
  expect(await listening(endpoints)).toEqual([]);
  expect(existsSync(join(machine.dataDir, 'clusters', name))).toBe(false);
}

test('runs the example of the README', async ({ machine }) => {
  const steps = readExample('README.md', 'Example');
  expect(steps.length).toBeGreaterThan(5);
  for (const { command, shown } of steps) {
    // This machine has no etcdctl.
    const own = command.replace(/^exec (.*) -- etcdctl del (.*)/, 'keys delete $1 $2 --yes');
    const { code, stdout, stderr } = await machine.launch(own).exited;
    expect(code, `${command}\n${stderr}`).toBe(0);
    for (const line of shown) expect(stdout + stderr).toContain(line);
  }
  expect(readdirSync(join(machine.dataDir, 'clusters'))).toEqual([]);
});

test('stops, pauses and kills nodes while the app is closed', async ({ machine }) => {
  const created = await status(machine, 'clusters create shop');
  const { leader, endpoints } = created;
  const stopped = nodeOf(await status(machine, `nodes stop shop ${leader}`), leader);
  expect(stopped).toMatchObject({ state: 'stopped', pid: null });
  expectHandOver(machine, leader);
  expect(await listening(endpoints)).toHaveLength(2);
  await put(machine, 'first');
  await machine.raftdeck('clusters start shop');

  await machine.raftdeck('nodes pause shop n2');
  const paused = nodeOf(await status(machine), 'n2');
  expect(paused?.state).toBe('paused');
  const health = (timeoutMs: number) =>
    fetch(`${paused?.clientUrl}/version`, { signal: AbortSignal.timeout(timeoutMs) });
  await expect(health(1_000)).rejects.toMatchObject({ name: 'TimeoutError' });
  expect(nodeOf(await status(machine, 'nodes resume shop n2'), 'n2')?.pid).toBe(paused?.pid);
  expect((await health(60_000)).status).toBe(200);

  await machine.raftdeck('nodes kill shop n3');
  expect(await listening(endpoints)).toEqual(endpoints.slice(0, 2));
  await machine.raftdeck('nodes pause shop n2');
  await machine.raftdeck('clusters stop shop');
  expect(await listening(endpoints)).toEqual([]);
  for (const name of ['n1', 'n2']) expect(logOf(machine, name).at(-1)).toBe('stopped');
  await machine.raftdeck('clusters start shop');
  expect(await get(machine)).toBe('first');
  await remove(machine, created);
});

test('secures a cluster, backs it up and restores the backup', async ({ machine }) => {
  await machine.raftdeck('clusters create shop');
  await put(machine, 'kept');
  const secured = await status(machine, 'clusters secure shop --yes');
  expect(secured.endpoints.join()).toMatch(/^(https:[^,]+,?){3}$/);
  expect(await get(machine)).toBe('kept');

  for (let run = 0; run < 2; run++)
    await machine.raftdeck('backup --cluster shop --to backups --keep 1');
  const backups = readdirSync(join(machine.folder, 'backups'));
  expect(backups).toEqual([expect.stringMatching(/^raftdeck-shop-.*\.db$/)]);
  await remove(machine, secured);
  const copy = await status(machine, `clusters restore backups/${backups[0]} shop --nodes 1 --tls`);
  expect(await get(machine)).toBe('kept');
  await remove(machine, copy);
});

test('makes a backup with the command line of the scheduled task', async ({ machine }) => {
  const created = await status(machine, 'clusters create shop --nodes 1');
  await put(machine, 'kept');
  const folder = join(machine.folder, "Jo's backups");
  const paths = { dataDir: machine.dataDir, folder };
  const { execute, argument } = taskAction({
    program: PROGRAM,
    clusterId: 'shop',
    keep: 7,
    ...paths,
  });
  expect(await machine.script([`"${execute}" ${argument}`])).toContain('Saved');
  expect(readdirSync(folder)).toEqual([expect.stringMatching(/^raftdeck-shop-.*\.db$/)]);
  await remove(machine, created);
});

test('rejects a key as Git Bash rewrites it, unless the rewriting is disabled', async ({
  machine,
}) => {
  const created = await status(machine, 'clusters create shop --nodes 1');
  const args = ['keys', 'put', '--cluster', 'shop', 'C:/Program Files/Git/config/currency', 'EUR'];
  machine.setVariable('MSYSTEM', 'MINGW64');
  const { code, stderr } = await machine.launch(args).exited;
  expect(stderr).toContain('put MSYS_NO_PATHCONV=1 before the command');
  expect(code).toBe(2);
  machine.setVariable('MSYS_NO_PATHCONV', '1');
  expect(await machine.raftdeck(args)).toContain('Written at revision 2');
  await remove(machine, created);
});

test('refuses to resume a watch into a pipe, but not into a file', async ({ machine }) => {
  const created = await status(machine, 'clusters create shop --nodes 1');
  await put(machine, 'first');
  const watch = 'keys watch --cluster shop /a --rev 1 --resume position';
  const piped = await machine.script([`raftdeck ${watch} 2>&1 | sort`]);
  expect(piped).toContain('--resume cannot write to a pipe');
  const toFile = machine.launch(watch);
  await toFile.printed(/first/);
  await toFile.interrupt();
  await remove(machine, created);
});

test('advertises a name for the containers of Docker Desktop', async ({ machine }) => {
  const run = 'run --client-host host.docker.internal=127.0.0.1 --';
  const printed = await machine.raftdeck(`${run} node -p process.env.ETCD_ADVERTISED_ENDPOINTS`);
  expect(printed).toMatch(/^http:\/\/host\.docker\.internal:\d+$/m);
});

test('prints variables in `up` that the shell accepts, and stops on Ctrl-C', async ({
  machine,
}) => {
  const up = machine.launch('up --tls --nodes 1');
  const printed = await up.printed(/^.*ETCDCTL_ENDPOINTS[\s\S]*ETCDCTL_KEY.*\n/m);
  const commands = ['raftdeck keys put /a over-tls', 'raftdeck keys get /a'];
  expect(await machine.script([...printed.split('\n'), ...commands])).toContain('over-tls');
  expect((await up.interrupt()).code).toBe(0);
  expect(await listening(printed.match(/https:\/\/[\d.:]+/g) ?? [''])).toEqual([]);
  expect(logOf(machine, 'n1', 'up').at(-1)).toBe('stopped');
});

/** Makes the Node that runs in Electron's place report a started window. Like Electron on Windows, it stops no nodes. */
const AS_ELECTRON = `import { appendFileSync } from 'node:fs';
const { RAFTDECK_LAUNCH_ID: id, RAFTDECK_DATA_DIR: dataDir } = process.env;
if (id !== undefined) {
  appendFileSync(dataDir + '/window.log', 'launch ' + id + ' {"event":"started"}\\n');
  await new Promise(() => setInterval(() => {}, 1000));
}`;

test('stops the nodes after Ctrl-C has killed Electron', async ({ machine }) => {
  const { endpoints } = await status(machine, 'clusters create shop --nodes 1');
  // Windows allows symbolic links only for administrators.
  const place = process.platform === 'win32' ? cpSync : symlinkSync;
  place(
    process.execPath,
    join(machine.folder, process.platform === 'win32' ? 'electron.exe' : 'electron'),
  );
  const preload = `--import=data:text/javascript,${encodeURIComponent(AS_ELECTRON)}`;
  machine.setVariable('NODE_OPTIONS', preload);
  machine.setVariable('ELECTRON_OVERRIDE_DIST_PATH', machine.folder);
  machine.setVariable('RAFTDECK_START_TIMEOUT', '120');
  // Linux needs a display, and root needs --no-sandbox.
  machine.setVariable('WAYLAND_DISPLAY', 'none');
  const app = machine.launch('app --no-sandbox');
  const log = join(machine.dataDir, 'window.log');
  await expect.poll(() => (existsSync(log) ? readFileSync(log, 'utf8') : '')).toContain('started');
  expect(await listening(endpoints)).toEqual(endpoints);
  expect(await app.interrupt()).toMatchObject({ code: 0, stdout: '' });
  expect(await listening(endpoints)).toEqual([]);
  expect(logOf(machine, 'n1').at(-1)).toBe('stopped');
});

const testFolders = ({ tempDir }: Machine) =>
  readdirSync(tempDir).filter((name) => name.startsWith(TEST_FOLDER_PREFIX));

test('gives a command a cluster in `run`, and passes on its exit code', async ({ machine }) => {
  const keys = 'node ../node_modules/raftdeck/bin/raftdeck keys';
  const scripts = { test: `${keys} put /a in-run && ${keys} get /a` };
  writeFileSync(join(machine.folder, 'package.json'), JSON.stringify({ scripts }));
  expect(await machine.raftdeck('run --nodes 3 -- npm test')).toMatch(/^in-run$/m);
  expect((await machine.launch('run -- node -e process.exit(7)').exited).code).toBe(7);
  expect(testFolders(machine)).toEqual([]);
});

test('exits with 127 from `run` if the command does not exist', async ({ machine }) => {
  const { code, stderr } = await machine.launch('run -- nosuchcommand').exited;
  expect(stderr).toContain('cannot run nosuchcommand: command not found');
  expect(code).toBe(127);
});

const OWNER = `import { startCluster } from 'raftdeck/testing';
const { nodes } = await startCluster();
console.log(JSON.stringify({ owner: process.pid, node: nodes[0].pid, url: nodes[0].endpoint }));
setInterval(() => {}, 1000);`;

for (const killed of [['owner'], ['node', 'owner']]) {
  test(`leaves no test cluster behind after a kill of its ${killed.join(' and ')}`, async ({
    machine,
  }) => {
    writeFileSync(join(machine.folder, 'owner.mjs'), OWNER);
    const cluster = JSON.parse(await machine.node('owner.mjs').printed(/^\{.*\n/));
    expect(testFolders(machine)).toHaveLength(1);
    await machine.raftdeck('run -- node -v');
    expect(testFolders(machine), 'a live cluster is not swept').toHaveLength(1);
    for (const name of killed) process.kill(cluster[name], 'SIGKILL');
    await expect.poll(() => listening([cluster.url])).toEqual([]);
    await machine.raftdeck('run -- node -v');
    await expect.poll(() => testFolders(machine)).toEqual([]);
  });
}

async function act(page: Page, node: string, action: RegExp): Promise<void> {
  await page.getByTestId(`node-menu-${node}`).click();
  await page.getByTestId('node-menu').getByRole('menuitem', { name: action }).click();
}

async function submitMemberDialog(page: Page): Promise<void> {
  await page.getByTestId('member-submit').click();
  await expect(page.getByTestId('member-dialog')).toBeHidden();
}

test('adopts a cluster, restarts it and changes its members in a browser', async ({
  machine,
  page,
}) => {
  const created = await status(machine, 'clusters create shop');
  await put(machine, 'shown');
  const app = machine.launch('serve --no-open');
  const errors: Error[] = [];
  page.on('pageerror', (error) => errors.push(error));
  await page.goto(await app.printed(/http:\S+(?=\n)/));
  const expectHealthy = () =>
    expect(page.getByTestId('cluster-health')).toHaveAttribute('data-health', 'healthy');
  await expectHealthy();
  await page.getByTestId('nav-keys').click();
  await page.getByTestId('key-row').click();
  await expect(page.getByTestId('value-pane')).toContainText('shown');
  const adopted = await status(machine);
  const pidsOf = ({ nodes }: Status) => nodes.map(({ pid }) => pid);
  expect(pidsOf(adopted)).toEqual(pidsOf(created));

  await test.step('rolling restart', async () => {
    await page.getByTestId('nav-storage').click();
    await page.getByTestId('storage-more').click();
    await page.getByTestId('menu-auto').click();
    await page.getByTestId('auto-dialog').getByRole('radio', { name: 'By revisions' }).click();
    await page.getByTestId('auto-retention').fill('5000');
    await page.getByTestId('auto-submit').click();
    await expect(page.getByTestId('auto-dialog')).toBeHidden();
    const { nodes } = await status(machine);
    for (const { name, state } of nodes) {
      expect(state).toBe('running');
      expect(logOf(machine, name)).toContain('stopped');
    }
    expectHandOver(machine, adopted.leader);
  });

  await test.step('member changes', async () => {
    await page.getByTestId('nav-overview').click();
    await page.getByTestId('member-add').click();
    await submitMemberDialog(page);
    await expect(page.getByTestId('node-n4')).toHaveAttribute('data-role', 'learner');
    await act(page, 'n4', /Promote/);
    await submitMemberDialog(page);
    await expect(page.getByTestId('node-n4')).toHaveAttribute('data-learner', 'false');
    await act(page, 'n3', /Remove/);
    await page.getByTestId('member-delete-data').click();
    await submitMemberDialog(page);
    await expect(page.getByTestId('node-n3')).toHaveCount(0);
    expect(readdirSync(join(machine.dataDir, 'clusters/shop/nodes'))).toEqual(['n1', 'n2', 'n4']);
    await expectHealthy();
  });

  // Only the parent of a node learns its exit code, and the app has started all of them by now.
  const { leader } = await status(machine);
  const stopped = await status(machine, `nodes stop shop ${leader}`);
  expect(nodeOf(stopped, leader)?.lastExit).toBe('exited with code 0');
  expectHandOver(machine, leader);
  expect(await get(machine)).toBe('shown');
  expect(errors).toEqual([]);
  expect((await app.interrupt()).code).toBe(0);
  expect(await listening([...created.endpoints, ...stopped.endpoints])).toEqual([]);
});

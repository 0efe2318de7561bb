/** Crosses the ways to name a cluster with the sources of a login, on two servers that record the logins they receive. */
import dns from 'node:dns/promises';
import { mkdtemp, rm } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { AuthenticateRequest } from '#proto/etcd/auth.ts';
import { testDns } from '#remote/testing/dns.ts';
import { Relay } from '#test/robustness/interruptions/network/relay.ts';
import { startMember } from '#test/support/cluster.ts';
import { raftdeck, type Variables } from '../testing/shell.ts';

type Name = 'prod' | 'staging';
const NAMES: Name[] = ['prod', 'staging'];
/** The length of the header that precedes a gRPC message. */
const FRAME_BYTES = 5;

/** The variables of a shell, the clusters that may get its login, and the cluster of a command without flags. */
const SHELLS: [variables: string, receivers: Name[], byDefault?: Name][] = [
  ['', NAMES],
  ['RAFTDECK_CLUSTER=prod', ['prod'], 'prod'],
  ['ETCDCTL_ENDPOINTS=$prod', ['prod'], 'prod'],
  ['ETCDCTL_DISCOVERY_SRV=prod.example', ['prod'], 'prod'],
  ['RAFTDECK_CLUSTER=prod ETCDCTL_ENDPOINTS=$staging', []],
];

/** The variables and flags with the login `ann:pw`, and whether its password is in a variable. */
const LOGINS: [variables: string, flags: string, isInherited: boolean][] = [
  ['ETCDCTL_USER=ann:pw', '', true],
  ['ETCDCTL_USER=ann ETCDCTL_PASSWORD=pw', '', true],
  ['ETCDCTL_PASSWORD=pw', '--user ann', true],
  ['ETCDCTL_USER=bob ETCDCTL_PASSWORD=other', '--user ann --password pw', false],
];

let dir: string;
const urls = {} as Record<Name, string>;
const received = new Set<string>();
const cleanUps: (() => unknown)[] = [];

/** The node has no authentication, but a client sends its login before it learns that. */
async function startRecordingServer(name: Name, port: number): Promise<void> {
  const member = await startMember();
  const relay = await Relay.open({
    port,
    target: () => member.clientUrl,
    intercept({ method, body }) {
      if (method !== 'Authenticate') return undefined;
      const login = AuthenticateRequest.decode(body.subarray(FRAME_BYTES));
      // A connection without its password sends an empty one, to learn whether it needs any.
      if (login.password !== '') received.add(`${name} got ${login.name}:${login.password}`);
      return undefined;
    },
    rewriteMembers: (response) =>
      Buffer.from(
        response.toString('latin1').replace(member.address, `127.0.0.1:${port}`),
        'latin1',
      ),
    latencyMs: 0,
    maxStreams: 100,
  });
  urls[name] = relay.url;
  cleanUps.push(
    () => relay.close(),
    () => member.dispose(),
  );
}

/**
 * Runs a line with variables and `$prod` or `$staging`. The data folder `saved` has both clusters, `users` has them
 * with the user ann but not her password, and any other starts empty.
 */
async function run(folder: string, line: string) {
  const words = line
    .replace(/\$(prod|staging)/g, (_, name: Name) => urls[name])
    .split(' ')
    .filter(Boolean);
  const isVariable = (word: string) => /^[A-Z_]+=/.test(word);
  const env: Variables = Object.fromEntries(words.filter(isVariable).map((one) => one.split('=')));
  const args = words.filter((word) => !isVariable(word));
  // The words after `--` include the flag for the data folder.
  env.RAFTDECK_DATA_DIR = join(dir, folder);
  received.clear();
  const result = await raftdeck(join(dir, folder), args, env);
  return { ...result, logins: [...received] };
}

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-login-'));
  const [prodPort = 0, stagingPort = 0] = await freePorts(2);
  await Promise.all([
    startRecordingServer('prod', prodPort),
    startRecordingServer('staging', stagingPort),
  ]);
  const server = await testDns({
    '_etcd-client._tcp.prod.example': [[0, 0, prodPort, '127.0.0.1']],
  });
  const lookUp = vi.spyOn(dns, 'resolveSrv').mockImplementation(server.lookUp);
  syncBuiltinESMExports();
  cleanUps.push(server.close, () => lookUp.mockRestore(), syncBuiltinESMExports);
  for (const name of NAMES) {
    await run('saved', `connections add ${name} --endpoints $${name}`);
    await run('users', `connections add ${name} --endpoints $${name} --user ann:lost`);
  }
  await run('saved', 'keys put /a 1 --cluster prod');
  await run('saved', 'keys put /a 1 --cluster staging');
});

afterAll(async () => {
  for (const cleanUp of cleanUps) await cleanUp();
  await rm(dir, { recursive: true, force: true });
});

describe.each(SHELLS)('in a shell with "%s"', (shell, receivers, byDefault) => {
  const expected = (name: Name, isInherited = true): string[] =>
    !isInherited || receivers.includes(name) ? [`${name} got ann:pw`] : [];
  const selections = (folder: string): [folder: string, flags: string, name: Name][] => [
    [folder, '--cluster prod', 'prod'],
    [folder, '--cluster staging', 'staging'],
    [folder, '--endpoints $staging', 'staging'],
    ...(byDefault ? [[folder, '', byDefault] as [string, string, Name]] : []),
  ];

  it.each(LOGINS)('sends "%s %s" only to its cluster', async (variables, login, isInherited) => {
    const unsaved: [string, string, Name] = ['empty', '--endpoints $staging', 'staging'];
    for (const [folder, flags, name] of [...selections('saved'), unsaved]) {
      const line = `${shell} ${variables} keys get /a ${flags} ${login}`;
      const { logins, code, stderr } = await run(folder, line);
      const lacksPassword = login !== '' && expected(name, isInherited).length === 0;
      expect({ logins, code }, `${folder}: ${line}: ${stderr}`).toEqual({
        logins: expected(name, isInherited),
        code: lacksPassword ? 2 : 0,
      });
    }
  });

  it('sends ETCDCTL_PASSWORD for a saved user only to its cluster', async () => {
    for (const [folder, flags, name] of selections('users')) {
      const { logins, code } = await run(
        folder,
        `${shell} ETCDCTL_PASSWORD=pw keys get /a ${flags}`,
      );
      expect({ logins, code }, flags).toEqual({
        logins: expected(name),
        code: receivers.includes(name) ? 0 : 1,
      });
    }
  });
});

describe('with RAFTDECK_CLUSTER=prod', () => {
  const shell = 'RAFTDECK_CLUSTER=prod';
  const LOGIN = 'ETCDCTL_USER=ann ETCDCTL_PASSWORD=pw';
  const FAILS_WITH_PASSWORD = 'node -e process.exit(process.env.ETCDCTL_PASSWORD?7:0) --';

  it.each([
    ['saved', `${LOGIN} keys copy /a --to /b --overwrite --to-cluster staging`],
    ['saved', `${LOGIN} keys diff /a --cluster staging --to-cluster prod`],
    ['saved', `${LOGIN} keys diff /a --endpoints $staging --to-endpoints $prod`],
    ['users', 'ETCDCTL_PASSWORD=pw status'],
    ['users', 'ETCDCTL_PASSWORD=pw connections test prod'],
    ['users', 'ETCDCTL_PASSWORD=pw connections edit prod'],
    ['new', `${LOGIN} connections add prod --endpoints $prod`],
  ])('logs in to production only (%s: %s)', async (folder, line) => {
    const { logins, code, stderr } = await run(folder, `${shell} ${line}`);
    expect({ logins, code }, stderr).toEqual({ logins: ['prod got ann:pw'], code: 0 });
  });

  it.each([
    ['users', 'ETCDCTL_PASSWORD=pw connections test staging', 1],
    ['users', 'ETCDCTL_PASSWORD=pw connections edit staging', 2],
    ['saved', `${LOGIN} exec --cluster staging -- ${FAILS_WITH_PASSWORD}`, 0],
    ['users', 'ETCDCTL_USER=bob:pw keys put /a 1 --cluster staging', 2],
    ['new', `${LOGIN} connections add staging --endpoints $staging`, 0],
  ])('sends no login to staging (%s: %s)', async (folder, line, code) => {
    expect(await run(folder, `${shell} ${line}`)).toMatchObject({ logins: [], code });
  });
});

describe('on a terminal', () => {
  function type(reply: string): void {
    const terminal = Object.assign(Readable.from([reply]), { isTTY: true });
    const stdin = vi.spyOn(process, 'stdin', 'get').mockReturnValue(terminal as never);
    const { isTTY } = process.stderr;
    process.stderr.isTTY = true;
    onTestFinished(() => {
      stdin.mockRestore();
      process.stderr.isTTY = isTTY;
    });
  }
  const OTHER = 'RAFTDECK_CLUSTER=prod ETCDCTL_PASSWORD=pw';

  it.each([
    ['users', 'status staging', 'ann on staging'],
    ['users', 'connections test staging', 'ann on staging'],
    ['users', `${OTHER} keys delete --prefix /none/ --yes --cluster staging`, 'ann on staging'],
    ['saved', `${OTHER} keys get /a --cluster staging --user ann`, 'ann'],
    ['empty', 'ETCDCTL_USER=ann keys get /a --endpoints $staging', 'ann'],
    ['added', `${OTHER} connections add staging --endpoints $staging --user ann`, 'ann'],
  ])('prompts once (%s: %s)', async (folder, line, owner) => {
    type('typed\n');
    const { logins, code, stderr } = await run(folder, line);
    expect({ logins, code }, stderr).toEqual({ logins: ['staging got ann:typed'], code: 0 });
    expect(stderr.match(/Password of .*?: /g)).toEqual([`Password of ${owner}: `]);
  });

  it('sends nothing if the reply is empty', async () => {
    type('\n');
    expect(await run('users', 'status staging')).toMatchObject({ logins: [], code: 2 });
  });
});

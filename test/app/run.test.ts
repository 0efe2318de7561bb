/** `raftdeck run` and `raftdeck fault`. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { processStat } from '#base/fs/process-stat.ts';
import { inFull } from '../support/full.ts';
import { has, programPath } from '../support/programs/find.ts';
import { etcdctl } from '../support/tools.ts';
import { BIN, follow, nodePids, raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

const isRunning = (pid: number) => processStat(pid)?.isZombie === false;

/** Returns the files and the nodes that a run has left in its temporary folder. */
async function leftIn(dir: string): Promise<unknown[]> {
  return [...readdirSync(dir), ...(await nodePids(dir, '--temporary'))];
}

describe('raftdeck run', () => {
  it.runIf(has('etcdctl'))(
    'passes arguments, stdin and the exit code through, notes only ignored variables, and cleans up',
    async () => {
      const TMPDIR = await tempDir();
      const seed = join(await tempDir(), 'seed.json');
      writeFileSync(seed, '{"greeting": "hello"}');
      const script = `etcdctl get --prefix '' --print-value-only; cat; printf '[%s]' "$@"
      test "$ETCD_ENDPOINTS" = "$ETCDCTL_ENDPOINTS" && exit 7`;
      const args = ['$HOME', 'a b', '*', '--', '--help', ''];
      const command = ['run', '--seed', seed, '--', 'sh', '-c', script, 'sh', ...args];
      const env = { TMPDIR, ETCD_NAME: 'ignored', ETCD_DATA_DIR: '/dev/null' };
      expect(await raftdeck(command, env, 'typed\n').exit).toMatchObject({
        code: 7,
        stdout: 'hello\ntyped\n[$HOME][a b][*][--][--help][]',
        stderr: expect.stringMatching(
          /^Note: the nodes ignore ETCD_DATA_DIR, ETCD_NAME\. .*\nThe seed has .*\n$/,
        ),
      });
      expect(await leftIn(TMPDIR)).toEqual([]);
    },
  );

  it.runIf(has('etcdctl'))(
    'forwards a signal, and keeps the cluster until the command has exited',
    async () => {
      const script = `trap 'etcdctl put last words; trap - TERM; kill -TERM $$' TERM; echo ready
      while :; do sleep 0.05; done`;
      const run = raftdeck(['run', 'sh', '-c', script]);
      await run.firstLine();
      run.process.kill('SIGTERM');
      expect(await run.exit).toMatchObject({ signal: 'SIGTERM', stdout: 'ready\nOK\n' });
    },
  );

  for (const [victim, nodes, options] of [
    ['raftdeck', 1, {}],
    ['its process group', 3, inFull],
  ] as const) {
    it(`leaves nothing behind after kill -9 of ${victim}`, options, async () => {
      const TMPDIR = await tempDir();
      const script = 'sleep 600 & echo $$ $!; wait';
      const command = ['run', `--nodes=${nodes}`, 'sh', '-c', script];
      const run = spawn(process.execPath, [BIN, ...command], {
        env: { ...process.env, TMPDIR },
        detached: true,
      });
      const line = await follow(run).firstLine();
      expect(await leftIn(TMPDIR)).toHaveLength(1 + nodes);
      process.kill((victim === 'raftdeck' ? 1 : -1) * (run.pid as number), 'SIGKILL');
      await expect.poll(() => leftIn(TMPDIR)).toEqual([]);
      await expect.poll(() => line.split(' ').map(Number).filter(isRunning)).toEqual([]);
    });
  }

  it('kills a command whose first action is to kill raftdeck', inFull, async () => {
    const run = raftdeck(['run', 'sh', '-c', 'kill -9 $PPID; exec sleep 600']);
    // The command holds stdout open for as long as it runs.
    expect((await run.exit).signal).toBe('SIGKILL');
  });

  it.runIf(has('etcdctl'))(
    'passes TLS and node flags, only the chosen variables, and no login of another cluster',
    async () => {
      const script =
        'etcdctl --endpoints "$URL" put a 123456789 2>&1; echo "$AT" "$URL$ETCDCTL_USER"';
      const flags = ['--tls', '--env', 'URL,ETCDCTL_CACERT', '--env', 'AT={port}'];
      const command = ['run', ...flags, '--node-flag', 'max-request-bytes=8', 'sh', '-c', script];
      const { stdout } = await raftdeck(command, {
        ETCDCTL_ENDPOINTS: 'inherited',
        ETCDCTL_USER: 'root:planted',
      }).exit;
      expect(stdout).toMatch(/request is too large\n(\d+) https:\/\/127.0.0.1:\1\n$/);
    },
  );

  it.runIf(has('etcdctl'))('keeps the data of a failed command only', async () => {
    const TMPDIR = await tempDir();
    const run = (script: string) =>
      raftdeck(['run', '--keep-on-failure', 'sh', '-c', script, process.execPath, BIN], { TMPDIR })
        .exit;
    expect(await run('true')).toMatchObject({ code: 0, stderr: '' });
    expect(await leftIn(TMPDIR)).toEqual([]);

    const { code, stderr } = await run(
      'etcdctl put /kept yes; "$0" "$1" fault kill --node n1; exit 3',
    );
    const [, snapshot = ''] = /raftdeck open (\S+)/.exec(stderr) ?? [];
    const kept = dirname(snapshot);
    expect([code, await leftIn(TMPDIR)]).toEqual([3, [basename(kept)]]);
    expect(readFileSync(join(kept, 'n1.log'), 'utf8')).toContain('serving clients');
    const lines = readFileSync(join(kept, 'requests.jsonl'), 'utf8').trim().split('\n');
    expect(lines.map((line) => JSON.parse(line))).toMatchObject([
      { node: 'n1', method: 'Put', key: '/kept' },
      { node: 'n1', method: 'InjectedFailure', result: 'kill n1' },
    ]);
    const read = await raftdeck(['keys', 'get', '/kept', '--snapshot', snapshot]).exit;
    expect([read.stdout.trim(), read.stderr]).toEqual(['yes', '']);
  });

  it.each(['pause', 'stop'])(
    'is unlisted and deleted after kill -9, also after %s',
    inFull,
    async (action) => {
      const env = { TMPDIR: await tempDir(), RAFTDECK_DATA_DIR: await tempDir() };
      const script = `list=$("$0" "$1" clusters --json); "$0" "$1" fault ${action} --node leader >&2
      echo "$list"; exec sleep 600`;
      const run = raftdeck(['run', 'sh', '-c', script, process.execPath, BIN], env);
      expect(JSON.parse(await run.firstLine())).toMatchObject([{ kind: 'test' }]);
      run.process.kill('SIGKILL');
      await run.exit;
      expect((await raftdeck(['clusters', '--json'], env).exit).stdout).toBe('[]\n');
      await expect.poll(() => leftIn(env.TMPDIR)).toEqual([]);
    },
  );

  it.runIf(has('strace') && has('etcdctl'))(
    'never calls fsync unless --unsafe-no-fsync=false is passed',
    inFull,
    async () => {
      const syncs = async (...flags: string[]) => {
        const trace = join(await tempDir(), 'trace');
        const traced = [
          '-f',
          '-o',
          trace,
          '-e',
          'trace=fsync,fdatasync,msync',
          process.execPath,
          BIN,
        ];
        const script = 'etcdctl put a b && etcdctl defrag';
        await promisify(execFile)(programPath('strace'), [
          ...traced,
          'run',
          ...flags,
          'sh',
          '-c',
          script,
        ]);
        return readFileSync(trace, 'utf8').match(/sync\(/g)?.length ?? 0;
      };
      expect(await syncs()).toBe(0);
      expect(await syncs('--node-flag=--unsafe-no-fsync=false')).toBeGreaterThan(0);
    },
  );

  it('exits with distinct codes for its own failures', inFull, async () => {
    const TMPDIR = await tempDir();
    const fails = async (args: string[], code: number, text: string) =>
      expect(await raftdeck(['run', ...args], { TMPDIR }).exit).toMatchObject({
        code,
        stdout: '',
        stderr: expect.stringContaining(text),
      });
    await fails([], 2, 'missing required argument');
    await fails(['--seed', TMPDIR, 'true'], 125, 'not a');
    await fails(['--node-flag', 'auto-tls', 'true'], 125, 'add --tls');
    await fails([TMPDIR], 126, 'EACCES');
    await fails(['echo a | cat'], 127, 'command not found');
    expect(await leftIn(TMPDIR)).toEqual([]);
  });

  it.runIf(has('etcdctl'))(
    'runs eight clusters at a time, each with its own data',
    inFull,
    async () => {
      const script = 'etcdctl put "$0" x >/dev/null && etcdctl get --prefix "" --keys-only';
      const env = { ETCDCTL_COMMAND_TIMEOUT: '60s', ETCDCTL_DIAL_TIMEOUT: '60s' };
      const names = [...'abcdefgh'];
      const runs = names.map((name, i) =>
        raftdeck(['run', `--nodes=${i % 4 === 0 ? 3 : 1}`, 'sh', '-c', script, name], env),
      );
      const exits = await Promise.all(runs.map(({ exit }) => exit));
      expect(exits.map(({ code, stdout }) => [code, stdout.trim()])).toEqual(
        names.map((name) => [0, name]),
      );
    },
  );
});

describe('raftdeck fault', () => {
  it.runIf(has('etcdctl'))('acts on the cluster of the enclosing run', inFull, async () => {
    const script = `"$0" "$1" fault lost-response --json; etcdctl put a b || etcdctl get a
      "$0" "$1" fault watch-compacted`;
    const run = raftdeck(['run', 'sh', '-c', script, process.execPath, BIN]);
    const { code, stdout, stderr } = await run.exit;
    expect([code, stdout]).toEqual([1, '{"leader":"n1","count":1}\na\nb\n']);
    expect(stderr).toMatch(/connection lost[\s\S]*no open watch/);
  });

  it.runIf(has('etcdctl'))('reports whether a lost response has happened', inFull, async () => {
    const script = `fault() { "$0" "$BIN" fault "$@"; }
      fault lost-response --prefix a; etcdctl put a b; fault happened
      fault lost-response --prefix typo; etcdctl put a b; fault happened`;
    const { code, stdout, stderr } = await raftdeck(['run', 'sh', '-c', script, process.execPath], {
      BIN,
    }).exit;
    expect([code, stdout]).toEqual([1, expect.stringContaining('have happened: 1\n')]);
    expect(stderr).toMatch(
      /has not happened[\s\S]*Warning: lost-response has not happened.*"typo"/,
    );
  });

  it.runIf(has('etcdctl'))('delays the responses to etcdctl until heal', async () => {
    const script = `fault() { "$0" "$BIN" fault "$@"; }
      fault slow --delay 1m
      etcdctl --command-timeout 500ms put a b || echo put failed
      etcdctl --command-timeout 200ms get a || echo get failed
      fault heal; etcdctl get a`;
    const { stdout, stderr } = await raftdeck(['run', 'sh', '-c', script, process.execPath], {
      BIN,
    }).exit;
    expect(stderr).toContain('context deadline exceeded');
    expect(stdout).toBe(
      'Responses are delayed by 60 s until heal\nput failed\nget failed\nHealed the cluster\na\nb\n',
    );
  });

  it.runIf(has('etcdctl'))('acts on a saved local cluster', inFull, async () => {
    const env = { RAFTDECK_DATA_DIR: await tempDir(), RAFTDECK_RUN_URL: '' };
    const json = async (...args: string[]) => {
      const { stdout, stderr } = await raftdeck([...args, '--json'], env).exit;
      expect(stderr).toBe('');
      return JSON.parse(stdout);
    };
    expect((await raftdeck(['fault', 'leader-dies'], env).exit).code).toBe(2);
    const { endpoints } = await json('clusters', 'create', 'dev');
    const ctl = (...args: string[]) => etcdctl(endpoints, ...args);

    await json('fault', 'lost-response', 'dev', '--prefix', 'a');
    expect(ctl('put', 'a', 'b').stderr).toContain('connection lost');
    const lease = ctl('lease', 'grant', '600').stdout.split(' ')[1] as string;
    expect(await json('fault', 'lease-expires', 'dev', '--lease', lease)).toMatchObject({
      count: 1,
    });

    const watch = spawn('etcdctl', ['--endpoints', endpoints.join(), 'watch', 'a', '--rev=1']);
    onTestFinished(() => void watch.kill('SIGKILL'));
    const errorOutput = once(watch.stderr, 'data');
    await once(watch.stdout, 'data');
    await json('fault', 'watch-compacted', 'dev');
    expect(`${await errorOutput}`).toContain('compacted');
    await json('fault', 'connections-cut', 'dev');

    expect(await json('fault', 'slow', 'dev')).toMatchObject({ count: 3 });
    expect(ctl('get', 'a', '--command-timeout=500ms').stderr).toContain('deadline exceeded');

    await json('fault', 'leader-dies', 'dev');
    expect(await nodePids(env.RAFTDECK_DATA_DIR)).toHaveLength(2);
    await json('fault', 'heal', 'dev');
    expect(ctl('get', 'a', '--print-value-only').stdout).toContain('b');
    expect(await nodePids(env.RAFTDECK_DATA_DIR)).toHaveLength(3);
  });
});

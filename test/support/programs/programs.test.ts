// @module-tag integration
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ROOT, removeDir, tempDir } from '../tools.ts';

describe.skipIf(process.platform === 'win32')('the test set-up', () => {
  let home: string;
  beforeEach(() => {
    home = tempDir();
  });
  afterEach(() => removeDir(home));

  function program(path: string, version: string): string {
    const file = join(home, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `#!/bin/sh\necho etcd Version: ${version}\n`, { mode: 0o755 });
    return file;
  }

  function prepare(args: string[], variables: NodeJS.ProcessEnv = {}) {
    const env = { HOME: home, PATH: join(home, 'bin'), ...variables };
    const script = join(ROOT, 'test/support/prepare.ts');
    return spawnSync(process.execPath, [script, ...args], { env, encoding: 'utf8' });
  }

  test('prefers PATH to the cache, unless that version is unsuitable', () => {
    const cached = program('.cache/raftdeck/debian/etcd/bin/etcd', '3.4.23');
    const onPath = program('bin/etcd', '3.4.30');
    expect(prepare(['etcd']).stdout).toBe(`etcd: ${onPath}\n`);
    program('bin/etcd', '3.3.27');
    expect(prepare(['etcd']).stdout).toBe(`etcd: ${cached}\n`);
  });

  test.each(['3.6.11', '3.7.4'])('accepts etcd %s, unless no test may be skipped', (version) => {
    const onPath = program('bin/etcd', version);
    expect(prepare(['etcd']).stdout).toBe(`etcd: ${onPath}\n`);
    expect(prepare(['etcd', '--require-programs']).stderr).toContain('needs version 3.4 or 3.5');
    const cached = program('.cache/raftdeck/debian/etcd/bin/etcd', '3.4.23');
    expect(prepare(['etcd', '--require-programs']).stdout).toBe(`etcd: ${cached}\n`);
  });

  test('finds etcdctl next to ETCD_PATH, and rejects a path that is not a program', () => {
    const etcdctl = program('other/etcdctl', '3.4.23');
    expect(prepare(['etcdctl'], { ETCD_PATH: program('other/etcd', '3.4.23') }).stdout).toContain(
      etcdctl,
    );
    expect(prepare(['etcd'], { ETCD_PATH: home })).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('ETCD_PATH'),
    });
  });

  test('reports a missing program, and fails only if it is required', () => {
    expect(prepare(['zsh'])).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('skipped: zsh'),
    });
    expect(prepare(['zsh', '--require-programs'])).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('missing: zsh'),
    });
    expect(readdirSync(home)).toEqual([]);
  });
});

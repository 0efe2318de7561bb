// Installs Debian packages when the tests run as root. They are installed in one call, because dpkg's post-install
// steps take longer than most of the packages do.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { onPath } from './chromium.mjs';

const TIMEOUT_MS = 600_000;
const POLICY = '/usr/sbin/policy-rc.d';

/** Runs apt-get and returns true on success. */
async function apt(...args) {
  const apt = spawn('apt-get', ['-qq', ...args], {
    stdio: ['ignore', 'inherit', 'inherit'],
    timeout: TIMEOUT_MS,
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
  });
  const [status] = await once(apt, 'exit');
  return status === 0;
}

/** Installs what it can. The caller must check afterwards which programs exist. */
export async function installPackages(names) {
  if (names.length === 0 || process.getuid?.() !== 0 || onPath('apt-get') === undefined) return;
  const install = (...some) => apt('install', '-y', '--no-install-recommends', ...some);
  // Keep the packages from starting their services on this machine.
  const isOurs = !existsSync(POLICY);
  if (isOurs) writeFileSync(POLICY, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  try {
    if (!(await apt('update')) || (await install(...names))) return;
    // Retry one by one, so that a package missing from this Debian release does not block the others.
    for (const name of names) await install(name);
  } finally {
    if (isOurs) rmSync(POLICY);
  }
}

import { readFileSync, realpathSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';

/** Checks that the output of `raftdeck --help` names a manual that exists below the installation's folder. */
export function expectManual(help: string, installation: string): void {
  const file = fileURLToPath(/^Manual: (\S+)$/m.exec(help)?.[1] ?? '');
  expect(realpathSync(file)).toContain(realpathSync(installation));
  expect(readFileSync(file, 'utf8')).toContain('<title>The Raftdeck manual');
}

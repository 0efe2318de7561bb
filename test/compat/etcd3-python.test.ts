import { expect, it } from 'vitest';
import { inFull } from '../support/full.ts';
import { type Compat, compatSuite } from './support/compat.ts';
import { HTTP_PYTHON, PYTHON, runOverHttp, runSection } from './support/python.ts';

const SECTIONS = ['kv', 'transactions', 'lease', 'lock', 'watch', 'members', 'errors'];

/** Defines a client's tests if its package is installed. */
function suite(name: string, python: string | undefined, define: (compat: Compat) => void): void {
  if (python !== undefined)
    compatSuite(`the Python package ${name}`, [], define, { options: inFull });
  else it.skip(`SKIPPED: Python has no package ${name} here (Debian: python3-${name})`);
}

suite('etcd3', PYTHON, (compat) => {
  for (const section of SECTIONS) {
    compat(section, async ({ address }) => {
      const seen = await runSection(address, section);
      expect(seen).toBeInstanceOf(Array);
      return seen;
    });
  }
});

suite('etcd3gw', HTTP_PYTHON, (compat) => {
  compat(
    'over HTTP',
    async ({ address }) => {
      const seen = await runOverHttp(address);
      expect(seen).toBeInstanceOf(Array);
      return seen;
    },
    inFull,
  );
});

import { expect } from 'vitest';
import { inFull } from '../support/full.ts';
import { compatSuite } from './support/compat.ts';
import { runOverHttp, runSection } from './support/python.ts';

const SECTIONS = ['kv', 'transactions', 'lease', 'lock', 'watch', 'members', 'errors'];

compatSuite(
  'the Python package etcd3',
  [],
  (compat) => {
    for (const section of SECTIONS) {
      compat(
        `gets the same results as on etcd in the script's section "${section}"`,
        async ({ address }) => {
          const seen = await runSection(address, section);
          expect(seen).toBeInstanceOf(Array);
          return seen;
        },
      );
    }
  },
  { needs: ['python3-etcd3'], options: inFull },
);

compatSuite(
  'the Python package etcd3gw',
  [],
  (compat) => {
    compat('gets the same results as on etcd over HTTP', async ({ address }) => {
      const seen = await runOverHttp(address);
      expect(seen).toBeInstanceOf(Array);
      return seen;
    });
  },
  { needs: ['python3-etcd3gw'], options: inFull },
);

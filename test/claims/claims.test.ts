/**
 * Runs the eight claims that decide the choice of a store on the real servers, and fails if a result differs from the
 * record that the app shows. With RECORD_CLAIMS=1, it rewrites the record instead.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  CLAIM_IDS,
  RESULTS_FILE,
  type TestResults,
} from '#services/store-comparison/test-results.ts';
import { hasConsul } from '../support/consul.ts';
import { inFull } from '../support/full.ts';
import { ROOT } from '../support/tools.ts';
import { hasZooKeeper } from '../support/zookeeper.ts';
import { startConsul } from './consul.ts';
import { hasRecentEtcd, startEtcd } from './etcd.ts';
import type { Subject } from './subject.ts';
import { startZooKeeper } from './zookeeper.ts';

const FILE = join(ROOT, 'resources/store-comparison', RESULTS_FILE);
const isRecording = process.env.RECORD_CLAIMS === '1';
const record = JSON.parse(readFileSync(FILE, 'utf8')) as TestResults;

for (const [system, isInstalled, start] of [
  ['etcd', hasRecentEtcd, startEtcd],
  ['zookeeper', hasZooKeeper, startZooKeeper],
  ['consul', hasConsul, startConsul],
] as const) {
  describe.skipIf(!isInstalled)(system, inFull, () => {
    let subject: Subject;
    const observations: Record<string, unknown> = {};

    beforeAll(async () => {
      subject = await start();
    });
    afterAll(async () => {
      await subject?.dispose();
      // A partial run would put a new version and date on old results.
      if (!isRecording || Object.keys(observations).length < CLAIM_IDS.length) return;
      const run = {
        version: subject.version,
        date: new Date().toISOString().slice(0, 10),
        observations,
      };
      writeFileSync(FILE, `${JSON.stringify(Object.assign(record, { [system]: run }), null, 2)}\n`);
    });

    it.each(CLAIM_IDS)('behaves as recorded for the claim %s', async (claim) => {
      observations[claim] = await subject[claim]();
      if (!isRecording) expect(observations[claim]).toEqual(record[system].observations[claim]);
    });
  });
}

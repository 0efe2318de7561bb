import { describe, expect, test } from 'vitest';
import { causesOf } from '#services/diagnosis/testing/recordings.ts';
import { inFull } from '../support/full.ts';
import { INCIDENTS } from './incidents.ts';
import { record } from './record.ts';
import { ETCD_3_7, Scene } from './scene.ts';

describe.skipIf(ETCD_3_7 === undefined)('doctor names the cause', inFull, () => {
  for (const [name, { options, isPossible = true, start, cause }] of Object.entries(INCIDENTS)) {
    test.skipIf(!isPossible)(`of ${name}`, async () => {
      const scene = await (start?.() ?? Scene.start(options));
      const causes = (await cause(scene)).sort();
      const [report] = await Promise.all([scene.doctor(), record(name, scene, causes)]);
      expect(causesOf(report.findings), JSON.stringify(report, null, 1)).toEqual(causes);
      expect(report.code).toBe(causes.join() === 'even-voters' ? 0 : 1);
      expect(report.health === 'healthy').toBe(report.code === 0);
    });
  }
});

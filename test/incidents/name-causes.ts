/** Reproduces incidents on real etcd, and checks that `doctor` names exactly their causes. */
import { expect, test } from 'vitest';
import { causesOf } from '#services/diagnosis/testing/recordings.ts';
import { record } from './record.ts';
import { ETCD_3_7, Scene, type SceneOptions } from './scene.ts';

export interface Incident {
  options?: SceneOptions;
  /** False if a program that it needs is missing. */
  isPossible?: boolean;
  /** Replaces `Scene.start`. */
  start?: () => Promise<Scene>;
  /** Resolves with the expected causes, each as "id" or "id member". */
  cause: (scene: Scene) => Promise<string[]>;
}

/** Returns the cause `id` for every member. */
export const onAll = (id: string, { cluster }: Scene): string[] =>
  cluster.members.map(({ name }) => `${id} ${name}`);

export function testIncidents(incidents: Record<string, Incident>): void {
  for (const [name, { options, isPossible = true, start, cause }] of Object.entries(incidents)) {
    test.skipIf(ETCD_3_7 === undefined || !isPossible)(`of ${name}`, async () => {
      const scene = await (start?.() ?? Scene.start(options));
      const causes = (await cause(scene)).sort();
      const [report] = await Promise.all([scene.doctor(), record(name, scene, causes)]);
      expect(causesOf(report.findings), JSON.stringify(report, null, 1)).toEqual(causes);
      expect(report.code).toBe(causes.join() === 'even-voters' ? 0 : 1);
      expect(report.health === 'healthy').toBe(report.code === 0);
    });
  }
}

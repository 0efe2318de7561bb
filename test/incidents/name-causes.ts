/** Reproduces incidents on real etcd, and checks that `doctor` names exactly their causes. */
import { expect, test } from 'vitest';
import { causesOf, isHarmless } from '#services/diagnosis/testing/recordings.ts';
import { WORKERS } from '../support/full.ts';
import { record } from './record.ts';
import { ETCD_3_7, type Report, Scene, type SceneOptions } from './scene.ts';

export interface Incident {
  options?: SceneOptions;
  /** False if a program that it needs is missing. */
  isPossible?: boolean;
  /** Replaces `Scene.start`. */
  start?: () => Promise<Scene>;
  /** Resolves with the expected causes, each as "id" or "id member". */
  cause: (scene: Scene) => Promise<string[]>;
  /** Makes further assertions about what `doctor` reported. */
  check?: (report: Report, scene: Scene) => void;
}

export interface StagedIncident {
  /** Also names its recording. */
  name: string;
  scene: Scene;
  /** Each as "id" or "id member". */
  causes: string[];
  check?: Incident['check'] | undefined;
}

/** Returns the cause `id` for every member. */
export const onAll = (id: string, { cluster }: Scene): string[] =>
  cluster.members.map(({ name }) => `${id} ${name}`);

export function testIncidents(incidents: Record<string, Incident>): void {
  for (const [name, { options, isPossible, start, cause, check }] of Object.entries(incidents)) {
    test.skipIf(ETCD_3_7 === undefined || isPossible === false)(`of ${name}`, async () => {
      const scene = await (start?.() ?? Scene.start(options));
      await expectCauses({ name, scene, causes: await cause(scene), check }, scene.doctor());
    });
  }
}

/**
 * etcd samples its round trips once at its start, which other tests' servers can really delay beyond the limit.
 * The files that check latency and false alarms run alone, so they accept no such finding.
 */
export function isFromOtherTests(cause: string): boolean {
  return WORKERS > 1 && cause.startsWith('slow-peer');
}

/** Checks the report of a `doctor` that has just been started, and records the incident meanwhile. */
export async function expectCauses(
  { name, scene, causes: unsorted, check }: StagedIncident,
  examination: Promise<Report>,
): Promise<void> {
  const causes = unsorted.toSorted();
  const [report] = await Promise.all([examination, record(name, scene, causes)]);
  const { findings, skipped, error } = report;
  const details = `${name}: ${JSON.stringify({ findings, skipped, error })}`;
  const found = causesOf(findings);
  const staged = found.filter((cause) => causes.includes(cause) || !isFromOtherTests(cause));
  expect(staged, details).toEqual(causes);
  expect(report.code, details).toBe(found.every(isHarmless) ? 0 : 1);
  expect(report.health === 'healthy', details).toBe(report.code === 0);
  check?.(report, scene);
}

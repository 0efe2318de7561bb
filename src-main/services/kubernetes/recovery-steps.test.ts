import { expect, it } from 'vitest';
import { RecoverySteps } from './recovery-steps.ts';

it('names every volume once, in commands of limited length', () => {
  const steps = new RecoverySteps();
  const names = Array.from({ length: 60 }, (_, i) => `disk-${i}`);
  for (const name of [...names, 'disk-0']) steps.bindVolume(name);
  const commands = steps.report().flatMap((step) => step.commands);
  expect(commands).toHaveLength(3);
  expect(commands.flat().filter((word) => word.startsWith('pv/'))).toEqual(
    names.map((name) => `pv/${name}`),
  );
});

it('leaves Helm the replicas that its chart sets, and passes no stored text as a flag', () => {
  const steps = new RecoverySteps();
  const object = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'api' },
    spec: { replicas: 3 },
  };
  steps.disown(object, { 'f:spec': { 'f:replicas': {} } });
  steps.disown({ ...object, spec: { replicas: 1 } }, {});
  steps.disown({ ...object, kind: '--server=x' }, {});
  expect(steps.report()).toEqual([]);
});

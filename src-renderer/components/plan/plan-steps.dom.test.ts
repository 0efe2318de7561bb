import { expect, test } from 'vitest';
import { step } from '#common/diagnosis/step.ts';
import { planMessage } from '#messages/plan.ts';
import { renderInApp } from '#testing/app.ts';
import PlanSteps from './PlanSteps.svelte';

const steps = [
  step('save-survivors', planMessage('save-survivors'), { isFallback: true }),
  step('force', planMessage('force-new-cluster'), { isFallback: true, loses: 'writes' }),
  step('rejoin-others', planMessage('rejoin-others'), { isFallback: true }),
];

test.each([
  ['an ordinary step opens only that step', 0, [true, false, false]],
  ['a step that can lose writes also opens the steps around it', 1, [true, true, true]],
])('opening %s', (_, index, expected) => {
  const { view } = renderInApp(PlanSteps, { steps });
  const folds = [...view.querySelectorAll('details')];
  folds[index]?.setAttribute('open', '');
  folds[index]?.dispatchEvent(new Event('toggle'));
  expect(folds.map(({ open }) => open)).toEqual(expected);
});

test('steps with the same condition fold together, and each fold names its actions', () => {
  const ending = step('end', planMessage('end-last-resort'), { isFallback: true });
  const { view } = renderInApp(PlanSteps, { steps: steps.toSpliced(2, 0, ending) });
  const summaries = [...view.querySelectorAll('summary')].map((one) => one.textContent.trim());
  expect(summaries).toEqual([
    'Only if a majority cannot be brought back: make sure that the missing members are stopped, and not just cut off.',
    expect.stringMatching(/^Only if the quorum is permanently lost: force a new cluster [^.]*\.$/),
    expect.stringMatching(
      /^Only if you forced a new cluster: .* normal configuration\. Then replace each other member, one at a time\.$/,
    ),
  ]);
  expect(view.querySelectorAll('details .content')).toHaveLength(4);
});

import { describe, expect, test } from 'vitest';
import { DEPLOYMENT_IDS } from '#contract/diagnosis/deployments.ts';
import { CAUSE_IDS, type CauseId } from '#contract/startup/verdict.ts';
import { planFor } from './plan.ts';

/** Bitnami's chart restores a backup by installing a release, which starts its pods. */
const STARTS =
  /(?:^Start|(?:Then|Otherwise) start) the member\.|run systemctl start |Install a new release/;
/** Each of these ends one branch of a plan, which the operator may follow without the others. */
const BRANCHES = ['start-member', 'start-empty', 'restore-backup'];

describe.each([...DEPLOYMENT_IDS, null])('a plan for the deployment %s', (deployment) => {
  const plans = CAUSE_IDS.flatMap((cause) =>
    (['single', 'cluster', 'unknown'] as const).flatMap((membership) =>
      (['failed', 'serving'] as const).map((outcome) => ({
        title: `${cause}, ${membership}, ${outcome}`,
        steps: planFor(cause, { member: 'a', membership, outcome, isLocal: false, deployment }),
      })),
    ),
  );

  test('starts the member in every branch if it has stopped the member', () => {
    const stopping = plans.filter(({ steps }) =>
      steps.some(({ text }) => /^Stop /.test(text.text)),
    );
    expect(stopping).not.toEqual([]);
    for (const { title, steps } of stopping) {
      const stopAt = steps.findIndex(({ text }) => /^Stop /.test(text.text));
      const promoteAt = steps.findIndex(({ id }) => id === 'promote-member');
      const branches = steps
        .slice(stopAt, promoteAt === -1 ? undefined : promoteAt)
        .filter(({ id }) => BRANCHES.includes(id));
      const main = branches.filter(({ isFallback }) => !isFallback);
      expect(main, title).toHaveLength(1);
      for (const { text } of branches) expect(text.text, title).toMatch(STARTS);
    }
  });

  test('ends the replacement of a member before the last resort', () => {
    const before = plans.flatMap(({ steps }) =>
      steps.filter((_, i) => steps[i + 1]?.id === 'last-resort'),
    );
    expect(before).not.toEqual([]);
    for (const { text } of before) expect(text.text).toContain('skip to the last step');
  });

  test('leads from a missing quorum to the last resort, whose steps each state a condition', () => {
    for (const { steps } of plans.filter(({ steps }) =>
      steps.some(({ id }) => id === 'last-resort'),
    )) {
      const check = steps.find(({ id }) => id === 'find-quorum')?.text.text ?? '';
      const [, opening] = /skip to the step that begins with "(.*)"/.exec(check) ?? [];
      const at = steps.findIndex(({ text }) => text.text.startsWith(`${opening}:`));
      expect(steps[at]?.id).toBe('last-resort');
      for (const { text } of steps.slice(at, -1)) expect(text.text).toMatch(/^Only if /);
    }
  });

  test('runs the forced start before it removes the setting again', () => {
    const forced = plans.flatMap(({ steps }) => steps.filter(({ id }) => id === 'last-resort'));
    expect(forced).not.toEqual([]);
    const runs = new RegExp(`${STARTS.source}|run \\w+ server --cluster-reset`);
    for (const { text } of forced) expect(text.text).toMatch(runs);
  });
});

describe('the plan for a member that has not exited', () => {
  const findRestart = (cause: CauseId): string | undefined =>
    planFor(cause, { member: 'a', membership: 'cluster', outcome: 'waiting', isLocal: false }).find(
      ({ id }) => id === 'restart-members',
    )?.text.text;

  test('mentions CAs in its restart only if a certificate is the cause', () => {
    const mentioning = CAUSE_IDS.filter((id) => /\bCA\b|certificate/.test(findRestart(id) ?? ''));
    expect(mentioning).toEqual(CAUSE_IDS.filter((id) => id.startsWith('certificate-')));
  });

  test('warns that its restart stops writes only without a quorum', () => {
    const situation = {
      member: 'a',
      membership: 'cluster',
      outcome: 'waiting',
      isLocal: false,
    } as const;
    const restart = planFor('tls-mismatch', situation).find(({ id }) => id === 'restart-members');
    expect(restart?.warning?.text).toContain('if the other members have no quorum');
  });

  test.each(['name-unresolved', 'disk-full', 'permission-denied'] as const)(
    'does not restart the cluster for %s',
    (cause) => expect(findRestart(cause)).toBeUndefined(),
  );
});

test('offers a larger quota to a k3s server that exits during the NOSPACE alarm', () => {
  const situation = { member: 'a', membership: 'single', outcome: 'failed' } as const;
  const steps = planFor('quota-exceeded', { ...situation, isLocal: false, deployment: 'k3s' });
  expect(steps.at(-2)?.text.text).toMatch(/^Only if .*quota-backend-bytes=.*etcd-arg.*restart k3s/);
});

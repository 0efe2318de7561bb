import { expect, test } from 'vitest';
import { renderInApp } from '#testing/app.ts';
import { downNode, FakeClient, node, overview, summary } from '#testing/fake-client.ts';
import { diagnosis, finding } from '#testing/findings.ts';
import { NodeActions } from './node-actions.svelte.ts';
import QuorumHelp from './QuorumHelp.svelte';

test.each([
  ['has no button for one node', node('n1'), 0],
  ['has a button for several nodes', downNode('n1'), 1],
])('the step that restores the quorum %s', (_, first, buttons) => {
  const cluster = summary({ health: 'noQuorum' });
  const { view } = renderInApp(QuorumHelp, {
    cluster,
    overview: overview([first, downNode('n2'), downNode('n3')], {
      diagnosis: diagnosis([finding('no-quorum', null)]),
    }),
    actions: new NodeActions(new FakeClient().client, cluster.id),
    onforce: () => {},
  });
  expect(view.querySelector('li h3')?.textContent).toMatch(/^Start n/);
  expect(view.querySelectorAll('[data-testid=recover-start]')).toHaveLength(buttons);
});

<!-- The cause that a log shows for one member, or its last errors, and the steps. -->
<script lang="ts">
import { hasHostSteps } from '#common/diagnosis/host-steps.ts';
import { stepsOf } from '#common/startup/plan.ts';
import Icon from '#components/Icon.svelte';
import Notice from '#components/Notice.svelte';
import DeploymentChoice from '#components/plan/DeploymentChoice.svelte';
import PlanSteps from '#components/plan/PlanSteps.svelte';
import type { Verdict } from '#contract/startup/verdict.ts';
import { useMessages } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import { phraseText } from '../findings/groups.ts';
import { examineLogMessages } from './messages.ts';
import QuotedLine from './QuotedLine.svelte';

const { verdict }: { verdict: Verdict } = $props();
const w = useMessages(examineLogMessages);
const { cause, earlierCause, unknownFatal, outcome, starts } = $derived(verdict);
const lastErrors = $derived(
  verdict.lastErrors.filter(
    ({ line, text }) => line !== unknownFatal?.line || text !== unknownFatal.text,
  ),
);
const isCritical = $derived(outcome === 'failed' || outcome === 'waiting');
const facts = $derived(
  [verdict.member ?? verdict.source, verdict.version && `etcd ${verdict.version}`].filter(Boolean),
);
/** The user's choice replaces the detected one until another log is examined. */
let deployment = $derived(verdict.deployment);
const steps = $derived(stepsOf(verdict, deployment));
</script>

<div class="vstack" data-testid="log-verdict" data-cause={cause?.id}>
  <div class="top">
    <h3 class={['strong hstack', cause !== null && (isCritical ? 't-danger' : 't-warn')]}>
      <Icon name={cause === null ? 'info' : 'alert'} size={14} />
      {cause === null ? w('noCause') : phraseText(cause.title)}
    </h3>
    <span class="sm dim">{facts.join(' · ')}</span>
  </div>
  <p class="sm">
    {joinSentences(phraseText(verdict.summary), ...(starts > 1 ? [w('lastOf', { n: starts })] : []))}
  </p>
  {#if cause !== null}<QuotedLine quote={cause.quote} />{/if}
  {#each verdict.otherCauses as other}
    <h4 class="sm strong">{w('other', { cause: phraseText(other.title) })}</h4>
    <QuotedLine quote={other.quote} />
  {/each}
  {#if unknownFatal !== null}
    <h4 class="sm strong">{w('unknownFatal')}</h4>
    <QuotedLine quote={unknownFatal} />
  {/if}
  {#if lastErrors.length > 0}
    <h4 class="sm strong">{w('lastErrors')}</h4>
    {#each lastErrors as quote}<QuotedLine {quote} />{/each}
  {/if}
  {#if earlierCause !== null}
    <h4 class="sm strong">{w('earlier', { cause: phraseText(earlierCause.title) })}</h4>
    <QuotedLine quote={earlierCause.quote} />
  {/if}
  <h4 class="sm strong">{w('steps')}</h4>
  {#if hasHostSteps(steps)}
    <DeploymentChoice {deployment} onchoose={(chosen) => (deployment = chosen)} />
    {#if deployment === null && verdict.deploymentNote !== null}
      <Notice tone="warn" testid="log-note">{phraseText(verdict.deploymentNote)}</Notice>
    {/if}
  {/if}
  <PlanSteps {steps} />
</div>

<style>
  .top {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    justify-content: space-between;
    gap: 0 var(--s-4);
    overflow-wrap: anywhere;
  }
  h3 {
    gap: 6px;
  }
  h4 {
    margin: var(--s-2) 0 0;
  }
</style>

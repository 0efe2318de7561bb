<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import Segments from '#components/controls/Segments.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatWhen } from '#lib/format.ts';
import { watchMessages } from '../messages.ts';
import {
  MAX_RULES,
  MAX_THRESHOLD,
  MAX_WINDOW_SECONDS,
  type NoticeRule,
  type NoticeRules,
} from './notice-rules.svelte.ts';
import { RuleForm } from './rule-form.svelte.ts';

interface Props {
  open: boolean;
  rules: NoticeRules;
  isWatched: (rule: NoticeRule) => boolean;
  /** Returns the reason that the rule's watch cannot be started, or null. */
  refusalOf: (rule: NoticeRule) => string | null;
  /** Starts the watch that a rule needs. */
  onwatch: (rule: NoticeRule) => void;
  onclose: () => void;
}

const { open, rules, isWatched, refusalOf, onwatch, onclose }: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(watchMessages);
const form = new RuleForm();

/** The permission has no change event, so it is read when the dialog opens and after each request. */
let permission = $state<NoticeRules['permission']>('default');
$effect(() => {
  if (open) permission = rules.permission;
});

const problem = $derived.by(() => {
  if (!form.tried || form.problem === null) return null;
  const texts = {
    key: w('keyEmpty'),
    threshold: w('thresholdBad', { max: MAX_THRESHOLD }),
    seconds: w('secondsBad', { max: MAX_WINDOW_SECONDS }),
  };
  return texts[form.problem];
});

function keysOf({ prefix, isKey }: NoticeRule): string {
  return prefix.length === 0 ? w('everyKey') : `${displayBytes(prefix)}${isKey ? '' : '*'}`;
}

function describeRule(rule: NoticeRule): string {
  const types = { any: w('ruleAny'), put: w('rulePut'), delete: w('ruleDelete') };
  const what = types[rule.type];
  return rule.threshold === 1
    ? w('ruleSummaryOne', { what })
    : w('ruleSummaryMany', { what, count: rule.threshold, seconds: rule.seconds });
}

async function requestPermission(): Promise<void> {
  permission = await rules.request();
}

function submit(event: SubmitEvent): void {
  event.preventDefault();
  if (rules.isFull) return;
  const rule = form.submit();
  if (rule === null) return;
  // The field keeps its text, because a second Enter in an empty one would add a rule for all keys.
  rules.add(rule);
  onwatch(rule);
  if (permission === 'default') void requestPermission();
}
</script>

<Dialog {open} title={w('rulesTitle')} intro={w('rulesIntro')} testid="watch-rules" {onclose}>
  {#if permission === 'denied' || permission === 'unsupported'}
    <Notice tone="warn" testid="rules-denied">
      {permission === 'denied' ? w('rulesDenied') : w('rulesUnsupported')}
    </Notice>
  {:else if permission === 'default' && rules.list.length > 0}
    <Notice testid="rules-ask">
      {w('rulesAsk')}
      {#snippet action()}<Button size="sm" onclick={() => void requestPermission()}>{w('rulesAllow')}</Button>{/snippet}
    </Notice>
  {/if}
  {#if rules.list.length > 0}
    <ul aria-label={w('rulesTitle')}>
      {#each rules.list as running (running.id)}
        {@const keys = keysOf(running.rule)}
        <li class="hstack" data-testid="watch-rule">
          <Checkbox
            checked={running.isOn}
            label={w('ruleOn', { keys })}
            onchange={(on) => {
              rules.setOn(running.id, on);
              if (on) onwatch(running.rule);
            }}
          />
          <div class="grow">
            <p class="mono ell" title={keys}>{keys}</p>
            <p class="xs faint">{describeRule(running.rule)}</p>
            {#if running.isOn && !isWatched(running.rule)}
              {@const refusal = refusalOf(running.rule)}
              <p class="xs t-warn" data-testid="rule-unwatched">
                {w('ruleUnwatched')}
                {#if refusal !== null}{refusal}{:else}<button type="button" class="link" onclick={() => onwatch(running.rule)}>{w('ruleWatch')}</button>{/if}
              </p>
            {/if}
          </div>
          <p class="xs faint met">
            {w('ruleMet', { n: running.met })}
            {#if running.notifiedMs > 0}
              <br />{w('ruleNotified', { time: formatWhen(running.notifiedMs, app.nowMs) })}
            {/if}
          </p>
          <IconButton
            icon="trash"
            size="sm"
            label={w('ruleRemove', { keys })}
            testid="rule-remove"
            onclick={() => rules.remove(running.id)}
          />
        </li>
      {/each}
    </ul>
  {/if}
  <form class="vstack" aria-label={w('ruleNew')} onsubmit={submit}>
    <div class="keys">
      <Segments
        value={form.scope}
        label={w('scopeLabel')}
        options={[
          { value: 'prefix' as const, label: w('scopePrefix') },
          { value: 'key' as const, label: w('scopeKey') },
        ]}
        testid="rule-scope"
        onchange={(scope) => (form.scope = scope)}
      />
      <div data-autofocus>
        <TextField
          bind:value={form.prefix}
          label={w('keyLabel')}
          hideLabel
          placeholder={w(form.scope === 'key' ? 'keyPlaceholderKey' : 'keyPlaceholderPrefix')}
          mono
          testid="rule-prefix"
        />
      </div>
    </div>
    <div class="row hstack nowrap flex-wrap">
      <Segments
        value={form.type}
        label={w('typeLabel')}
        options={[
          { value: 'any' as const, label: w('typeAll') },
          { value: 'put' as const, label: w('typePut') },
          { value: 'delete' as const, label: w('typeDelete') },
        ]}
        testid="rule-type"
        onchange={(type) => (form.type = type)}
      />
      <span class="sm dim">{w('ruleFrom')}</span>
      <TextField bind:value={form.threshold} label={w('ruleThreshold')} hideLabel width="72px" testid="rule-threshold" />
      <span class="sm dim">{w('ruleWithin')}</span>
      <TextField
        bind:value={form.seconds}
        label={w('ruleSeconds')}
        hideLabel
        width="64px"
        disabled={form.threshold.trim() === '1'}
        testid="rule-seconds"
      />
      <span class="sm dim">{w('ruleUnit')}</span>
      <Button
        type="submit"
        variant="primary"
        disabled={rules.isFull}
        title={rules.isFull ? w('rulesFull', { max: MAX_RULES }) : ''}
        testid="rule-add"
      >{w('ruleAdd')}</Button>
    </div>
    {#if problem !== null}<p class="xs t-danger" role="alert" data-testid="rule-problem">{problem}</p>{/if}
  </form>
  {#snippet footer()}<Button onclick={onclose}>{t('common.close')}</Button>{/snippet}
</Dialog>

<style>
  li {
    gap: var(--s-3);
    min-height: 44px;
    border-bottom: 1px solid var(--line-1);
  }
  .met {
    text-align: right;
  }
  .keys {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    gap: var(--s-2);
  }
  .row > :global(:last-child) {
    margin-left: auto;
  }
</style>

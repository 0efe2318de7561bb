<script lang="ts">
import Icon from '#components/Icon.svelte';
import { useMessages } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import { evidenceOf, type FindingGroup, phraseText } from './groups.ts';
import MembersLine from './MembersLine.svelte';
import { findingsMessages } from './messages.ts';
import SymptomList from './SymptomList.svelte';

const { group }: { group: FindingGroup } = $props();
const w = useMessages(findingsMessages);

const TONES = { critical: 't-danger', warning: 't-warn', info: 'dim' } as const;
const evidence = $derived(evidenceOf(group));
</script>

<li class="finding" data-testid="finding" data-id={group.id} data-severity={group.severity}>
  <span class={['severity med hstack', TONES[group.severity]]}>
    <Icon name={group.severity === 'info' ? 'info' : 'alert'} size={14} />
    {w(group.severity)}
  </span>
  <div class="cause">
    <h3>
      <span class="strong mr-1">{phraseText(group.title)}</span>
      {#if evidence.length === 1}
        <span data-testid="finding-members">{group.members.join(', ')}</span>
      {/if}
    </h3>
    {#each evidence as line}
      <MembersLine {line} isNamed={evidence.length > 1} />
    {/each}
    <p class="dim">{joinSentences(...group.consequences.map(phraseText))}</p>
    {#if group.symptoms.length > 0}
      <p class="xs faint mt-2">{w('symptoms')}</p>
      <SymptomList symptoms={group.symptoms} />
    {/if}
  </div>
</li>

<style>
  .finding {
    display: grid;
    grid-template-columns: 76px minmax(0, 640px);
    gap: var(--s-2) var(--s-4);
    align-items: start;
    padding: var(--s-3) var(--gutter);
    font-size: var(--text-sm);
    line-height: 18px;
    overflow-wrap: anywhere;
  }
  .finding:not(:last-child) {
    border-bottom: 1px solid var(--line-1);
  }
  .severity {
    gap: 6px;
    line-height: 20px;
    white-space: nowrap;
  }
  h3 {
    font-size: var(--text-md);
    line-height: 20px;
  }
</style>

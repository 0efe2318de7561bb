<script lang="ts">
import Segments from '#components/controls/Segments.svelte';
import RoleLanes from '#components/plots/RoleLanes.svelte';
import RoleMark from '#components/RoleMark.svelte';
import type { RaftView } from '#contract/raft/raft.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatClockMs } from '#lib/format.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import { raftMessages } from './messages.ts';
import { eventText } from './status-text.ts';
import { lanesOf, type MarkKind, SPANS, type Span, type Stretch, spanOf } from './timeline.ts';

const { view }: { view: RaftView } = $props();
const app = useApp();
const t = useT();
const w = useMessages(raftMessages);

const GLYPHS: Record<MarkKind, string> = { crash: '✕', snapshot: '▾', members: '◆', faults: '⌁' };
const MARK_LABELS = {
  crash: 'markCrash',
  snapshot: 'markSnapshot',
  members: 'markMembers',
  faults: 'markFaults',
} as const;
const ROLES = ['leader', 'candidate', 'follower', 'down', 'unknown'] as const;

const kept = useKeptState<{ span: Span }>('timeline', { span: 'span10' });

const spanMs = $derived(spanOf(view, kept.span));
const lanes = $derived(lanesOf(view, spanMs));
const titleOf = ({ fromMs, role }: Stretch) => `${formatClockMs(fromMs)} ${t(`role.${role}`)}`;
const shown = $derived(
  lanes.map(({ node, role, changes, stretches, marks: found }) => ({
    name: node,
    marks: found,
    label: w('laneLabel', { node, role: t(`role.${role}`), changes }),
    stretches: stretches.map((stretch) => ({ ...stretch, title: titleOf(stretch) })),
  })),
);
const kinds = $derived(
  (Object.keys(GLYPHS) as MarkKind[]).filter((kind) =>
    lanes.some((lane) => lane.marks.some((mark) => mark.kind === kind)),
  ),
);
</script>

<section aria-labelledby="raft-timeline" data-testid="raft-timeline">
  <div class="section-head mb-1">
    <h2 id="raft-timeline">{w('timeline')}</h2>
    <span class="keys grow" aria-hidden="true">
      {#each ROLES as role (role)}
        <span><RoleMark {role} size={11} label="" />{t(`role.${role}`)}</span>
      {/each}
      {#each kinds as kind (kind)}
        <span><b class={kind}>{GLYPHS[kind]}</b>{w(MARK_LABELS[kind])}</span>
      {/each}
    </span>
    <div class="acts">
      <Segments
        label={w('timelineSpan')}
        size="sm"
        bind:value={kept.span}
        options={(Object.keys(SPANS) as Span[]).map((value) => ({ value, label: w(value) }))}
      />
    </div>
  </div>
  <RoleLanes lanes={shown} {spanMs}>
    {#snippet marks({ marks: found })}
      {#each found as { id, kind, event, left } (id)}
        <b
          class={kind}
          style:left="{left * 100}%"
          data-mark={kind}
          title="{formatClockMs(event.atMs)} {event.node} {eventText(event, w, app.i18n.language)}"
        >{GLYPHS[kind]}</b>
      {/each}
    {/snippet}
  </RoleLanes>
</section>

<style>
  section {
    flex: none;
    padding: var(--s-3) var(--gutter) var(--s-2);
  }
  .keys {
    display: flex;
    flex-wrap: wrap;
    column-gap: var(--s-3);
    font-size: var(--text-xs);
    color: var(--fg-2);
  }
  .keys span {
    display: inline-flex;
    align-items: center;
    gap: 5px;
    white-space: nowrap;
  }
  b {
    font-size: 10px;
    line-height: 10px;
    color: var(--fg-2);
  }
  b[data-mark] {
    position: absolute;
    top: 5px;
    width: 10px;
    margin-left: -5px;
    background: var(--bg-0);
    text-align: center;
  }
  b.crash {
    color: var(--danger);
  }
</style>

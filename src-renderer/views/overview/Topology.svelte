<script lang="ts">
import { can } from '../../../src-main/contract/clusters/capabilities.ts';
import type { ClusterOverview, NodeView } from '../../../src-main/contract/overview/overview.ts';
import { isServed } from '../../../src-main/contract/overview/served.ts';
import { ICONS } from '../../components/icons.ts';
import { useMessages, useT } from '../../lib/context.ts';
import { overviewMessages } from './messages.ts';
import { isLagging, isUp, lagOf } from './overview-model.ts';

const { overview }: { overview: ClusterOverview } = $props();
const t = useT();
const w = useMessages(overviewMessages);

const WIDTH = 224;
const HEIGHT = 224;
const CENTRE = { x: 112, y: 112 };

/** Longer names are truncated at the start, because member names usually differ at the end. */
const MAX_NAME_CHARS = 9;

/** Position and size of the database icon in the centre. */
const HUB = { ...CENTRE, scale: 2, radius: 20 };

const isOnDatabase = $derived(can(overview.cluster, 'database'));
const isReached = $derived(isServed(overview));
const isCrowded = $derived(overview.nodes.length > 3);
const radius = $derived(isCrowded ? 15 : 20);
const isStopped = $derived(overview.cluster.health === 'stopped');
const places = $derived.by(() => {
  const { nodes } = overview;
  const single = nodes.length === 1 && !isOnDatabase;
  return nodes.map((node, index) => {
    const angle = (2 * Math.PI * index) / nodes.length - Math.PI / 2;
    const ux = single ? 0 : Math.cos(angle);
    const uy = single ? 0 : Math.sin(angle);
    const x = CENTRE.x + (isCrowded ? 62 : 76) * ux;
    const y = CENTRE.y + (isCrowded ? 76 : 64) * uy;
    return { node, x, y, label: labelOf(node, ux, uy) };
  });
});
const leader = $derived(places.find((place) => place.node.role === 'leader') ?? null);
const links = $derived.by(() => {
  if (isOnDatabase) {
    return places.map((place) => link(place, HUB, place.node.role === 'serving', HUB.radius));
  }
  if (leader === null) {
    // Without a leader, the links show which nodes could vote for each other.
    return places.flatMap((a, i) =>
      places
        .slice(i + 1)
        .filter((b) => isUp(a.node) || isUp(b.node))
        .map((b) => link(a, b, false)),
    );
  }
  return places.filter((p) => p !== leader).map((place) => link(leader, place, isUp(place.node)));
});

interface Place {
  x: number;
  y: number;
}

function link(a: Place, b: Place, live: boolean, toRadius = radius) {
  const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
  const ux = (b.x - a.x) / length;
  const uy = (b.y - a.y) / length;
  const gap = radius + 5;
  const to = { x: b.x - ux * (toRadius + 5), y: b.y - uy * (toRadius + 5) };
  const wing = (side: number) =>
    `${to.x - ux * 7 + side * uy * 4} ${to.y - uy * 7 - side * ux * 4}`;
  return {
    live,
    line: `M${a.x + ux * gap} ${a.y + uy * gap}L${to.x} ${to.y}`,
    head: `M${wing(1)}L${to.x} ${to.y}L${wing(-1)}`,
  };
}

/** Positions a node's name: above the top node, to the side in a crowded ring, and otherwise below. */
function labelOf(node: NodeView, ux: number, uy: number) {
  const isSide = isCrowded && Math.abs(ux) > 0.35;
  if (isSide) {
    const anchor = ux > 0 ? ('start' as const) : ('end' as const);
    const x = Math.sign(ux) * (radius + 6);
    return { anchor, x, nameY: 4, noteY: 17 };
  }
  const hasNote = showsNote(node);
  if (uy < -0.4) {
    return {
      anchor: 'middle' as const,
      x: 0,
      nameY: -radius - (hasNote ? 19 : 6),
      noteY: -radius - 6,
    };
  }
  return { anchor: 'middle' as const, x: 0, nameY: radius + 15, noteY: radius + 28 };
}

/** The leader needs no caption. In a crowded ring, only lagging followers get one. */
function showsNote(node: NodeView): boolean {
  if (node.role === 'leader' || node.role === 'serving') return false;
  return !isCrowded || (node.role === 'follower' && isLagging(node, overview));
}

function shortName(name: string): string {
  const chars = [...name];
  return chars.length <= MAX_NAME_CHARS ? name : `…${chars.slice(1 - MAX_NAME_CHARS).join('')}`;
}

function note(node: NodeView): string {
  if (node.process?.state === 'paused') return w('ringPaused');
  if (node.role === 'follower') {
    return isLagging(node, overview) ? w('behind', { n: lagOf(node, overview) }) : w('ringInStep');
  }
  if (node.reach === 'unseen') return w('ringUnseen');
  if (node.reach === 'refuses') return w('ringRefuses');
  if (node.process === null && node.role === 'down') return w('unreachableState');
  return t(`role.${node.role}`).toLowerCase();
}

const label = $derived.by(() => {
  if (isOnDatabase) {
    const database = isReached
      ? w('ringDatabase')
      : `${w('ringDatabase')} ${w('ringDatabaseSilent')}`;
    const nodes = overview.nodes.map((node) => `${node.name} ${note(node)}`);
    return w('ringLabel', { text: [database, ...nodes].join(', ') });
  }
  const head = leader === null ? w('ringNoLeader') : w('ringLeads', { node: leader.node.name });
  const others = overview.nodes
    .filter((node) => node !== leader?.node)
    .map((node) => `${node.name} ${note(node)}`);
  return w('ringLabel', { text: [head, ...others].join(', ') });
});
</script>

<figure class="ring" data-testid="topology">
  <svg viewBox="0 0 {WIDTH} {HEIGHT}" role="img" aria-label={label}>
    {#each links as { live, line, head }, index (index)}
      <path class="link" class:live d={line} />
      {#if live}<path class="link live" d={head} />{/if}
    {/each}
    {#if isOnDatabase}
      <g class={['hub', { silent: !isReached && !isStopped }]} data-testid="ring-database">
        <title>{isReached ? w('ringDatabase') : w('ringDatabaseSilent')}</title>
        <path
          d={ICONS.database}
          transform="translate({HUB.x} {HUB.y}) scale({HUB.scale}) translate(-12 -12)"
        />
      </g>
    {/if}
    {#each places as { node, x, y, label: at } (node.name)}
      <g class={isStopped ? 'off' : [node.role, `t-${node.role}`]} transform="translate({x} {y})">
        <title>{node.name}: {note(node)}</title>
        <circle class="edge" r={radius} />
        {#if node.role === 'leader'}<circle class="core" r={radius - 5} />{/if}
        {#if node.role === 'candidate' || node.role === 'waiting'}
          <path class="half" d="M0 {5 - radius}a{radius - 5} {radius - 5} 0 0 0 0 {2 * (radius - 5)}z" />
        {/if}
        {#if !isOnDatabase}<text class="term" y="4">{node.term ?? '–'}</text>{/if}
        <text class="name" x={at.x} y={at.nameY} text-anchor={at.anchor}>{shortName(node.name)}</text>
        {#if showsNote(node)}
          <text
            class="note"
            class:lag={isLagging(node, overview)}
            x={at.x}
            y={at.noteY}
            text-anchor={at.anchor}>{note(node)}</text>
        {/if}
      </g>
    {/each}
  </svg>
</figure>

<style>
  .ring {
    display: grid;
    place-items: center;
    padding: var(--s-2) var(--s-1) 0;
    border-right: 1px solid var(--line-1);
  }
  svg {
    display: block;
    width: 100%;
    max-width: 224px;
    height: 224px;
  }
  .link {
    fill: none;
    stroke: var(--line-2);
    stroke-width: 1.25;
    stroke-dasharray: 2 4;
  }
  .link.live {
    stroke: var(--line-3);
    stroke-dasharray: none;
  }
  .hub path {
    fill: var(--bg-0);
    stroke: var(--fg-2);
    stroke-width: 0.8;
  }
  .hub.silent path {
    stroke: var(--danger);
    stroke-dasharray: 2 1.6;
  }
  .serving {
    color: var(--follower);
  }
  .waiting {
    color: var(--candidate);
  }
  .edge {
    fill: var(--bg-0);
    stroke: currentColor;
    stroke-width: 1.75;
  }
  .core {
    fill: currentColor;
  }
  .half {
    fill: currentColor;
    opacity: 0.35;
  }
  .learner .edge {
    stroke-dasharray: 5 3;
  }
  .off {
    color: var(--line-3);
  }
  .off .edge,
  .down .edge,
  .unknown .edge {
    stroke-dasharray: 3 3;
  }
  text {
    font-family: var(--font-ui);
    font-size: 11px;
    fill: var(--fg-3);
  }
  .name {
    font-size: 12px;
    font-weight: var(--weight-medium);
    fill: var(--fg-1);
  }
  .term {
    text-anchor: middle;
  }
  .leader .term {
    font-weight: var(--weight-strong);
    fill: var(--bg-0);
  }
  .candidate .term {
    fill: var(--fg-1);
  }
  .down .note,
  .down .name {
    fill: var(--down);
  }
  .note.lag {
    fill: var(--warn);
  }
</style>

<script lang="ts">
import { ICONS } from '#components/icons.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { isServed } from '#contract/overview/served.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { linkFaults } from './link-faults.ts';
import { overviewMessages } from './messages.ts';
import { isLagging, isStuck, isUp, lagOf } from './overview-model.ts';
import { shortNames } from './short-names.ts';
import TopologyLink, { type DrawnLink, type LinkEnd } from './TopologyLink.svelte';

const { overview }: { overview: ClusterOverview } = $props();
const app = useApp();
const t = useT();
const w = useMessages(overviewMessages);

const WIDTH = 224;
const HEIGHT = 224;
const CENTRE = { x: 112, y: 112 };

/** The names of a crowded ring stand beside their nodes, where there is less space. */
const MAX_NAME_CHARS = { crowded: 6, usual: 10 } as const;

/** Position and size of the database icon in the centre. */
const HUB = { ...CENTRE, scale: 2, gap: 25 };

const isOnDatabase = $derived(can(overview.cluster, 'database'));
const isReached = $derived(isServed(overview));
const isCrowded = $derived(overview.nodes.length > 3);
const names = $derived(
  shortNames(
    overview.nodes.map(({ name }) => name),
    MAX_NAME_CHARS[isCrowded ? 'crowded' : 'usual'],
  ),
);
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
    return { node, x, y, gap: radius + 5, label: labelOf(node, ux, uy) };
  });
});
const leader = $derived(places.find((place) => place.node.role === 'leader') ?? null);
const links = $derived.by((): DrawnLink[] => {
  if (isOnDatabase) {
    return places.map((from) => {
      const kind = from.node.role === 'serving' && !isStuck(from.node) ? 'live' : 'idle';
      return { from, to: HUB, kind, labels: [], description: '' };
    });
  }
  return places.flatMap((a, i) =>
    places
      .slice(i + 1)
      .flatMap((b) => (b === leader ? linkBetween(b, a) : linkBetween(a, b)) ?? []),
  );
});

interface Place extends LinkEnd {
  node: NodeView;
}

/** Returns null for a link that carries no replication and has no fault. If there is a leader, it is `from`. */
function linkBetween(from: Place, to: Place): DrawnLink | null {
  const { cut, delayMs, lossPerMille } = linkFaults(from.node, to.node, app.faults);
  const [a, b] = [from.node.name, to.node.name];
  const labels = [
    ...(delayMs > 0 ? [w('ringDelay', { ms: delayMs })] : []),
    ...(lossPerMille > 0 ? [w('ringLoss', { percent: String(lossPerMille / 10) })] : []),
  ];
  switch (cut) {
    case 'both':
      return { from, to, kind: 'cut', labels, description: w('ringCut', { a, b }) };
    case 'forward':
      return { from, to, kind: 'oneWay', labels, description: w('ringOneWay', { a, b }) };
    case 'backward':
      return {
        from: to,
        to: from,
        kind: 'oneWay',
        labels,
        description: w('ringOneWay', { a: b, b: a }),
      };
  }
  // Without a leader, the links show which nodes could vote for each other.
  const isUsed = leader === null ? isUp(from.node) || isUp(to.node) : from === leader;
  if (!isUsed && labels.length === 0) return null;
  const kind = from === leader && to.node.isWorking ? 'live' : 'idle';
  const description =
    labels.length === 0 ? '' : w('ringImpaired', { a, b, faults: labels.join(', ') });
  return { from, to, kind, labels, description };
}

/** Describes the disk fault that is injected into a node, if there is one. */
function diskFault({ name }: NodeView): string {
  const disk = app.faults.find(({ node }) => node === name)?.faults.disk;
  if (disk === undefined) return '';
  if (disk.error !== 'none') return w(disk.error === 'full' ? 'ringFullDisk' : 'ringBrokenDisk');
  return disk.syncDelayMs > 0 ? w('ringSlowDisk', { ms: disk.syncDelayMs }) : '';
}

function isImpaired(node: NodeView): boolean {
  return (
    diskFault(node) !== '' ||
    isStuck(node) ||
    (node.role === 'follower' && isLagging(node, overview))
  );
}

/** Positions a node's name: above the top node, to the side in a crowded ring, and otherwise below. */
function labelOf(node: NodeView, ux: number, uy: number) {
  const isSide = isCrowded && Math.abs(ux) > 0.35;
  if (isSide) {
    const anchor = ux > 0 ? ('start' as const) : ('end' as const);
    const x = Math.sign(ux) * (radius + 4);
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

/** A leader gets a note only if it is impaired. A crowded ring has no space for notes, and uses its caption. */
function showsNote(node: NodeView): boolean {
  return !isCrowded && (isImpaired(node) || (node.role !== 'leader' && node.role !== 'serving'));
}

const captions = $derived.by(() => {
  const nodes = overview.nodes
    .filter(isImpaired)
    .map((node) => `${names.get(node.name)} ${note(node)}`);
  const slowLinks = links
    .filter(({ labels }) => labels.length > 0)
    .map(({ description }) => description);
  return [
    ...(isCrowded ? [...nodes, ...slowLinks] : []),
    ...(app.faults.length > 0 ? [w('ringInjected')] : []),
  ];
});

function note(node: NodeView): string {
  if (node.process?.state === 'paused') return w('ringPaused');
  if (diskFault(node) !== '') return diskFault(node);
  if (isStuck(node)) return w('ringStuck');
  if (node.role === 'follower') {
    if (isLagging(node, overview)) return w('behind', { n: lagOf(node, overview) });
    if (node.isWorking) return w('ringInStep');
  }
  if (node.reach === 'unseen' && node.isWorking === false) return w('unreachableState');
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
    .filter((node) => node !== leader?.node || isImpaired(node))
    .map((node) => `${node.name} ${note(node)}`);
  const faults = links.map(({ description }) => description).filter((text) => text !== '');
  return w('ringLabel', { text: [head, ...others, ...faults].join(', ') });
});
</script>

<figure class="ring" data-testid="topology">
  <svg viewBox="0 0 {WIDTH} {HEIGHT}" role="img" aria-label={label}>
    {#each links as link, index (index)}<TopologyLink {link} isLabelled={!isCrowded} />{/each}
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
      <g
        class={isStopped ? 'off' : [node.role, isStuck(node) ? 'stuck' : `t-${node.role}`]}
        transform="translate({x} {y})">
        <title>{node.name}: {note(node)}</title>
        <circle class="edge" r={radius} />
        {#if node.role === 'leader'}<circle class="core" r={radius - 5} />{/if}
        {#if node.role === 'candidate' || node.role === 'waiting'}
          <path class="half" d="M0 {5 - radius}a{radius - 5} {radius - 5} 0 0 0 0 {2 * (radius - 5)}z" />
        {/if}
        {#if !isOnDatabase}<text class="term" y="4">{node.term ?? '–'}</text>{/if}
        <text class="name" x={at.x} y={at.nameY} text-anchor={at.anchor}>{names.get(node.name)}</text>
        {#if showsNote(node)}
          <text
            class="note"
            class:impaired={isImpaired(node)}
            x={at.x}
            y={at.noteY}
            text-anchor={at.anchor}>{note(node)}</text>
        {/if}
      </g>
    {/each}
  </svg>
  {#if captions.length > 0}
    <figcaption class="xs t-warn">{#each captions as caption, index (index)}<p>{caption}</p>{/each}</figcaption>
  {/if}
</figure>

<style>
  .ring {
    display: grid;
    place-items: center;
    align-content: center;
    padding: var(--s-2) var(--s-1) 0;
    border-right: 1px solid var(--line-1);
  }
  svg {
    display: block;
    width: 100%;
    max-width: 224px;
    height: 224px;
    overflow: visible;
  }
  figcaption {
    padding: 0 var(--s-2) var(--s-2);
    text-align: center;
    overflow-wrap: anywhere;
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
  .stuck {
    color: var(--warn);
  }
  .stuck .edge,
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
  .note.impaired {
    fill: var(--warn);
  }
</style>

<script lang="ts">
import Segments from '#components/Segments.svelte';
import TextField from '#components/TextField.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import { diffMessages } from './messages.ts';
import { type DiffRequest, revisionText } from './request.ts';

interface Props {
  request: DiffRequest;
  /** A snapshot has no recent past, so only revisions are offered. */
  hasTimes: boolean;
  /** The list covers another period than the requested one, so none is shown as selected. */
  isOtherPeriod: boolean;
  onchoose: (since: string, prefix: string) => void;
}

const { request, hasTimes, isOtherPeriod, onchoose }: Props = $props();
const app = useApp();
const w = useMessages(diffMessages);

let prefix = $derived(request.left.prefix);
let revision = $derived(/^\d+$/.test(request.since) ? request.since : '');
const options = $derived([
  ...(hasTimes
    ? [
        { value: '10m', label: w('since10m') },
        { value: '1h', label: w('since1h') },
        { value: 'visit', label: w('sinceVisit') },
      ]
    : []),
  { value: 'oldest', label: w('sinceOldest') },
]);

function onkeydown(event: KeyboardEvent): void {
  if (event.key !== 'Enter' || event.isComposing) return;
  const typed = revisionText(revision);
  if (typed === null) app.toasts.failed(w('notRevision'));
  else onchoose(typed || request.since, prefix);
}
</script>

<div class="bar">
  <span class="dim sm">{w('since')}</span>
  <Segments
    bind:value={() => (isOtherPeriod ? '' : request.since), (since) => onchoose(since, prefix)}
    label={w('since')}
    {options}
    testid="diff-since"
  />
  <TextField
    bind:value={revision}
    label={w('sinceRevision')}
    hideLabel
    placeholder={w('revision')}
    width="104px"
    testid="diff-since-revision"
    {onkeydown}
  />
  <div class="grow">
    <TextField
      bind:value={prefix}
      label={w('prefix')}
      hideLabel
      mono
      placeholder={w('prefix')}
      testid="diff-prefix"
      {onkeydown}
    />
  </div>
</div>

<style>
  .grow {
    min-width: 120px;
    max-width: 420px;
  }
</style>

<!-- The commands that recover the objects of a saved export, in order. -->
<script lang="ts">
import { localize } from '#api/errors.ts';
import { listSteps } from '#common/kubernetes/manifest-notes.ts';
import { pipelineFor } from '#common/shell/command.ts';
import type { ManifestReport } from '#contract/kubernetes/manifests.ts';
import { linesOf } from '#lib/code/command.ts';
import { useMessages } from '#lib/context.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';
import CommandLine from '../commands/CommandLine.svelte';
import { kubernetesMessages } from './kubernetes-messages.ts';

const { report, file }: { report: ManifestReport; file: string } = $props();
const w = useMessages(kubernetesMessages);

const steps = $derived(listSteps(report, file));
const olderContent = kubernetesMessage('olderContent');
</script>

<ol class="vstack gap-3" aria-label={w('steps')} data-testid="manifests-steps" {@attach (list) => void list.scrollIntoView({ block: 'nearest' })}>
  {#each steps as { id, pipelines }, index (id)}
    {@const { text, ref } = kubernetesMessage(id)}
    <li class="vstack gap-1">
      <p class="med">{w(pipelines.length > 0 ? 'step' : 'lastStep', { n: index + 1, text: localize(text, ref) })}</p>
      {#if pipelines.length > 0}
        <CommandLine
          command={linesOf(pipelines.map((pipeline) => (shell) => pipelineFor(shell, pipeline)))}
          testid="manifests-command"
        />
      {:else}
        <p class="sm dim">{localize(olderContent.text, olderContent.ref)}</p>
      {/if}
    </li>
  {/each}
</ol>

<style>
  ol {
    padding-block: var(--s-1) var(--s-2);
  }
</style>

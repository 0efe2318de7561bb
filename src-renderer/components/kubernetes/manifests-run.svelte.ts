import type { ContractClient } from '#api/client.ts';
import { Download } from '#api/download.svelte.ts';
import type { ManifestReport } from '#contract/kubernetes/manifests.ts';
import type { StreamInput } from '#contract/streams.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';

const MAX_PREVIEW_CHARS = 40_000;
const SECRET_MARK = `# ${kubernetesMessage('clearSecret')}.\n`;

/** Collects an export as manifests, so that it can be reviewed before it is saved. */
export class ManifestsRun extends Download<'kubernetesStore.manifests'> {
  objects = $state(0);
  /** The start of the file. */
  #head = $state('');
  file = new Blob();

  /** Null until the export is complete. */
  get report(): ManifestReport | null {
    return this.state === 'done' && this.latest?.kind === 'done' ? this.latest.report : null;
  }

  get isCut(): boolean {
    return this.#head.length >= MAX_PREVIEW_CHARS;
  }

  /** The complete text, unless `isCut` is set. */
  get text(): string {
    return this.#head;
  }

  /** Returns the start of the file, with `placeholder` instead of each Secret. */
  preview(placeholder: string): string {
    return this.#head
      .split(/^---\n/m)
      .map((document) => (document.includes(SECRET_MARK) ? `${placeholder}\n` : document))
      .join('---\n');
  }

  start(client: ContractClient, input: StreamInput<'kubernetesStore.manifests'>): void {
    this.#head = '';
    this.objects = 0;
    this.collect(client, 'kubernetesStore.manifests', input, {
      type: 'application/yaml',
      onItem: (item) => {
        if (item.kind === 'done') return;
        this.#head += item.text.slice(0, MAX_PREVIEW_CHARS - this.#head.length);
        this.objects = item.objects;
      },
      onFile: (file) => {
        this.file = file;
      },
    });
  }
}

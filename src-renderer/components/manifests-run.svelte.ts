import type { ContractClient, StreamHandle } from '#api/client.ts';
import type { ManifestItem, ManifestReport } from '#contract/kubernetes/manifests.ts';
import type { StreamInput } from '#contract/streams.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';

const MAX_PREVIEW_CHARS = 40_000;
const SECRET_MARK = `# ${kubernetesMessage('clearSecret')}.\n`;

/** Collects an export as manifests, so that it can be reviewed before it is saved. */
export class ManifestsRun {
  objects = $state(0);
  /** Null until the export is complete. */
  report = $state.raw<ManifestReport | null>(null);
  error = $state.raw<unknown>(null);
  /** The start of the file. */
  #head = $state('');
  #parts: Blob[] = [];
  #stream: StreamHandle | null = null;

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

  file(): Blob {
    return new Blob(this.#parts, { type: 'application/yaml' });
  }

  start(client: ContractClient, input: StreamInput<'kubernetesStore.manifests'>): void {
    this.cancel();
    this.#stream = client.open('kubernetesStore.manifests', input, {
      onItems: (items) => {
        for (const item of items) this.#take(item);
      },
      onEnd: (error) => {
        this.error = error;
      },
    });
  }

  cancel(): void {
    this.#stream?.close();
    this.#stream = null;
    this.#parts = [];
    this.#head = '';
    this.objects = 0;
    this.report = null;
    this.error = null;
  }

  #take(item: ManifestItem): void {
    if (item.kind === 'done') {
      this.report = item.report;
      return;
    }
    // The browser can move a Blob out of the JavaScript heap.
    this.#parts.push(new Blob([item.text]));
    this.#head += item.text.slice(0, MAX_PREVIEW_CHARS - this.#head.length);
    this.objects = item.objects;
  }
}

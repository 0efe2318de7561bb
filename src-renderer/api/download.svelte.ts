import type { StreamInput, StreamItem } from '#contract/streams.ts';
import type { ContractClient } from './client.ts';
import { Task } from './task.svelte.ts';

/** The streams that send a file in chunks, followed by an item of the kind `done`. */
type FileStream = 'keys.export' | 'storage.snapshot' | 'kubernetesStore.manifests';
/** TypeScript cannot infer that an item of a generic `FileStream` has this type. */
type FileItem = StreamItem<FileStream>;

interface DownloadOptions<N extends FileStream> {
  /** The file's media type. */
  type: string;
  onItem(item: StreamItem<N>): void;
  /** Receives the complete file. It is never called for a download that failed or was cancelled. */
  onFile(file: Blob): void;
}

/** A task that collects a file. */
export class Download<Name extends FileStream> extends Task<Name> {
  /** The size of the file so far. */
  bytes = $state(0);

  collect(
    client: ContractClient,
    name: Name,
    input: StreamInput<Name>,
    { type, onItem, onFile }: DownloadOptions<Name>,
  ): void {
    // Each chunk becomes a Blob immediately, which the browser can move out of the JavaScript heap.
    const parts: Blob[] = [];
    this.run(client, name, input, {
      isComplete: (item) => (item as FileItem).kind === 'done',
      onItems: (items) => {
        const part = new Blob((items as FileItem[]).map(contentOf));
        parts.push(part);
        this.bytes += part.size;
        for (const item of items) onItem(item);
      },
      onEnd: (error) => {
        if (error === null) onFile(new Blob(parts, { type }));
      },
    });
  }

  override reset(): void {
    super.reset();
    this.bytes = 0;
  }
}

function contentOf(item: FileItem): BlobPart {
  if (item.kind !== 'chunk') return '';
  return 'text' in item ? item.text : new Uint8Array(item.bytes);
}

/** Reports the progress of the snapshot that an undo or its preview downloads to check for later deletions. */
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import type { UndoDownload } from '#contract/keys/bulk.ts';
import type { StreamSink } from '../../session/stream.ts';
import type { OpenCopy } from '../revisions/replay-policy.ts';

export class UndoDownloads {
  readonly #progress = new Emitter<UndoDownload & { id: string }>();

  /** Wraps the source of snapshots for a request on the operation `id`. */
  track(id: string, storage: { openCopy: OpenCopy }): { openCopy: OpenCopy } {
    const onProgress = (bytes: number, totalBytes: number): void =>
      this.#progress.emit({ id, bytes, totalBytes });
    return { openCopy: (signal) => storage.openCopy(signal, onProgress) };
  }

  follow(wanted: string, sink: StreamSink<UndoDownload>): Disposable {
    return this.#progress.on(({ id, ...download }) => {
      if (id === wanted) sink.push(download);
    });
  }
}

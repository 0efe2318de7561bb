/** Handlers for `dragover` that accept or reject dragged files. */

export type Drag = Pick<DragEvent, 'defaultPrevented'> & {
  preventDefault(): void;
  dataTransfer: Pick<DataTransfer, 'types' | 'dropEffect'> | null;
};

function carriesFiles({ dataTransfer }: Drag): boolean {
  return dataTransfer?.types.includes('Files') === true;
}

/** Accepts files on a drop target. */
export function acceptFiles(event: Drag): void {
  if (event.dataTransfer === null || !carriesFiles(event)) return;
  event.preventDefault();
  event.dataTransfer.dropEffect = 'copy';
}

/** Rejects files everywhere else, because the browser would navigate to the dropped file. */
export function refuseFiles(event: Drag): void {
  if (event.defaultPrevented || event.dataTransfer === null || !carriesFiles(event)) return;
  event.preventDefault();
  event.dataTransfer.dropEffect = 'none';
}

/** The offsets and bytes that identify bbolt, gzip, zip and tar. */
const SNAPSHOT_SIGNATURES = [
  [16, '\xed\xda\x0c\xed'],
  [0, '\x1f\x8b'],
  [0, 'PK\x03\x04'],
  [257, 'ustar'],
] as const;

/** Returns true for an etcd database, and for an archive that may hold one. Rejects if the file cannot be read. */
export async function isSnapshotFile(file: Blob): Promise<boolean> {
  const head = String.fromCharCode(...new Uint8Array(await file.slice(0, 512).arrayBuffer()));
  return SNAPSHOT_SIGNATURES.some(([at, bytes]) => head.startsWith(bytes, at));
}

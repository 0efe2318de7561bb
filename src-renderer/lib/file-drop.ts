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

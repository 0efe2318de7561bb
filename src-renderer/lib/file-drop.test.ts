import { expect, it } from 'vitest';
import { acceptFiles, type Drag, refuseFiles } from './file-drop.ts';

function drag(type: string) {
  const event = {
    defaultPrevented: false,
    preventDefault() {
      event.defaultPrevented = true;
    },
    dataTransfer: { types: [type], dropEffect: 'move' as const },
  };
  return event as Drag & { dataTransfer: { dropEffect: string } };
}

it('a dragged file is accepted by a drop target, and does not navigate the window elsewhere', () => {
  const taken = drag('Files');
  acceptFiles(taken);
  refuseFiles(taken);
  expect(taken).toMatchObject({ defaultPrevented: true, dataTransfer: { dropEffect: 'copy' } });
  const refused = drag('Files');
  refuseFiles(refused);
  expect(refused).toMatchObject({ defaultPrevented: true, dataTransfer: { dropEffect: 'none' } });
  // Dragging text into fields still works.
  const text = drag('text/plain');
  acceptFiles(text);
  refuseFiles(text);
  expect(text.defaultPrevented).toBe(false);
});

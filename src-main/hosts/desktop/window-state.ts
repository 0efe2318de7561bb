import { z } from 'zod';

export interface Area {
  x: number;
  y: number;
  width: number;
  height: number;
}

export const windowStateSchema = z.object({
  x: z.number().int(),
  y: z.number().int(),
  width: z.number().int().positive(),
  height: z.number().int().positive(),
  isMaximized: z.boolean(),
});
export type WindowState = z.infer<typeof windowStateSchema>;

export const MIN_SIZE = { width: 800, height: 560 };
const DEFAULT_SIZE = { width: 1280, height: 832 };
/** This much of the title bar must be visible, so that the user can drag the window. */
const MIN_SEEN = { width: 120, height: 32 };

export interface Placement {
  /** If absent, the window is centred on the main screen. */
  x?: number;
  y?: number;
  width: number;
  height: number;
  isMaximized: boolean;
}

/**
 * Returns the saved position if it is still on a screen, shrunk to fit: a screen may have been unplugged or resized.
 * `screens` are the work areas, with the main one first.
 */
export function placeWindow(saved: WindowState | null, screens: readonly Area[]): Placement {
  const screen = saved === null ? undefined : screens.find((area) => isSeen(saved, area));
  const { isMaximized = false } = saved ?? {};
  if (saved === null || screen === undefined) {
    const main = screens[0];
    const size = saved ?? DEFAULT_SIZE;
    return { ...(main === undefined ? DEFAULT_SIZE : fitSize(size, main)), isMaximized };
  }
  const { width, height } = fitSize(saved, screen);
  const x = Math.max(screen.x, Math.min(saved.x, screen.x + screen.width - width));
  const y = Math.max(screen.y, Math.min(saved.y, screen.y + screen.height - height));
  return { x, y, width, height, isMaximized };
}

function isSeen({ x, y, width }: Area, screen: Area): boolean {
  const seenWidth = Math.min(x + width, screen.x + screen.width) - Math.max(x, screen.x);
  const top = y - screen.y;
  return seenWidth >= MIN_SEEN.width && top >= 0 && top <= screen.height - MIN_SEEN.height;
}

function fitSize(size: Pick<Area, 'width' | 'height'>, screen: Area) {
  return {
    width: Math.min(Math.max(size.width, MIN_SIZE.width), screen.width),
    height: Math.min(Math.max(size.height, MIN_SIZE.height), screen.height),
  };
}

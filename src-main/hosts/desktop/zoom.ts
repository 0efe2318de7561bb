export type ZoomStep = 'in' | 'out' | 'reset';

/** Each of Electron's zoom levels is 20% larger than the previous one. These limits are about 50% and 250%. */
const MIN_LEVEL = -4;
const MAX_LEVEL = 5;
const STEP = 0.5;

export function nextZoom(level: number, step: ZoomStep): number {
  if (step === 'reset') return 0;
  return Math.min(MAX_LEVEL, Math.max(MIN_LEVEL, level + (step === 'in' ? STEP : -STEP)));
}

/** The fields of Electron's Input that are used. */
export interface KeyInput {
  type: string;
  key: string;
  control: boolean;
  meta: boolean;
  alt: boolean;
}

const STEPS: Readonly<Record<string, ZoomStep>> = {
  '+': 'in',
  '=': 'in',
  '-': 'out',
  _: 'out',
  '0': 'reset',
};

/**
 * Accepts the same keys as browsers: "+" with or without Shift, and on the number pad. A menu accelerator could cover
 * only one of them.
 */
export function zoomStepOf(input: KeyInput, isMac: boolean): ZoomStep | null {
  const isMod = isMac ? input.meta && !input.control : input.control && !input.meta;
  if (input.type !== 'keyDown' || !isMod || input.alt) return null;
  return STEPS[input.key] ?? null;
}

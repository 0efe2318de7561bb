export const SLOW_PROPERTIES: string[];
export function mayNeedPrograms(source: string): boolean;

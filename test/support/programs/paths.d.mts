export function inCache(...parts: string[]): string;
export function expand(pattern: string): string[];

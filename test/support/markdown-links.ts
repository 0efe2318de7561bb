import { readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { ROOT } from './tools.ts';

export const textOf = (page: string): string => readFileSync(join(ROOT, page), 'utf8');

/** Returns the targets of a page's links and images as file#heading, excluding external links. */
export function linksOf(page: string): string[] {
  const links = [...textOf(page).matchAll(/\]\(([^)\s]+)\)/g)].map(([, to = '']) => to);
  return links
    .filter((to) => !/^[a-z]+:/.test(to))
    .map((to) => (to.startsWith('#') ? page + to : normalize(join(dirname(page), to))));
}

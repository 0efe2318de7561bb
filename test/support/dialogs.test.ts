import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from './tools.ts';

function found(folder: string, ending: string, pattern: RegExp): string[] {
  const files = readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' });
  return files
    .filter((file) => file.endsWith(ending))
    .flatMap((file) => [...readFileSync(join(ROOT, folder, file), 'utf8').matchAll(pattern)])
    .map(([, name = '']) => name);
}

test('every dialog has an accessibility check in an end-to-end test', () => {
  // Matches up to the first child element. Test IDs that the caller supplies contain braces and are skipped.
  const dialog = /<\w*Dialog\b[^<]*?testid="([^"{]+)"/g;
  const dialogs = found('src-renderer', '.svelte', dialog);
  const judged = found('test/e2e', '.spec.ts', /expectAccessible\([\w.]+, '([^']+)'\)/g);
  expect(dialogs).toContain('create-dialog');
  expect(dialogs.filter((name) => !judged.includes(name))).toEqual([]);
});

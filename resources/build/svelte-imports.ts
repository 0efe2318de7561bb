// A module hook that stands in for `svelte/compiler` while dependency-cruiser runs. The real compiler drops type-only
// imports, which the rules must see, and takes several seconds. This one only lists a component's imports.
import { createRequire, registerHooks } from 'node:module';
import { parseSync } from 'vite';

registerHooks({
  resolve(specifier, context, next) {
    if (specifier !== 'svelte/compiler') return next(specifier, context);
    return { url: import.meta.url, shortCircuit: true };
  },
});

export const VERSION: string = createRequire(import.meta.url)('svelte/package.json').version;

export function compile(source: string): { js: { code: string } } {
  const scripts = [...source.matchAll(/<script[^>]*>(.*?)<\/script>/gs)];
  const imported = scripts.flatMap(([, script = '']) =>
    parseSync('script.ts', script).program.body.flatMap((node) =>
      'source' in node && node.source ? node.source.value : [],
    ),
  );
  // Markup can load a component too: {#await import('./Editor.svelte')}.
  const lazy = [...source.matchAll(/\bimport\('([^']+)'\)/g)].map(([, path]) => path);
  return { js: { code: [...imported, ...lazy].map((path) => `import '${path}';`).join('\n') } };
}

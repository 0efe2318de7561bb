// A module hook that stands in for `svelte/compiler` while dependency-cruiser runs. The real compiler drops type-only
// imports, which the rules must see, and takes several seconds. This one only lists a component's imports.
import { createRequire, register } from 'node:module';
import { isMainThread } from 'node:worker_threads';

// `node --import` loads this file first. Node then loads it again, as the hook, in a thread of its own.
if (isMainThread) register(import.meta.url);

const require = createRequire(import.meta.url);

export function resolve(specifier, context, next) {
  if (specifier !== 'svelte/compiler') return next(specifier, context);
  return { url: import.meta.url, shortCircuit: true };
}

export const VERSION = require('svelte/package.json').version;

export function compile(source) {
  const { preProcessFile } = require('typescript');
  const scripts = [...source.matchAll(/<script[^>]*>(.*?)<\/script>/gs)];
  const files = scripts.flatMap(([, script]) => preProcessFile(script).importedFiles);
  // Markup can load a component too: {#await import('./Editor.svelte')}.
  const lazy = [...source.matchAll(/\bimport\('([^']+)'\)/g)].map(([, path]) => path);
  const paths = [...files.map(({ fileName }) => fileName), ...lazy];
  return { js: { code: paths.map((path) => `import '${path}';`).join('\n') } };
}

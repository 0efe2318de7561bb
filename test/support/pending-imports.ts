/**
 * Makes each test file wait for the lazy imports that it started. Vitest rejects an import that outlives its file and
 * caches the error, so a later file in the same worker could not load that module.
 */
import { afterAll, vi } from 'vitest';

afterAll(() => vi.dynamicImportSettled());

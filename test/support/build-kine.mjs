// Builds the variant of kine that the tests use. kine.mjs cannot be the command, because the benchmark bundles it.
import { ensureKine, KINE_VERSION } from './kine.mjs';

const path = ensureKine({ withSqlite: true });
console.log(`kine ${KINE_VERSION}: ${path ?? 'LEFT OUT, it needs Go and gcc to build'}`);

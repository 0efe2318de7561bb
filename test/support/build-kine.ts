// Builds the variant of kine that the tests use. kine.ts cannot be the command, because the benchmark bundles it.
import { ensureKine, KINE_VERSION } from './kine.ts';

const path = ensureKine({ withSqlite: true });
console.log(`kine ${KINE_VERSION}: ${path ?? 'LEFT OUT, it needs Go and gcc to build'}`);

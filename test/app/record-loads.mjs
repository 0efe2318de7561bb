// For `node --import`: appends the path of every module that the process loads to the file in LOADED_LIST.
import { appendFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (url.startsWith('file:')) appendFileSync(process.env.LOADED_LIST, `${fileURLToPath(url)}\n`);
    return loaded;
  },
});

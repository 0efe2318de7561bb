// Appended to the installed lmdb package. Wine cannot extend a mapped file, so each file gets its final size before it
// is opened. The scenario under Wine therefore proves nothing about the growth of a state file, the quota or speed.
const { copyFileSync, existsSync, truncateSync } = require('node:fs');

const MAP_BYTES = 2 ** 26;
const { open } = exports;

exports.open = (options) => {
  if (!existsSync(options.path)) copyFileSync(`${__dirname}/empty.mdb`, options.path);
  truncateSync(options.path, MAP_BYTES);
  return open({ ...options, mapSize: MAP_BYTES, remapChunks: true });
};

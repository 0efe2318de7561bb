// Loaded before anything else, in syntax that every Node version parses, so that an old one gets a clear error.
const { engines } = require('../package.json');

const wanted = engines.node.replace('>=', '');
const numbers = (version) => version.split('.').map(Number);
const [major, minor] = numbers(wanted);
const [ownMajor, ownMinor] = numbers(process.versions.node);
if (ownMajor < major || (ownMajor === major && ownMinor < minor)) {
  console.error(
    `raftdeck: this is Node ${process.versions.node}, and Raftdeck needs ${wanted} or later\n` +
      'hint: download it from https://nodejs.org',
  );
  process.exit(1);
}

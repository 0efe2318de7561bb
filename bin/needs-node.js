// Loaded before anything else, in syntax that every Node version parses, so that an old one gets a clear error.

/** Raftdeck requires the Node of package.json. It still builds and runs wherever a release has, so that scripts keep working. */
const OLDEST_VERSION = '20.19';

const numbers = (version) => version.split('.').map(Number);

/** Exits unless this Node has at least the version `wanted`, such as "26" or "20.19". */
function needsNode(wanted) {
  const [major, minor = 0] = numbers(wanted);
  const [ownMajor, ownMinor] = numbers(process.versions.node);
  if (ownMajor > major || (ownMajor === major && ownMinor >= minor)) return;
  console.error(
    `raftdeck: this is Node ${process.versions.node}, and Raftdeck needs ${wanted} or later\n` +
      'hint: download it from https://nodejs.org',
  );
  process.exit(1);
}

needsNode(OLDEST_VERSION);
module.exports = needsNode;

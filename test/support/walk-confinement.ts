// Decides which of the renderer's requests reach the app, so that a walk acts only on its own clusters and folders.
import { CALLS } from '#contract/calls.ts';
import type { Calls } from '#contract/define.ts';
import { STREAMS } from '#contract/streams.ts';

/** `keys` lets a walk change keys and leases. `clusters` also lets it change members, users, settings and processes. */
export type Reach = 'keys' | 'clusters';

const DECLARED: Calls = { ...CALLS, ...STREAMS };

/** A word in the name of a field that holds a place outside the app, such as `peerUrls` or `basePort`. */
const PLACE =
  /(?:^|_)(?:path|folder|dir|url|endpoint|address|host|port|domain|via|kubeconfig|flag|restore_from)(?:e?s)?(?:_|$)/;

/**
 * The requests with the effect `app` that stay inside the data folder. All others are refused, including new ones,
 * because such a request can connect to an address, read the user's files or start a program.
 */
const INSIDE_APP = [
  /^(?:workspace|settings|keys|compare|history|clients|values|storeComparison|sample|scenarios|diagnosis)\./,
  /^app\.(?:info|about|notices|commands|diagnostics|viewBroke|claimNotice)$/,
  /^clusters\.(?:list|follow|protected|undoData|checkStorageIds|pausedHolders|retry|setLook|arrange)$/,
  /^(?:secrets\.follow|ssh\.questions|kubernetes\.plugins|profiles\.get|profiles\.export|backups\.status)$/,
];
const CHANGES_CLUSTERS =
  /^(?:clusters\.(?:start|createLocal|clone|rename|guard|setReadOnly|setDistinct)$|nodes\.|faults\.heal$)/;
const CHANGES_KEYS = /^(?:keys|leases|compare|history)\./;

/** These settings contact the release server, leave nodes running after the app quits, and disable most shortcuts. */
const REFUSED_SETTINGS = new Set(['tellNewVersion', 'quitClusters', 'singleKeys']);

function reachesOutside(input: unknown): boolean {
  if (typeof input !== 'object' || input === null || ArrayBuffer.isView(input)) return false;
  return Object.entries(input).some(([field, value]) => {
    const words = field.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
    const isSet = Array.isArray(value)
      ? value.length > 0
      : value !== null && typeof value !== 'boolean';
    const namesPlace = isSet && PLACE.test(words);
    return namesPlace || REFUSED_SETTINGS.has(field) || reachesOutside(value);
  });
}

/** Returns whether a walk may send this call or open this stream. */
export function isAllowed(name: string, input: unknown, reach: Reach): boolean {
  const effect = DECLARED[name]?.effect;
  if (effect === undefined || reachesOutside(input)) return false;
  if (CHANGES_CLUSTERS.test(name)) return reach === 'clusters';
  if (effect === 'app') return INSIDE_APP.some((pattern) => pattern.test(name));
  return effect === 'read' || reach === 'clusters' || CHANGES_KEYS.test(name);
}

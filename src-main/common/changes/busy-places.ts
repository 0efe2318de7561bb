/** Groups changes by the keys and folders that receive most of them. Each is as narrow as its rules allow. */

/** Deeper folders are ignored, which bounds the recursion. */
const MAX_DEPTH = 16;
const [SLASH, COLON] = [0x2f, 0x3a];

export interface Load {
  changes: number;
  /** What the places are ranked by, such as the number of changes or their bytes. */
  weight: number;
}

export interface KeyLoad extends Load {
  key: Uint8Array;
}

export interface Place extends Load {
  bytes: Uint8Array;
  kind: 'key' | 'prefix';
  /** The enclosing folders, outermost first. */
  folders: readonly Place[];
  children: Map<string, Place>;
}

export interface PlaceRules {
  maxPlaces: number;
  /** Returns the prefixes that may stand for a key, outermost first. */
  prefixesOf(key: Uint8Array): Uint8Array[];
  /** Returns whether a place is listed instead of its busy `parts`. `rest` is its load without them. */
  isListed(place: Place, parts: readonly Place[], rest: Load): boolean;
}

/** Returns the folders of a key, outermost first. Keys in the style of Redis use colons. */
export function foldersOf(key: Uint8Array): Uint8Array[] {
  const separator = key.includes(SLASH) ? SLASH : COLON;
  const folders: Uint8Array[] = [];
  for (let end = 2; end < key.length; end++) {
    if (key[end - 1] === separator) folders.push(key.subarray(0, end));
  }
  return folders;
}

/** Returns the busiest first. If there are too many, folders replace the places inside them. */
export function findBusyPlaces(loads: readonly KeyLoad[], rules: PlaceRules): Place[] {
  let busy = buildTree(loads, rules).flatMap((place) => findBusyIn(place, rules));
  while (busy.length > rules.maxPlaces) {
    const folder = chooseSharedFolder(busy);
    if (folder === undefined) break;
    busy = [folder, ...busy.filter(({ folders }) => !folders.includes(folder))];
  }
  return busy.sort((a, b) => b.weight - a.weight).slice(0, rules.maxPlaces);
}

export function sumLoads(loads: readonly Load[]): Load {
  const sum = { changes: 0, weight: 0 };
  for (const { changes, weight } of loads) {
    sum.changes += changes;
    sum.weight += weight;
  }
  return sum;
}

function buildTree(loads: readonly KeyLoad[], { prefixesOf }: PlaceRules): Place[] {
  const roots = new Map<string, Place>();
  // This encoding gives every byte its own character, so different names stay different.
  const decoder = new TextDecoder('latin1');
  for (const { key, changes, weight } of loads) {
    const path: Place[] = [];
    for (const bytes of [...prefixesOf(key).slice(0, MAX_DEPTH), key]) {
      const parent = path.at(-1);
      const siblings = parent?.children ?? roots;
      const kind = bytes === key ? 'key' : 'prefix';
      const name = `${kind} ${decoder.decode(bytes.subarray(parent?.bytes.length))}`;
      const place = siblings.getOrInsertComputed(name, () => ({
        bytes,
        kind,
        changes: 0,
        weight: 0,
        folders: [...path],
        children: new Map(),
      }));
      place.changes += changes;
      place.weight += weight;
      path.push(place);
    }
  }
  return [...roots.values()];
}

/** Returns the busy parts of a place, or the place itself. */
function findBusyIn(place: Place, rules: PlaceRules): Place[] {
  const parts = [...place.children.values()].flatMap((child) => findBusyIn(child, rules));
  const inParts = sumLoads(parts);
  const rest = { changes: place.changes - inParts.changes, weight: place.weight - inParts.weight };
  return rules.isListed(place, parts, rest) ? [place] : parts;
}

/** Returns the folder around several busy places that has the least other load, and of those the deepest. */
function chooseSharedFolder(busy: readonly Place[]): Place | undefined {
  const shared = [...new Set(busy.flatMap(({ folders }) => folders))].flatMap((folder) => {
    const parts = busy.filter(({ folders }) => folders.includes(folder));
    return parts.length > 1 ? { folder, others: folder.weight - sumLoads(parts).weight } : [];
  });
  shared.sort((a, b) => a.others - b.others || b.folder.folders.length - a.folder.folders.length);
  return shared[0]?.folder;
}

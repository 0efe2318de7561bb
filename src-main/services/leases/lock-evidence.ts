/**
 * Distinguishes the keys of locks and elections from those of service registries, which also end in their lease's ID.
 *
 * | writer | ID | value |
 * | --- | --- | --- |
 * | the mutex of Go's client, etcdctl, jetcd and the v3lock service | hex | empty; Vault adds an ID later |
 * | the elections of the same clients | hex | the candidate's proposal |
 * | the election of the Node.js client, below `election/` | decimal | the candidate's proposal |
 * | Vitess, below `locks/` | decimal | a JSON document about the holder |
 * | a registry | either | where to reach the instance: an address, a URL or a document |
 *
 * If the name is neutral, an election between addresses is only a possible lock, and a registry with hex IDs and plain
 * names as its values counts as an election.
 */
import { utf8Decode } from '#common/escapes.ts';
import { lockNameOf } from '#common/leases/lock-keys.ts';
import { formatLeaseId, hexToLease } from '#contract/leases/lease-id.ts';

const NODE_ELECTION = /(?:^|[^a-z])election\/./;
/** A keyspace may be named like a service, as in `keyspaces/user_service/locks`. */
const VITESS_LOCK = /\/keyspaces\/.+\/locks$/;
const LOCK_WORD = /^(?:locks?|mutex(?:es)?|elect|elections?|leaders?|leadership)$/;
const REGISTRY_WORD =
  /^(?:g?rpc|srv|svc|services?|microservices?|registry|discovery|(?:instance|endpoint|provider|server|node|member|peer|worker|agent|backend|host)s)$/;
/** Without dots, colons, slashes and braces, a value is no address, URL or document. */
const PLAIN_NAME = /^[\p{L}\p{N}_ -]+$/u;
const MAX_NAME_BYTES = 128;
/** A number after a plain word is no port, as in the lock `order:1042`. */
const ADDRESS = /\d+\.\d+\.\d+\.\d+|(?:\.[a-z][\w-]*|localhost|\]):\d{2,5}(?:\/|$)/;

/** Returns whether a key that ends in its lease's ID has a form that a registry would not write. */
export function provesLock(key: Uint8Array, lease: string, value: Uint8Array): boolean {
  const nameBytes = lockNameOf(key);
  const name = Buffer.from(nameBytes).toString('latin1');
  const written = Buffer.from(key.subarray(nameBytes.length + 1)).toString('latin1');
  const isHex = [hexToLease(lease).toString(16), formatLeaseId(lease)].includes(written);
  const segments = name.split('/').map(splitWords);
  if (isNamedAsLock(segments)) return true;
  if (!isHex) return NODE_ELECTION.test(name) || VITESS_LOCK.test(name);
  // etcd's mutex writes no value, and a registry without values has the address in the key.
  if (value.length === 0) return !ADDRESS.test(name);
  const isPlainName = value.length <= MAX_NAME_BYTES && PLAIN_NAME.test(utf8Decode(value) ?? '');
  return isPlainName && !ADDRESS.test(name) && !segments.flat().some(isRegistryWord);
}

/** Returns whether the values below a name describe the holders of a lock, instead of being proposals in an election. */
export function describesHolders(name: Uint8Array): boolean {
  return VITESS_LOCK.test(Buffer.from(name).toString('latin1'));
}

/** Returns Vitess's document about a holder as "user@host: action", and any other value unchanged. */
export function summarizeHolder(name: Uint8Array, value: Uint8Array): Uint8Array {
  if (!describesHolders(name)) return value;
  try {
    const { UserName, HostName, Action } = JSON.parse(utf8Decode(value) ?? '');
    const isComplete = [UserName, HostName, Action].every((field) => typeof field === 'string');
    return isComplete ? Buffer.from(`${UserName}@${HostName}: ${Action}`) : value;
  } catch {
    return value;
  }
}

/** A word such as "lock" does not count in the name of a service, as in `/services/lock` or `lock.rpc`. */
function isNamedAsLock(segments: readonly string[][]): boolean {
  return segments.some((words, index) => {
    const isService = words.some(isRegistryWord) || isRegistryWord(segments[index - 1]?.at(-1));
    return !isService && words.some((word) => LOCK_WORD.test(word));
  });
}

function isRegistryWord(word = ''): boolean {
  return REGISTRY_WORD.test(word);
}

function splitWords(segment: string): string[] {
  return (segment.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? []).map((word) => word.toLowerCase());
}

/** An operation on keys as data, from which the etcdctl command and the TypeScript code are generated. */
export type KeyAction =
  | {
      kind: 'get';
      key: Uint8Array;
      prefix?: boolean;
      /** Exclusive. A single zero byte means the end of the key space. */
      rangeEnd?: Uint8Array | undefined;
      revision?: number;
      keysOnly?: boolean;
    }
  | {
      kind: 'put';
      key: Uint8Array;
      value: Uint8Array;
      /** In hex. */
      lease?: string;
      /** Keeps the key's current lease. */
      ignoreLease?: boolean;
    }
  | { kind: 'delete'; key: Uint8Array; prefix?: boolean }
  | {
      kind: 'watch';
      key: Uint8Array;
      prefix?: boolean;
      /** Exclusive. A single zero byte means the end of the key space. */
      rangeEnd?: Uint8Array | undefined;
      startRevision?: number;
      /** Also prints the previous value of each event. Only the etcdctl command uses it. */
      prevValue?: boolean;
    }
  | Transaction;

export type KeyOperation = Exclude<KeyAction, { kind: 'watch' } | { kind: 'txn' }>;

export interface Transaction {
  kind: 'txn';
  compare: readonly Comparison[];
  success: readonly KeyOperation[];
  failure: readonly KeyOperation[];
}

export interface Comparison {
  key: Uint8Array;
  /** etcd's compare targets. A mod revision of 0 means that the key does not exist. */
  target: 'mod' | 'create' | 'version' | 'value';
  operator: '=' | '!=' | '<' | '>';
  value: number | Uint8Array;
}

/** Returns a put that applies only if the key is still at this mod revision. With 0, the key must not exist. */
export function putIf(
  key: Uint8Array,
  value: Uint8Array,
  modRevision: number,
  options: { lease?: string; ignoreLease?: boolean } = {},
): Transaction {
  return {
    kind: 'txn',
    compare: [{ key, target: 'mod', operator: '=', value: modRevision }],
    success: [{ kind: 'put', key, value, ...options }],
    failure: [],
  };
}

/** Returns a delete that applies only if the key is still at this mod revision. */
export function deleteIf(key: Uint8Array, modRevision: number): Transaction {
  return {
    kind: 'txn',
    compare: [{ key, target: 'mod', operator: '=', value: modRevision }],
    success: [{ kind: 'delete', key }],
    failure: [],
  };
}

import type { Model } from './wing-gong.ts';

/** The known state of one key. A number is undefined until a response reveals it. */
export interface Held {
  value: string;
  mod: number | undefined;
  create: number | undefined;
  version: number | undefined;
}

/** 'any' means that nothing is known, as at the start of a window of a history. */
export type KeyState = Held | 'absent' | 'any';

export type Comparison = '=' | '!=' | '<' | '>';

export type Guard =
  | { target: 'value'; is: Comparison; operand: string }
  | { target: 'mod' | 'create' | 'version'; is: Comparison; operand: number };

export type Action =
  | { kind: 'put'; value: string; before?: KeyState | undefined }
  /** `response` is undefined if no response arrived. */
  | { kind: 'get'; response: KeyState | undefined }
  | { kind: 'delete'; deleted: boolean | undefined; before?: KeyState | undefined };

/** The effect of a call on one key, as an etcd transaction. Put, get and delete are its simplest cases. */
export interface KeyOp {
  guards: readonly Guard[];
  /** The transaction compares other keys too, so it may fail although the guards here hold. */
  foreignGuards: boolean;
  /** Which branch ran, if a response showed it. */
  succeeded: boolean | undefined;
  /** The revision of its writes, if a response showed it. */
  revision: number | undefined;
  success: readonly Action[];
  failure: readonly Action[];
}

export function keyModel(initial: KeyState): Model<KeyState, KeyOp> {
  // Appended lists grow long, so state keys use a number for each value.
  const numbers = new Map<string, number>();
  const numberOf = (value: string): number => {
    const known = numbers.get(value);
    if (known !== undefined) return known;
    numbers.set(value, numbers.size);
    return numbers.size - 1;
  };
  return {
    initial,
    step: stepKey,
    key: (state) =>
      typeof state === 'string'
        ? state
        : `${state.version}/${state.mod}/${state.create}/${numberOf(state.value)}`,
  };
}

export type Holds = boolean | 'unknown';

export function stepKey(state: KeyState, op: KeyOp): KeyState[] {
  const holds = op.guards.map((guard) => guardHolds(state, guard));
  const failed = holds.includes(false);
  const certain = !failed && !holds.includes('unknown') && !op.foreignGuards;
  const states: KeyState[] = [];
  if (op.succeeded !== false && !failed) {
    const learned = op.guards.reduce(learn, state);
    const after = run(learned, op.success, op.revision);
    if (after !== undefined) states.push(after);
  }
  if (op.succeeded !== true && !certain) {
    const after = run(state, op.failure, op.revision);
    if (after !== undefined) states.push(after);
  }
  return states;
}

export function guardHolds(state: KeyState, guard: Guard): Holds {
  if (state === 'any') return 'unknown';
  if (guard.target === 'value') {
    // In etcd, any comparison of the value of a missing key fails.
    return state === 'absent' ? false : compares(state.value, guard.is, guard.operand);
  }
  const held = state === 'absent' ? 0 : state[guard.target];
  return held === undefined ? 'unknown' : compares(held, guard.is, guard.operand);
}

function compares<T>(held: T, is: Comparison, operand: T): boolean {
  if (is === '=') return held === operand;
  if (is === '!=') return held !== operand;
  return is === '<' ? held < operand : held > operand;
}

/** Refines the state with an equality guard that held. */
function learn(state: KeyState, guard: Guard): KeyState {
  if (guard.is !== '=') return state;
  if (guard.target === 'value') {
    if (state !== 'any') return state;
    return { value: guard.operand, mod: undefined, create: undefined, version: undefined };
  }
  if (guard.operand === 0) return 'absent';
  if (typeof state === 'string') return state;
  return { ...state, [guard.target]: guard.operand };
}

/** Returns the state after the actions, or undefined if their responses are impossible. */
function run(
  state: KeyState,
  actions: readonly Action[],
  revision: number | undefined,
): KeyState | undefined {
  let at: KeyState | undefined = state;
  for (const action of actions) {
    if (at === undefined) return undefined;
    at = act(at, action, revision);
  }
  return at;
}

function act(state: KeyState, action: Action, revision: number | undefined): KeyState | undefined {
  if (action.kind === 'get')
    return action.response === undefined ? state : meet(state, action.response);
  const before = action.before === undefined ? state : meet(state, action.before);
  if (before === undefined || isOlder(revision, before)) return undefined;
  if (action.kind === 'delete') {
    const wasThere = before === 'any' ? undefined : before !== 'absent';
    if (action.deleted !== undefined && wasThere !== undefined && action.deleted !== wasThere) {
      return undefined;
    }
    return 'absent';
  }
  return afterPut(before, action.value, revision);
}

/** A key is never written at a lower revision than the one it has. */
function isOlder(revision: number | undefined, state: KeyState): boolean {
  if (revision === undefined || typeof state === 'string' || state.mod === undefined) return false;
  return revision < state.mod;
}

function afterPut(before: KeyState, value: string, mod: number | undefined): KeyState {
  if (before === 'any') return { value, mod, create: undefined, version: undefined };
  if (before === 'absent') return { value, mod, create: mod, version: 1 };
  const version = before.version === undefined ? undefined : before.version + 1;
  return { value, mod, create: before.create, version };
}

/** Combines two descriptions of a state. Returns undefined if they contradict each other. */
export function meet(a: KeyState, b: KeyState): KeyState | undefined {
  if (a === 'any') return b;
  if (b === 'any') return a;
  if (a === 'absent' || b === 'absent') return a === b ? a : undefined;
  if (a.value !== b.value) return undefined;
  if (!agree(a.mod, b.mod) || !agree(a.create, b.create) || !agree(a.version, b.version)) {
    return undefined;
  }
  return {
    value: a.value,
    mod: a.mod ?? b.mod,
    create: a.create ?? b.create,
    version: a.version ?? b.version,
  };
}

function agree(a: number | undefined, b: number | undefined): boolean {
  return a === undefined || b === undefined || a === b;
}

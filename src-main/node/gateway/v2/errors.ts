/** etcd's v2 errors: code, message and HTTP status. */
const ERRORS = {
  KeyNotFound: [100, 'Key not found', 404],
  CompareFailed: [101, 'Compare failed', 412],
  NotAFile: [102, 'Not a file', 403],
  NotADirectory: [104, 'Not a directory', 400],
  KeyExists: [105, 'Key already exists', 412],
  RootIsReadOnly: [107, 'Root is read only', 400],
  DirectoryNotEmpty: [108, 'Directory not empty', 403],
  Unauthorized: [110, 'The request requires user authentication', 401],
  PrevValueRequired: [201, 'PrevValue is Required in POST form', 400],
  TtlIsNoNumber: [202, 'The given TTL in POST form is not a number', 400],
  IndexIsNoNumber: [203, 'The given index in POST form is not a number', 400],
  InvalidField: [209, 'Invalid field', 400],
  InvalidForm: [210, 'Invalid POST form', 400],
  ValueOnRefresh: [211, 'Value provided on refresh', 400],
  RefreshNeedsTtl: [212, 'A TTL must be provided on refresh', 400],
  RaftInternal: [300, 'Raft Internal Error', 500],
  HistoryCleared: [401, 'The event in requested index is outdated and cleared', 400],
} as const satisfies Record<string, readonly [code: number, message: string, status: number]>;

/** A v2 error. `index` is the store's index, or 0 if the request never reached the store. */
export class V2Error extends Error {
  readonly errorCode: number;
  readonly status: number;
  readonly reason: string;
  readonly index: number;

  constructor(kind: keyof typeof ERRORS, reason: string, index = 0) {
    const [errorCode, message, status] = ERRORS[kind];
    super(message);
    this.errorCode = errorCode;
    this.status = status;
    this.reason = reason;
    this.index = index;
  }

  get body(): string {
    const { errorCode, message, reason, index } = this;
    return `${JSON.stringify({ errorCode, message, cause: reason || undefined, index })}\n`;
  }
}

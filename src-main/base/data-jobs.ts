/**
 * The protocol of the node's mode that prepares the data of a cluster. The parent sends one job over IPC, and gets one
 * reply. The process listens on no address.
 */
export const PREPARE_MODE = '--prepare-data';

/** Builds a node's state from a snapshot. */
export interface ConvertJob {
  kind: 'convert';
  snapshot: string;
  /** A folder that does not exist yet. */
  stateDir: string;
}

/** Writes a changed copy of a snapshot, which both our node and etcd can restore. */
export interface EditJob {
  kind: 'edit';
  /** Undefined stands for a snapshot without data. */
  snapshot: string | undefined;
  /** A file that does not exist yet. */
  to: string;
  /** The copy continues well above this revision and its own, and has no history. */
  above?: number | undefined;
  /** Enables authentication with this password for root, unless the snapshot has it enabled. */
  rootPassword?: string | undefined;
}

/** Reads the revision and the state of authentication from the data folders of stopped nodes. */
export interface InspectJob {
  kind: 'inspect';
  dataDirs: string[];
}

export type DataJob = ConvertJob | EditJob | InspectJob;

export interface DataJobResult {
  /** Whether root can log in with `rootPassword`. A snapshot that has authentication keeps its own passwords. */
  acceptsPassword?: boolean | undefined;
  /** The revision of the inspected data or of a raised copy. It is 0 if there is no data. */
  revision?: number | undefined;
  isAuthEnabled?: boolean | undefined;
}

export type DataJobReply = { result: DataJobResult } | { error: string };

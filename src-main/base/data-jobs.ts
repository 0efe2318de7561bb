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
  /** The data folders of stopped nodes. The copy continues above their revisions, and has no history. */
  above?: string[] | undefined;
  /** Enables authentication with this password for root, unless the snapshot has it enabled. */
  rootPassword?: string | undefined;
}

export type DataJob = ConvertJob | EditJob;

export interface DataJobResult {
  /** Whether root can log in with `rootPassword`. A snapshot that has authentication keeps its own passwords. */
  acceptsPassword?: boolean | undefined;
}

export type DataJobReply = { result: DataJobResult } | { error: string };

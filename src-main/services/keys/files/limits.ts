/** Limits on imported files. They keep a damaged or hostile file from exhausting the memory. */
const MIB = 1024 * 1024;

/** Applies to a line, a table row, a JSON record or value, a top-level entry of YAML, and a Kubernetes document. */
export const MAX_PIECE_MIB = 16;
export const MAX_PIECE_CHARS = MAX_PIECE_MIB * MIB;
/** A quoted .env value. Its lines are kept until the quote closes, and each costs far more than its characters. */
export const MAX_QUOTED_LINES = 200_000;
/** The entries that repeat an earlier key. A file that does so without end would otherwise take hours. */
export const MAX_REPEATED_KEYS = 100_000;
/** The nesting of JSON and YAML. */
export const MAX_DEPTH = 100;
/** What the aliases of one YAML file may expand to. */
export const MAX_ALIASED_VALUES = 500_000;
export const MAX_ALIASED_CHARS = 64 * MIB;
/** A compressed file may unpack to this size, or to MAX_PACKING_RATIO times the part read so far if that is more. */
export const MAX_UNPACKED_MIB = 64;
export const MAX_PACKING_RATIO = 200;
/** The same for lines, also in an export. Empty lines compress best, and cost the most per byte to parse. */
export const MAX_UNPACKED_LINES = 2_000_000;
/** Replaces MAX_UNPACKED_MIB for Raftdeck's own exports. It is the largest database that etcd recommends. */
export const MAX_EXPORT_MIB = 8_192;
/** etcd's default --max-request-bytes. A cluster does not report its own, so larger entries only cause a warning. */
export const DEFAULT_REQUEST_BYTES = 1.5 * MIB;

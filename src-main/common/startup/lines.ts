/** Turns the bytes of a log into lines, in bounded memory. */
import { Gunzip } from 'fflate';
import { markedEncoding } from '#base/text-encoding.ts';
import { formatOf, HEAD_BYTES } from '../snapshots/formats.ts';

/** The rest of a longer line is skipped. etcd's longest useful line lists its configuration, in about 3,000. */
export const MAX_LINE_CHARS = 16_384;
/** A line keeps the whole text that it was cut from in memory, so text is decoded in small pieces. */
const PIECE_BYTES = 65_536;
/** gzip can expand its input a thousandfold. */
const GZIP_PIECE_BYTES = 8_192;
const JOURNAL_SIGNATURE = 'LPKSHHRH';

export interface ReadResult {
  /** The format of an input that is not text, such as `zip`. Nothing was read then. */
  foreignFormat: string | null;
  /** The gzip data is truncated or damaged, so the end of the log is missing. */
  isIncomplete: boolean;
  longLines: number;
}

/** Receives bytes until it returns false. */
interface Sink {
  write(bytes: Uint8Array): boolean;
  end(): void;
}

/** Calls `onLine` for every line, including empty ones. It rejects only if `chunks` does. */
export async function readLines(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  onLine: (line: string) => void,
): Promise<ReadResult> {
  const result: ReadResult = { foreignFormat: null, isIncomplete: false, longLines: 0 };
  const text = () => byHead((head) => textSink(head, onLine, result));
  const sink = byHead((head) => (formatOf(head) === 'gz' ? gzipSink(text(), result) : text()));
  for await (const chunk of chunks) {
    if (!sink.write(chunk)) break;
  }
  sink.end();
  return result;
}

/** Collects the first bytes, from which `choose` selects the sink for all of them. */
function byHead(choose: (head: Uint8Array) => Sink): Sink {
  let head = new Uint8Array();
  let sink: Sink | undefined;
  const begin = (): boolean => {
    sink = choose(head);
    return sink.write(head);
  };
  return {
    write: (bytes) => {
      if (sink !== undefined) return sink.write(bytes);
      const joined = new Uint8Array(head.length + bytes.length);
      joined.set(head);
      joined.set(bytes, head.length);
      head = joined;
      return head.length < HEAD_BYTES || begin();
    },
    end: () => {
      if (sink === undefined) begin();
      sink?.end();
    },
  };
}

function gzipSink(next: Sink, result: ReadResult): Sink {
  let isWanted = true;
  const gunzip = new Gunzip((bytes) => {
    isWanted &&= next.write(bytes);
  });
  const push = (bytes: Uint8Array, isLast: boolean): boolean => {
    if (!isWanted || result.isIncomplete) return false;
    try {
      gunzip.push(bytes, isLast);
    } catch {
      result.isIncomplete = true;
    }
    return true;
  };
  return {
    write: (bytes) => piecesOf(bytes, GZIP_PIECE_BYTES).every((piece) => push(piece, false)),
    end: () => {
      push(new Uint8Array(), true);
      next.end();
    },
  };
}

function textSink(head: Uint8Array, onLine: (line: string) => void, result: ReadResult): Sink {
  const isJournal = String.fromCharCode(...head.subarray(0, 8)) === JOURNAL_SIGNATURE;
  result.foreignFormat = isJournal ? 'journal' : formatOf(head);
  if (result.foreignFormat !== null) return { write: () => false, end: () => {} };
  // A damaged log is still worth reading, so invalid bytes are replaced.
  const decoder = new TextDecoder(markedEncoding(head) ?? 'utf-8');
  const splitter = new LineSplitter((line) => {
    if (line.length > MAX_LINE_CHARS) result.longLines++;
    onLine(line.slice(0, MAX_LINE_CHARS));
  });
  return {
    write: (bytes) => {
      for (const piece of piecesOf(bytes, PIECE_BYTES)) {
        splitter.add(decoder.decode(piece, { stream: true }));
      }
      return true;
    },
    end: () => splitter.end(),
  };
}

function piecesOf(bytes: Uint8Array, size: number): Uint8Array[] {
  const length = Math.ceil(bytes.length / size);
  return Array.from({ length }, (_, i) => bytes.subarray(i * size, (i + 1) * size));
}

class LineSplitter {
  readonly #onLine: (line: string) => void;
  #partial = '';
  #endedWithReturn = false;

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  add(piece: string): void {
    // A power failure leaves runs of zero bytes in a log.
    let text = piece.includes('\0') ? piece.replace(/\0+/g, '') : piece;
    if (text === '') return;
    if (this.#endedWithReturn) text = text.replace(/^\r?\n/, '');
    this.#endedWithReturn = text.endsWith('\r');
    // A terminal adds a second CR to a Windows line ending.
    if (text.includes('\r')) text = text.replace(/\r\r\n|\r\n?/g, '\n');
    let from = 0;
    for (let end = text.indexOf('\n'); end !== -1; end = text.indexOf('\n', from)) {
      this.#onLine(this.#partial + text.slice(from, end));
      this.#partial = '';
      from = end + 1;
    }
    if (this.#partial.length <= MAX_LINE_CHARS) this.#partial += text.slice(from);
  }

  end(): void {
    if (this.#partial !== '') this.#onLine(this.#partial);
  }
}

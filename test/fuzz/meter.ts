import { getHeapStatistics } from 'node:v8';
import { Finding } from './target.ts';

/** Resource limits for one input, regardless of its content. */
const MAX_CPU_MS = 3_000;
/** Catches a promise that never settles. */
const MAX_WALL_MS = 10_000;
const MAX_BUFFER_BYTES = 64 * 1024 * 1024;
const MAX_HEAP_GROWTH_BYTES = 128 * 1024 * 1024;
/** Additional bytes allowed per byte of input. */
const MAX_FACTOR = 1024;

const KINDS = ['alloc', 'allocUnsafe', 'allocUnsafeSlow'] as const;

/**
 * Measures the resources that a run uses. Buffers are counted at allocation, because a buffer that is never written to
 * would otherwise go unnoticed.
 */
export class Meter {
  readonly #originals = KINDS.map((kind) => Buffer[kind]);
  #bufferBytes = 0;

  constructor() {
    for (const [i, kind] of KINDS.entries()) {
      const original = this.#originals[i] as (bytes: number, ...rest: unknown[]) => Buffer;
      const counting = (bytes: number, ...rest: unknown[]) => {
        this.#bufferBytes += bytes;
        return original(bytes, ...rest);
      };
      Object.assign(Buffer, { [kind]: counting });
    }
  }

  /** Throws a Finding if the run exceeds a limit. Errors from the run propagate. */
  async measure(input: Buffer, run: () => void | Promise<void>): Promise<void> {
    this.#bufferBytes = 0;
    const heap = heapBytes();
    const cpu = process.cpuUsage();
    await inTime(run());
    const { user, system } = process.cpuUsage(cpu);
    const cpuMs = (user + system) / 1000;
    if (cpuMs > MAX_CPU_MS) throw new Finding(`the input takes ${cpuMs.toFixed(0)} ms of CPU time`);
    const allowance = MAX_FACTOR * input.length;
    if (this.#bufferBytes > MAX_BUFFER_BYTES + allowance) {
      throw new Finding(`the input allocates ${this.#bufferBytes} bytes`);
    }
    const growth = heapBytes() - heap;
    if (growth > MAX_HEAP_GROWTH_BYTES + allowance)
      throw new Finding(`the heap grows by ${growth}`);
  }

  /** Restores Buffer's original functions. */
  close(): void {
    for (const [i, kind] of KINDS.entries()) Object.assign(Buffer, { [kind]: this.#originals[i] });
  }
}

async function inTime(run: void | Promise<void>): Promise<void> {
  if (run === undefined) return;
  let timer: NodeJS.Timeout | undefined;
  const tooLate = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Finding('the target hangs')), MAX_WALL_MS);
  });
  await Promise.race([run, tooLate]).finally(() => clearTimeout(timer));
}

function heapBytes(): number {
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return heap + external;
}

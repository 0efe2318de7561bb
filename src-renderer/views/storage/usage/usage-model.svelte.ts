import { untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { Task, type TaskState } from '#api/task.svelte.ts';
import type { IfExpensive } from '#contract/history/replay.ts';
import type { UsageOrder, UsagePlan, UsageReport } from '#contract/storage/usage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { displayBytes, equalBytes } from '#lib/bytes.ts';
import { AUTO_SCAN_TIMEOUT_MS, isScanDue } from './auto-scan.ts';

const ALL_KEYS = new Uint8Array();
const MAX_ROWS = 100;
const SLASH = 0x2f;

/** The usage scan and its drill-down. The main process keeps the result, so it survives leaving the view. */
export class UsageModel extends ClusterModel {
  readonly #task = new Task<'storage.scanUsage'>();
  /** Unlike the task's state, this includes reading the result. */
  state = $state<TaskState>('idle');
  /** The prefix of the next scan. It is empty unless the user may read only some keys. */
  scope = $state.raw<Uint8Array>(ALL_KEYS);
  plan = $state.raw<UsagePlan | null>(null);
  readonly progress = $derived(this.#task.latest);
  /** The prefix of the folder that the user last opened. */
  folder = $state.raw<Uint8Array>(ALL_KEYS);
  /** The displayed folder. */
  report = $state.raw<UsageReport | null>(null);
  /** The top level by size, regardless of the displayed folder and order. */
  summary = $state.raw<UsageReport | null>(null);
  /** The order of `report`. */
  order = $state<UsageOrder>('bytes');
  /** The scan ran while this view was open, so the user has changed no keys in the app since. */
  isOwnScan = $state(false);
  /** The running or last scan started without a click. */
  isAutomatic = $state(false);
  /** Why scans no longer start automatically. A scan that the user starts clears it. */
  autoStop = $state<'slow' | 'cancelled' | null>(null);
  #isLoaded = $state(false);
  #isInvalidated = $state(false);
  #slowTimer: ReturnType<typeof setTimeout> | undefined;
  error = $state.raw<unknown>(null);
  readonly #reportCall = new Call();
  readonly #planCall = new Call();

  /** The folders from the top level to the displayed one. Each label is what its prefix adds to the previous one. */
  readonly trail: { prefix: Uint8Array; label: string }[] = $derived.by(() => {
    const [top, shown] = [this.summary?.prefix, this.report?.prefix];
    if (top === undefined || shown === undefined) return [];
    const trail = [{ prefix: top, label: displayBytes(top) }];
    for (let start = top.length; start < shown.length;) {
      const end = shown.indexOf(SLASH, start + 1) + 1 || shown.length;
      trail.push({ prefix: shown.slice(0, end), label: displayBytes(shown.slice(start, end)) });
      start = end;
    }
    return trail;
  });

  /** Shows the result of an earlier scan, if there is one. */
  async load(): Promise<void> {
    const result = await this.#reportCall.read(() => this.#read(ALL_KEYS, 'bytes'));
    if (result.ok && result.value !== null) await this.#restore(result.value);
    this.#isLoaded = true;
  }

  async #restore(summary: UsageReport): Promise<void> {
    const order = this.order === 'rate' && summary.scan.observedMs === null ? 'writes' : this.order;
    [this.report, this.summary, this.order] = [summary, summary, 'bytes'];
    this.state = 'done';
    if (this.folder.length > 0 || order !== 'bytes') await this.show(this.folder, order);
  }

  async readPlan(): Promise<void> {
    const input = { clusterId: this.clusterId, prefix: this.scope };
    const result = await this.#planCall.read((signal) =>
      this.client.call('storage.usagePlan', input, { signal }),
    );
    if (result.ok) this.plan = result.value;
    // A scan would fail for the same reason, and reports it.
    else if (result.error !== null) this.plan = null;
  }

  /** Marks the last scan as outdated by the user's own maintenance. */
  invalidate(): void {
    this.#isInvalidated = true;
  }

  /** Scans if that is cheap and the last result is outdated. A failed scan is not repeated during this visit. */
  scanIfDue(view: StorageView): void {
    const isResting = this.state === 'idle' || this.state === 'done';
    if (!this.#isLoaded || !isResting || this.autoStop !== null || this.plan === null) return;
    const scan = this.summary?.scan ?? null;
    const last = { scan, isOwnScan: this.isOwnScan, isInvalidated: this.#isInvalidated };
    if (isScanDue(this.plan, view, last)) untrack(() => this.scan(true));
  }

  /** Repeats a scan that was refused as expensive. */
  scanAnyway(): void {
    this.#start(false, 'once');
  }

  scan(isAutomatic = false): void {
    this.#start(isAutomatic, isAutomatic ? 'refuse' : 'copy');
  }

  #start(isAutomatic: boolean, ifExpensive: IfExpensive): void {
    if (this.state === 'running') return;
    this.isAutomatic = isAutomatic;
    this.autoStop = null;
    this.#isInvalidated = false;
    if (isAutomatic) this.#slowTimer = setTimeout(() => this.#stop('slow'), AUTO_SCAN_TIMEOUT_MS);
    this.#reportCall.reset();
    this.error = null;
    this.state = 'running';
    // An earlier result stays until the new one is complete.
    const withPartial = this.report === null;
    const input = { clusterId: this.clusterId, prefix: this.scope, ifExpensive, withPartial };
    this.#task.run(this.client, 'storage.scanUsage', input, {
      onEnd: (error) => {
        clearTimeout(this.#slowTimer);
        if (error === null) void this.#showResult();
        else this.#fail(error);
      },
    });
  }

  /** The previous result stays. */
  cancel(): void {
    if (this.state !== 'running') return;
    this.#stop('cancelled');
  }

  /** Shows a folder from the last scan, without reading the cluster again. */
  async show(prefix: Uint8Array, order: UsageOrder = this.order): Promise<void> {
    const result = await this.#reportCall.read(async () => {
      const report = await this.#read(prefix, order);
      // Another window or a command may have replaced the scan.
      const isSameScan = report?.scan.atMs === this.summary?.scan.atMs;
      return { report, summary: isSameScan ? this.summary : await this.#read(ALL_KEYS, 'bytes') };
    });
    if (result.ok) {
      [this.report, this.summary, this.order] = [result.value.report, result.value.summary, order];
      this.folder = prefix;
    } else if (result.error !== null) this.#fail(result.error);
  }

  dispose(): void {
    clearTimeout(this.#slowTimer);
    this.#task.cancel();
    this.#planCall.reset();
  }

  #stop(reason: 'slow' | 'cancelled'): void {
    clearTimeout(this.#slowTimer);
    this.#task.cancel();
    this.autoStop = reason;
    this.state = 'cancelled';
  }

  async #showResult(): Promise<void> {
    const isSameScope = equalBytes(this.report?.scan.prefix ?? ALL_KEYS, this.scope);
    await this.show((isSameScope && this.report?.prefix) || ALL_KEYS);
    if (this.order === 'rate' && this.report?.scan.observedMs === null) {
      await this.show(this.report.prefix, 'writes');
    }
    if (this.state !== 'running') return;
    // Without a result, as after a change of user, another automatic scan would start immediately.
    if (this.summary === null) this.autoStop = 'cancelled';
    this.isOwnScan = true;
    this.state = 'done';
  }

  #read(prefix: Uint8Array, order: UsageOrder): Promise<UsageReport | null> {
    const input = { clusterId: this.clusterId, prefix, order, limit: MAX_ROWS };
    return this.client.call('storage.usage', input);
  }

  #fail(error: unknown): void {
    this.error = error;
    this.state = 'failed';
  }
}

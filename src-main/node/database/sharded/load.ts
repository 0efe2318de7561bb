import { assert } from '#base/assert.ts';
import { END, edgesOf, KEYS_BETWEEN_EDGES } from '../blocks.ts';
import { bytesOf, numberOf } from '../columns.ts';
import { decodeHead, HEAD_COLUMNS, HEAD_MISSING, type Head } from '../head.ts';
import { LoadStatement, type Part } from '../load/load-statement.ts';
import type { WantedSpan } from '../load/missing-rows.ts';
import type { Session } from '../session.ts';
import { ALL_VERSIONS } from '../version-rows.ts';
import { endsBetween } from './event-log.ts';
import { keyGroups } from './key-groups.ts';
import { requireRetained, type Shards } from './shards.ts';

/** Every shard returns up to the limit of a span. From this limit on, it is cheaper to narrow the span first. */
const WIDE_LIMIT = 100;

/** Finds a key that has at least $3 keys between $1 and itself. */
const FAR_ENOUGH =
  'SELECT start FROM (SELECT start, sum(keys) OVER (ORDER BY start) - keys AS before FROM block ' +
  'WHERE start >= $1 AND start < $2) AS b WHERE before >= $3 ORDER BY start LIMIT 1';

const BLOCKS = {
  name: 'blocks',
  text:
    `SELECT ${HEAD_COLUMNS}, counted, e.first, e.last, ${KEYS_BETWEEN_EDGES}::int8 ` +
    `FROM head, ${edgesOf('$1::bytea', '$2::bytea')}`,
};

/** The complete blocks of a range, which hold the keys in [first, last). */
interface Blocks {
  head: Head;
  counted: number;
  first: Buffer;
  last: Buffer;
  keys: number;
}

type Step = (session: Session) => Promise<void>;

/** Loads rows from the shards as they were at `head`, whatever is committed meanwhile. Each part is a statement of its own. */
export class ShardedLoad extends LoadStatement {
  readonly #shards: Shards;
  readonly #head: Head;
  readonly #isLocked: boolean;
  readonly #steps: Step[] = [];
  /** The oldest revision that is read. */
  #oldest: number;

  constructor(shards: Shards, head: Head, isLocked: boolean) {
    super();
    this.#shards = shards;
    this.#head = head;
    this.#isLocked = isLocked;
    this.#oldest = head.revision;
  }

  override async run(session: Session): Promise<void> {
    if (this.#steps.length === 0) return;
    await this.#shards.waitFor(session, this.#head);
    await this.#runSteps(session);
    if (!this.#isLocked) await requireRetained(session, this.#head, this.#oldest);
  }

  async #runSteps(session: Session): Promise<void> {
    await Promise.all(this.#steps.splice(0).map((step) => step(session)));
  }

  protected override push({ select, take, end }: Part): void {
    const statement = { text: `SELECT ${select}`, values: this.values.splice(0) };
    this.#steps.push((session) => session.read(statement, take).then(end));
  }

  protected override revision(revision: number | undefined): string | undefined {
    if (revision === undefined) return this.#isLocked ? undefined : String(this.#head.revision);
    this.#oldest = Math.min(this.#oldest, revision);
    // A future revision is refused later, and must not make a count read beyond the head.
    return String(Math.min(revision, this.#head.revision));
  }

  protected override groups(keys: Buffer[]): Buffer[][] {
    return keyGroups(keys, (key) => key);
  }

  protected override logAfter(since: number): string {
    return `event_log WHERE ${endsBetween(since + 1, this.#head.revision)} AND first <= last`;
  }

  protected override current(columns: string, where: string): string {
    return this.versions(this.revision(undefined), columns, where);
  }

  protected override versions(
    at: string | undefined,
    columns: string,
    where: string,
    order = '',
  ): string {
    if (at === undefined) return `${columns} FROM live WHERE ${where} ${order}`;
    return `${columns} FROM ${ALL_VERSIONS} WHERE ${where} AND modified <= ${at} AND until > ${at} ${order}`;
  }

  protected override span(
    span: WantedSpan,
    at: string | undefined,
    { take, end }: Omit<Part, 'select'>,
  ): void {
    const { from, to, limit, reverse } = span;
    if (reverse || limit < WIDE_LIMIT) {
      super.span(span, at, { take, ...(end && { end }) });
      return;
    }
    this.#steps.push(async (session) => {
      let found = 0;
      const read = (part: Partial<WantedSpan>) => {
        super.span({ ...span, ...part }, at, {
          take: (row) => {
            found++;
            take(row);
          },
        });
        return this.#runSteps(session);
      };
      const values = [Buffer.from(from), Buffer.from(to ?? END), limit];
      const [row] = await session.run({ name: 'far', text: FAR_ENOUGH, values });
      const middle = row && bytesOf(row[0]);
      await read({ to: middle ?? to });
      // The blocks describe the newest commit, which may have more keys.
      if (middle !== undefined && found < limit) await read({ from: middle, limit: limit - found });
      end?.();
    });
  }

  /** Sums the complete blocks, undoes the changes since `at` in them, and counts the keys at both edges. */
  protected override count(
    from: Buffer,
    to: Buffer,
    at: string | undefined,
    take: (count: number) => void,
  ): void {
    const revision = Number(at ?? this.#head.revision);
    this.#steps.push(async (session) => {
      const blocks = await readBlocks(session, from, to);
      // Rows of the log before revision `counted` do not record creations and deletions.
      const { first, last, keys } =
        revision >= blocks.counted ? blocks : { first: to, last: to, keys: 0 };
      const edges = '(key >= $1 AND key < $2 OR key >= $3 AND key < $4)';
      const text = `SELECT ${this.versions(at, 'count(*)', edges)}`;
      const [[atEdges] = []] = await session.run({ text, values: [from, first, last, to] });
      const isBehind = revision < blocks.head.revision && !first.equals(last);
      const added = isBehind ? await this.#addedSince(session, revision, blocks) : 0;
      take(numberOf(atEdges) + keys - added);
    });
  }

  async #addedSince(
    session: Session,
    revision: number,
    { head, first, last }: Blocks,
  ): Promise<number> {
    await this.#shards.waitFor(session, head);
    const [[added] = []] = await session.run({
      text:
        'SELECT coalesce(sum(CASE WHEN m.at > 0 THEN 1 ELSE -1 END), 0) ' +
        'FROM event_log CROSS JOIN LATERAL unnest(moved, moved_at) AS m(key, at) ' +
        `WHERE ${endsBetween(revision + 1, head.revision)} AND abs(m.at) > ${revision} AND m.key >= $1 AND m.key < $2`,
      values: [first, last],
    });
    return numberOf(added);
  }
}

async function readBlocks(session: Session, from: Buffer, to: Buffer): Promise<Blocks> {
  let blocks: Blocks | undefined;
  await session.read({ ...BLOCKS, values: [from, to] }, (row) => {
    const [head, counted] = [decodeHead(row), row.number()];
    const [first, last] = [Buffer.from(row.bytes() ?? []), Buffer.from(row.bytes() ?? [])];
    blocks = { head, counted, first, last, keys: row.number() };
  });
  assert(blocks !== undefined, HEAD_MISSING);
  return blocks;
}

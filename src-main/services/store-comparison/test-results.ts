/**
 * The results of the tests in test/claims, which run on real servers. The record holds only what the tests observed;
 * this file formats it as text.
 */
import { z } from 'zod';
import { groupDigits } from '#base/group-digits.ts';
import type {
  ComparedSystem,
  ComparisonTest,
  ComparisonText,
} from '#contract/store-comparison/topics.ts';

export const RESULTS_FILE = 'test-results.json';

const count = z.number().int().nonnegative();
const observations = z.strictObject({
  missedEvents: z.strictObject({ written: count, seen: count }),
  reconnect: z.strictObject({ changes: count, seen: count, sawShortLivedKey: z.boolean() }),
  shortestTtl: z.strictObject({ seconds: count, shorter: z.enum(['raised', 'rejected']) }),
  lockOrder: z.strictObject({ requested: z.string(), granted: z.string() }),
  compareAndSwap: z.strictObject({
    writers: count,
    winners: count,
    detectsRecreation: z.boolean(),
  }),
  valueSize: z.strictObject({ kibibytes: count, larger: z.enum(['error', 'disconnect']) }),
  oldValue: z.strictObject({ returned: z.enum(['old', 'latest']) }),
  withoutQuorum: z.strictObject({
    defaultRead: z.boolean(),
    staleRead: z.boolean(),
    /** ZooKeeper only: read-only mode alone did not allow the stale read. */
    needsLocalSessions: z.boolean().optional(),
  }),
});
const run = z.strictObject({ version: z.string().min(1), date: z.iso.date(), observations });
export const testResultsSchema = z.strictObject({ etcd: run, zookeeper: run, consul: run });

export type Observations = z.infer<typeof observations>;
export type TestResults = z.infer<typeof testResultsSchema>;
export type ClaimId = keyof Observations;

interface Claim<Observed> {
  /** The row (`topic/row`) that the test checks. */
  row: string;
  title: ComparisonText;
  method: ComparisonText;
  describe(observed: Observed, system: ComparedSystem): ComparisonText;
}

const text = (en: string, zh: string): ComparisonText => ({ en, zh });
const join = (a: ComparisonText, b: ComparisonText): ComparisonText =>
  text(`${a.en} ${b.en}`, a.zh + b.zh);

const STALE_READS: Record<ComparedSystem, ComparisonText> = {
  etcd: text('A serializable read', '可串行化读取'),
  zookeeper: text('A read in read-only mode', '只读模式下的读取'),
  consul: text('A stale read', 'stale 读取'),
};

const CLAIMS: { [Id in ClaimId]: Claim<Observations[Id]> } = {
  missedEvents: {
    row: 'watch/missed',
    title: text('Events missed by a watch', '监听遗漏的事件'),
    method: text(
      'A client receives one change of a key, and is busy while the key is written four more times. ZooKeeper uses a standard watch, and Consul a blocking query.',
      '客户端收到某个键的一次变更后处于忙碌状态，其间该键又被写入四次。ZooKeeper 使用标准监听，Consul 使用阻塞查询。',
    ),
    describe: ({ written, seen }) =>
      text(
        `The client saw ${seen} of ${written} values.`,
        `客户端看到了 ${written} 个值中的 ${seen} 个。`,
      ),
  },
  reconnect: {
    row: 'watch/reconnect',
    title: text('A watch after a reconnect', '重连之后的监听'),
    method: text(
      'The connection of a watching client is cut. One key is written twice, and another is created and deleted. Then the client reconnects.',
      '切断正在监听的客户端的连接。一个键被写入两次，另一个键被创建后删除。随后客户端重连。',
    ),
    describe: ({ changes, seen, sawShortLivedKey }) =>
      join(
        text(
          `The client saw ${seen} of ${changes} changes.`,
          `客户端看到了 ${changes} 次变更中的 ${seen} 次。`,
        ),
        sawShortLivedKey
          ? text('They included the deleted key.', '其中包括已删除的键。')
          : text('It never saw the deleted key.', '它从未看到已删除的键。'),
      ),
  },
  shortestTtl: {
    row: 'leases/range',
    title: text('The shortest TTL', '最短 TTL'),
    method: text(
      'A client requests a lease or session of 1 s, and longer ones if that is rejected. etcd and Consul have their default settings, and ZooKeeper a tick of 2 s.',
      '客户端请求 1 秒的租约或会话，若被拒绝则请求更长的。etcd 与 Consul 使用默认设置，ZooKeeper 的 tick 为 2 秒。',
    ),
    describe: ({ seconds, shorter }) =>
      shorter === 'raised'
        ? text(
            `${seconds} s. A shorter TTL is raised to that.`,
            `${seconds} 秒。更短的 TTL 会被提高到该值。`,
          )
        : text(`${seconds} s. A shorter TTL is rejected.`, `${seconds} 秒。更短的 TTL 会被拒绝。`),
  },
  lockOrder: {
    row: 'locks/queue',
    title: text('Lock order', '锁的授予顺序'),
    method: text(
      'B, C and D request a lock that A holds, in that order. After each release, the latest contender tries first. The test uses etcd’s Lock service, ZooKeeper’s recipe and Consul’s acquire.',
      'B、C、D 依次请求 A 持有的锁。每次释放后，最晚的竞争者最先尝试。测试使用 etcd 的 Lock 服务、ZooKeeper 的配方和 Consul 的 acquire。',
    ),
    describe: ({ requested, granted }) =>
      granted === requested
        ? text(`Granted in the order of the requests: ${granted}.`, `按请求顺序授予：${granted}。`)
        : text(
            `No queue. Granted in the order of the retries: ${granted}.`,
            `没有队列。按重试顺序授予：${granted}。`,
          ),
  },
  compareAndSwap: {
    row: 'transactions/cas',
    title: text('Compare-and-swap', '比较并交换'),
    method: text(
      'Ten writes, all conditional on the same read, are sent concurrently. Then the key is deleted and created again, and one more write uses that outdated read.',
      '并发发送十次写入，均以同一次读取为条件。随后删除并重新创建该键，再以那次过时的读取为条件写入一次。',
    ),
    describe: ({ writers, winners, detectsRecreation }) =>
      join(
        text(
          `${winners} of ${writers} writes succeeded.`,
          `${writers} 次写入中有 ${winners} 次成功。`,
        ),
        detectsRecreation
          ? text('An outdated write to a re-created key failed.', '对重新创建的键的过时写入失败。')
          : text(
              'An outdated write to a re-created key succeeded too.',
              '对重新创建的键的过时写入也成功了。',
            ),
      ),
  },
  valueSize: {
    row: 'limits/value',
    title: text('The value size limit', '值的大小上限'),
    method: text(
      'A binary search finds the largest value, in whole KiB, that a server with default limits accepts.',
      '用二分查找确定使用默认限制的服务器所接受的最大值，精确到 KiB。',
    ),
    describe: ({ kibibytes, larger }) => {
      const size = `${groupDigits(kibibytes)} KiB`;
      return larger === 'error'
        ? text(`${size}. A larger value gets an error.`, `${size}。更大的值会返回错误。`)
        : text(
            `${size}. A larger value closes the connection.`,
            `${size}。更大的值会导致连接被关闭。`,
          );
    },
  },
  oldValue: {
    row: 'data-model/old-values',
    title: text('Reading an old value', '读取旧值'),
    method: text(
      'A key is written twice, then read with the revision or index of the first write. ZooKeeper’s read takes no version, so it is a plain read.',
      '一个键被写入两次，然后用第一次写入的修订版本或索引读取。ZooKeeper 的读取不接受版本，因此是普通读取。',
    ),
    describe: ({ returned }) =>
      returned === 'old'
        ? text('The read returned the old value.', '读取返回了旧值。')
        : text('The read returned the latest value.', '读取返回了最新值。'),
  },
  withoutQuorum: {
    row: 'reads/minority',
    title: text('Reading without a quorum', '失去法定人数时读取'),
    method: text(
      'Two of three servers are killed. Once the third has noticed, a client reads a key from it, by default and in the mode that allows stale data.',
      '终止三台服务器中的两台。第三台察觉之后，客户端分别以默认方式和允许过时数据的方式从它读取一个键。',
    ),
    describe: ({ defaultRead, staleRead, needsLocalSessions }, system) => {
      const outcome = ({ en, zh }: ComparisonText, ok: boolean) =>
        text(`${en} ${ok ? 'succeeded' : 'failed'}.`, `${zh}${ok ? '成功' : '失败'}。`);
      const both = join(
        outcome(text('A default read', '默认读取'), defaultRead),
        outcome(STALE_READS[system], staleRead),
      );
      return needsLocalSessions
        ? join(both, text('It needed local sessions too.', '还须启用本地会话。'))
        : both;
    },
  },
};

export const CLAIM_IDS = Object.keys(CLAIMS) as ClaimId[];

/** Returns the row (`topic/row`) that a test checks. */
export const rowOfClaim = (id: ClaimId): string => CLAIMS[id].row;

/** Returns the tests by the row (`topic/row`) that each one checks. */
export function testsByRow(results: TestResults): Map<string, ComparisonTest> {
  return new Map(CLAIM_IDS.map((id) => [rowOfClaim(id), testOf(id, results)]));
}

function testOf<Id extends ClaimId>(id: Id, results: TestResults): ComparisonTest {
  const { title, method, describe } = CLAIMS[id];
  const resultOn = (system: ComparedSystem) => {
    const { version, date, observations } = results[system];
    return { ...describe(observations[id], system), version, date };
  };
  const [etcd, zookeeper, consul] = [resultOn('etcd'), resultOn('zookeeper'), resultOn('consul')];
  return { title, method, etcd, zookeeper, consul };
}

// Messages about sharding the tables of nodes on a database.
import { defineMessages } from '#base/message.ts';

export const shardingMessage = defineMessages('sharding', {
  noCitus: {
    en: 'the database cannot be sharded, because it does not have the Citus extension',
    zh: '无法对数据库进行分片，因为它未安装 Citus 扩展',
  },
  noCitusHint: {
    en: 'Run CREATE EXTENSION citus and add the workers, or remove --shard-database.',
    zh: '请执行 CREATE EXTENSION citus 并添加工作节点，或去掉 --shard-database。',
  },
  isWorker: { en: 'the database server is a Citus worker', zh: '该数据库服务器是 Citus 工作节点' },
  isWorkerHint: {
    en: "Use the coordinator's address in the database URL.",
    zh: '请在数据库 URL 中使用协调节点的地址。',
  },
  addWorkerPassword: {
    en: "store the user's password for the workers in pg_dist_authinfo on the coordinator",
    zh: '请在协调节点的 pg_dist_authinfo 中保存该用户连接工作节点的密码',
  },
  nodesRunning: {
    en: 'the database cannot be sharded while these nodes use it: {names}',
    zh: '以下节点正在使用数据库，无法进行分片：{names}',
  },
  nodesRunningHint: {
    en: 'Stop them and try again. A node that was killed is listed for {seconds} seconds.',
    zh: '请停止这些节点后重试。被强制终止的节点会在列表中保留 {seconds} 秒。',
  },
});

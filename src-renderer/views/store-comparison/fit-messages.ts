import type { Message, Messages } from '#lib/i18n/catalogue.ts';
import type { Option, Pick, Question, Reason } from './fit.ts';

type Ui =
  | 'title'
  | 'again'
  | 'soFar'
  | 'answer'
  | 'begin'
  | 'licence'
  | 'bsl'
  | 'runnerUp'
  | 'change'
  | 'changeTo'
  | 'copy'
  | 'choices';
type FitMessages = Record<
  | `ui.${Ui}`
  | `short.${'etcd' | 'zookeeper' | 'consul'}`
  | `question.${Question}`
  | `option.${Option}`
  | `pick.${Pick}`
  | `why.${Reason}`,
  Message
>;

const en: FitMessages = {
  'ui.title': 'Which one fits me?',
  'ui.again': 'Start over',
  'ui.copy': 'Copy as Markdown',
  'ui.choices': 'Requirements',
  'ui.soFar': 'Best match so far',
  'ui.answer': 'Recommendation',
  'ui.begin': 'Your result appears here once you choose a use case.',
  'ui.runnerUp': 'Runner-up',
  'ui.licence': 'Licence',
  'ui.bsl': 'BSL, which forbids a competing paid product',
  'ui.change': 'Alternative',
  'ui.changeTo': '{pick}, if you choose “{option}” in question {n}',

  'short.etcd':
    'For configuration, locks and elections, from any language. Watches miss no changes until compaction.',
  'short.zookeeper': 'For the same tasks, if your software requires it, as HBase and Solr do.',
  'short.consul':
    'For service discovery and health checks. The key-value store is a secondary feature.',

  'question.needs': 'Do you run software that requires ZooKeeper, such as HBase or Solr?',
  'option.needs.no': 'No',
  'option.needs.yes': 'Yes',
  'question.job': 'What is your use case?',
  'option.job.state': 'Configuration, locks, elections',
  'option.job.services': 'Service discovery',
  'option.job.election': 'Leader election on Kubernetes',
  'option.job.data': 'More than 8 GB, or SQL',
  'question.changes': 'Must a client receive every change, even after being offline?',
  'option.changes.yes': 'Yes',
  'option.changes.no': 'No',
  'question.takeover': 'If a lock holder crashes, must another client take over within 10 s?',
  'option.takeover.yes': 'Yes',
  'option.takeover.no': 'No',
  'question.sites': 'Where will it run?',
  'option.sites.one': 'One site',
  'option.sites.near': 'Nearby sites',
  'option.sites.far': 'With distant readers',
  'option.sites.apart': 'Independent sites',
  'question.clients': 'Which language do your clients use?',
  'option.clients.jvm': 'Java or Kotlin',
  'option.clients.http': 'Shell, or HTTP only',
  'option.clients.other': 'Other languages',
  'question.resale': 'Will you resell it as a service?',
  'option.resale.yes': 'Yes',
  'option.resale.no': 'No',

  'pick.etcd': 'etcd',
  'pick.zookeeper': 'ZooKeeper',
  'pick.consul': 'Consul',
  'pick.lease': 'None: use a Kubernetes Lease',
  'pick.database': 'None: use a database',

  'why.demanded': 'Your software requires it',
  'why.everyChange': 'Watches miss no changes until compaction',
  'why.takeover': 'Locks are released within seconds',
  'why.near': 'One cluster can span nearby sites',
  'why.languages': 'Locks work from any language',
  'why.gateway': 'It also serves JSON over HTTP',
  'why.oldValues': 'Old values stay readable until compaction',
  'why.free': 'Its licence permits resale',
  'why.observers': 'Observers serve distant readers locally',
  'why.copied': 'Keys can be mirrored to another cluster',
  'why.builtIn': 'Locks and elections are built in',
  'why.java': 'Its official client is for Java',
  'why.queue': 'Locks are granted in request order',
  'why.cutOff': 'Clients are notified of a lost connection',
  'why.anyServer': 'Every server serves reads',
  'why.dns': 'Services can be discovered through DNS',
  'why.leased': 'A service’s key expires with its lease',
  'why.health': 'Health checks are built in',
  'why.apart': 'Service discovery works across sites',
  'why.http': 'The entire API is plain HTTP',
  'why.files': 'It can render configuration files',
  'why.command': 'Its CLI runs any command under a lock',
  'why.lease': 'Kubernetes has Lease objects built in',
  'why.small': 'All three hold a few gigabytes at most',
  'why.noSql': 'None of them supports SQL',
};

const zh: FitMessages = {
  'ui.title': '哪个适合我？',
  'ui.again': '重新开始',
  'ui.copy': '复制为 Markdown',
  'ui.choices': '需求',
  'ui.soFar': '目前最合适',
  'ui.answer': '推荐',
  'ui.begin': '选择用途后，结果会显示在这里。',
  'ui.runnerUp': '其次',
  'ui.licence': '许可证',
  'ui.bsl': 'BSL，禁止用于与之竞争的付费产品',
  'ui.change': '其他选择',
  'ui.changeTo': '第 {n} 题答“{option}”：{pick}',

  'short.etcd': '用于配置、锁和选举，支持任何语言。压缩之前，监听不会遗漏变更。',
  'short.zookeeper': '用途相同，适合所用软件要求它的情形，如 HBase 和 Solr。',
  'short.consul': '用于服务发现和健康检查。键值存储是附带功能。',

  'question.needs': '你运行的软件是否需要 ZooKeeper，例如 HBase 或 Solr？',
  'option.needs.no': '否',
  'option.needs.yes': '是',
  'question.job': '用来做什么？',
  'option.job.state': '配置、锁、选举',
  'option.job.services': '服务发现',
  'option.job.election': 'Kubernetes 上的领导者选举',
  'option.job.data': '超过 8 GB，或 SQL',
  'question.changes': '客户端离线之后，是否仍须收到每个变更？',
  'option.changes.yes': '是',
  'option.changes.no': '否',
  'question.takeover': '锁的持有者崩溃后，是否须在 10 秒内由其他客户端接管？',
  'option.takeover.yes': '是',
  'option.takeover.no': '否',
  'question.sites': '在哪里运行？',
  'option.sites.one': '单个站点',
  'option.sites.near': '相邻的多个站点',
  'option.sites.far': '有远距离的读取方',
  'option.sites.apart': '彼此独立的站点',
  'question.clients': '客户端使用什么语言？',
  'option.clients.jvm': 'Java 或 Kotlin',
  'option.clients.http': 'Shell，或只用 HTTP',
  'option.clients.other': '其他语言',
  'question.resale': '是否会作为服务转售？',
  'option.resale.yes': '是',
  'option.resale.no': '否',

  'pick.etcd': 'etcd',
  'pick.zookeeper': 'ZooKeeper',
  'pick.consul': 'Consul',
  'pick.lease': '都不需要：使用 Kubernetes Lease',
  'pick.database': '都不适合：请用数据库',

  'why.demanded': '所用软件要求它',
  'why.everyChange': '压缩之前，监听不会遗漏变更',
  'why.takeover': '锁在数秒内释放',
  'why.near': '一个集群可跨相近的站点',
  'why.languages': '任何语言都能使用锁',
  'why.gateway': '也可用 HTTP 上的 JSON',
  'why.oldValues': '旧值在压缩前仍可读取',
  'why.free': '许可证允许转售',
  'why.observers': '观察者可就近服务远距离的读取方',
  'why.copied': '键可镜像到其他集群',
  'why.builtIn': '内置锁与选举',
  'why.java': '自带 Java 客户端',
  'why.queue': '锁按请求顺序授予',
  'why.cutOff': '连接断开时客户端会收到通知',
  'why.anyServer': '每台服务器都可处理读取',
  'why.dns': '可用 DNS 发现服务',
  'why.leased': '服务的键随其租约到期',
  'why.health': '内置健康检查',
  'why.apart': '支持跨站点的服务发现',
  'why.http': '全部使用普通 HTTP',
  'why.files': '可生成配置文件',
  'why.command': '其命令行可在持锁时运行任意命令',
  'why.lease': 'Kubernetes 内置 Lease 对象',
  'why.small': '三者最多适合数 GB',
  'why.noSql': '三者都没有 SQL',
};

export const fitMessages: Messages<FitMessages> = { en, zh };

/** Values without a credential, in the shapes that well-known applications store, with their kinds of ID. */
import { stringify as toml } from 'smol-toml';
import { stringify as yaml } from 'yaml';
import type { Random } from '#base/prng.ts';

const json = JSON.stringify;
const DIGITS = '0123456789';
const LOWER = 'abcdefghijklmnopqrstuvwxyz';
export const ALPHANUMERIC = `${LOWER}${LOWER.toUpperCase()}${DIGITS}`;
export const HEXADECIMAL = `${DIGITS}abcdef`;

export function draw(random: Random, alphabet: string, length: number): string {
  return Array.from({ length }, () => alphabet[random.below(alphabet.length)]).join('');
}

function drawIds(random: Random) {
  const hex = (length: number) => draw(random, HEXADECIMAL, length);
  const suffix = (length: number) => draw(random, 'bcdfghjklmnpqrstvwxz2456789', length);
  return {
    hex,
    n: 1 + random.below(9_000),
    commit: hex(40),
    digest: `sha256:${hex(64)}`,
    uuid: [8, 4, 4, 4, 12].map(hex).join('-'),
    ulid: `01J${draw(random, '0123456789ABCDEFGHJKMNPQRSTVWXYZ', 23)}`,
    nanoid: draw(random, `${ALPHANUMERIC}_-`, 21),
    ksuid: draw(random, ALPHANUMERIC, 27),
    snowflake: `4${draw(random, DIGITS, 17)}`,
    base64: `${draw(random, `${ALPHANUMERIC}+/`, 43)}=`,
    pod: `${suffix(10)}-${suffix(5)}`,
    instance: `i-0${hex(16)}`,
    member: hex(16),
    ip: `10.4.${random.below(250)}.${2 + random.below(250)}`,
  };
}

type Ids = ReturnType<typeof drawIds>;
type Values = Record<string, string>;

const apisix = ({ n, hex, uuid, snowflake, ip, commit, pod, nanoid }: Ids): Values => ({
  '/apisix/routes/1': json({ id: snowflake, uri: '/orders/*', upstream_id: hex(8), status: 1 }),
  '/apisix/routes/2': json({ id: hex(8), name: `shop_web_${hex(6)}`, labels: { build: commit } }),
  '/apisix/routes/3': json({ service_id: uuid, vars: [['http_x_canary', '==', nanoid]] }),
  '/apisix/routes/4': json({ plugins: { 'limit-count': { count: n, key: 'remote_addr' } } }),
  '/apisix/routes/5': json({ plugins: { 'ai-proxy': { options: { max_tokens: n } } } }),
  '/apisix/routes/6': json({ plugins: { 'proxy-rewrite': { uri: `/assets/${hex(20)}/app.js` } } }),
  '/apisix/routes/7': json({ plugins: { 'key-auth': {} }, upstream_id: hex(20) }),
  '/apisix/upstreams/1': json({ nodes: { [`${ip}:8080`]: 1 }, pass_host: 'pass', id: snowflake }),
  '/apisix/upstreams/2': json({ nodes: [{ host: `web-${pod}.shop.svc`, port: 80, weight: n }] }),
  '/apisix/upstreams/3': json({ discovery_type: 'nacos', discovery_args: { namespace_id: uuid } }),
  '/apisix/services/1': json({ id: hex(24), upstream_id: snowflake, enable_websocket: true }),
  '/apisix/ssls/1': json({ snis: ['shop.example.test'], curve: 'secp384r1', serial: hex(32) }),
  '/apisix/global_rules/1': json({ plugins: { 'request-id': { header_name: 'X-Id', n } } }),
  '/apisix/plugin_configs/1': json({ desc: `Rolled out with ${commit}`, update_time: 1798521293 }),
  '/apisix/stream_routes/1': json({ server_port: n, upstream_id: hex(16) }),
  '/apisix/data_plane/server_info/1': json({ id: uuid, hostname: `apisix-${pod}`, boot_time: n }),
});

const patroni = ({ n, snowflake, ip, pod, hex, instance }: Ids): Values => ({
  '/service/shop/leader': `pg-${pod}`,
  '/service/shop/initialize': `7${snowflake}`,
  '/service/shop/members/a': json({
    conn_url: `postgres://${ip}:5432/postgres`,
    api_url: `http://${ip}:8008/patroni`,
    state: 'running',
    xlog_location: 50_331_648 + n,
  }),
  '/service/shop/members/b': json({ role: 'replica', tags: { instance, nofailover: false } }),
  '/service/shop/status': json({ optime: n, slots: { [`pg_${hex(12)}`]: 67_108_864 } }),
  '/service/shop/sync': json({ leader: `pg-${pod}`, quorum: 0, sync_standby: instance }),
  '/service/shop/history': json([[1, 50_331_808, 'no recovery target specified', `pg-${pod}`]]),
  '/service/shop/failover': json({ leader: instance, member: `pg-${pod}` }),
  '/service/shop/failsafe': json({ [`pg-${pod}`]: `http://${ip}:8008/patroni` }),
  '/service/shop/config': json({
    ttl: 30,
    postgresql: { parameters: { max_connections: n, password_encryption: 'scram-sha-256' } },
  }),
  '/service/shop/backup': json({ label: `base_${hex(24).toUpperCase()}`, lsn: '0/3000148' }),
  '/service/shop/standby.yaml': yaml({ standby_cluster: { host: `pg.${hex(12)}.rds.test` } }),
});

const vitess = ({ n, hex, uuid, pod, commit }: Ids): Values => ({
  '/vitess/global/keyspaces/shop/locks/1': json({ Action: 'Reparent', HostName: `vtorc-${pod}` }),
  '/vitess/global/elections/vtctld/1': `vtctld-${pod}:15999`,
  '/vitess/zone1/tablets/1': json({ alias: { uid: n }, hostname: `vttablet-zone1-${pod}` }),
  '/vitess/zone1/tablets/2': json({ key_range: { end: 'gA==' }, tags: { git_rev: commit } }),
  '/vitess/global/keyspaces/shop/position': `MySQL56/${uuid}:1-${n}`,
  '/vitess/global/keyspaces/shop/shards/0': json({ primary_alias: `zone1-${hex(10)}`, n }),
  '/vitess/global/keyspaces/shop/vschema': json({ vindexes: { [`lookup_${hex(14)}`]: {} } }),
  '/vitess/global/keyspaces/shop/migration': json({ uuid: uuid.replaceAll('-', '_') }),
  '/vitess/global/keyspaces/shop/artifact': `_vt_hld_${hex(32)}_20270110010203_`,
  '/vitess/global/backups/1': json({ Position: `MySQL56/${uuid}:1-${n}`, Hash: hex(32) }),
  '/vitess/global/workflows/1': yaml({ workflow: 'shop2customer', uuid, owner: `vtctld-${pod}` }),
});

const milvus = ({ n, snowflake, ip, pod, hex, uuid }: Ids): Values => ({
  'by-dev/meta/session/datanode-7': json({ ServerID: n, Address: `${ip}:21124`, HostName: pod }),
  'by-dev/meta/session/rootcoord': json({ LeaseID: `7${snowflake}`, HostName: `milvus-${pod}` }),
  'by-dev/meta/session/id': `${n}`,
  'by-dev/meta/channelwatch/7': `by-dev-rootcoord-dml_0_${snowflake}v0`,
  'by-dev/meta/datacoord-meta/binlog/1': `files/insert_log/${snowflake}/${n}/100/${snowflake}`,
  'by-dev/meta/datacoord-meta/channel-cp/1': json({
    msgID: `CAsQ${hex(8)}GAAgAA==`,
    ts: snowflake,
  }),
  'by-dev/meta/root-coord/fields/1': json({ fieldID: snowflake, is_primary_key: true }),
  'by-dev/meta/root-coord/fields/2': json({ analyzer: { max_token_length: n }, auto_id: false }),
  'by-dev/meta/field-index/1': json({ indexID: snowflake, name: `_default_idx_${hex(16)}` }),
  'by-dev/meta/import/1': json({ jobID: snowflake, files: [`bulk/${uuid}/1.parquet`] }),
  'by-dev/config/cluster': `in01-${hex(15)}`,
});

const calico = ({ n, hex, uuid, ip, pod, base64, instance }: Ids): Values => ({
  '/calico/ipam/v2/handle/1': json({ id: `k8s-pod-network.${hex(64)}`, block: { [ip]: 1 } }),
  '/calico/ipam/v2/assignment/1': json({ attributes: [{ secondary: { pod: `web-${pod}` } }] }),
  '/calico/ipam/v2/assignment/2': json({ cidr: `${ip}/26`, affinity: `host:${instance}` }),
  '/calico/ipam/v2/host/1': json({ state: 'confirmed', uid: uuid }),
  '/calico/resources/v3/endpoints/1': json({ spec: { interfaceName: `cali${hex(11)}` } }),
  '/calico/resources/v3/endpoints/2': json({ spec: { containerID: hex(64), pod: `web-${pod}` } }),
  '/calico/resources/v3/nodes/1': json({ status: { wireguardPublicKey: base64 } }),
  '/calico/resources/v3/clusterinformations/1': json({ spec: { clusterGUID: hex(32) } }),
  '/calico/resources/v3/policies/1': json({ spec: { selector: `hash == '${pod}'`, order: n } }),
  '/calico/felix/v2/host/1/status': json({ uptime: n, ipset: `s:${base64.slice(0, 30)}` }),
  '/calico/v1/config/ClusterGUID': hex(32),
  '/coreos.com/network/subnets/1': json({ PublicIP: ip, BackendData: { PublicKey: base64 } }),
});

const elections = ({ n, hex, uuid, pod, member, instance, ulid, nanoid, ksuid }: Ids): Values => ({
  '/election/scheduler/1': `scheduler-${pod}`,
  '/election/scheduler/2': `scheduler-${pod}\n`,
  '/election/controller/1': `controller-${pod}_${uuid}`,
  '/election/indexer/1': instance,
  '/election/cron/1': `${n}@worker-${pod}`,
  '/election/ecs/1': `arn:aws:ecs:eu-west-1:123456789012:task/shop/${hex(32)}`,
  '/election/pd/leader': json({ name: 'pd-1', member_id: member }),
  '/election/lease': json({ holderIdentity: `manager-${pod}_${uuid}`, leaderTransitions: n }),
  '/election/lease.yaml': yaml({ holder: `manager-${pod}`, candidates: [instance, member] }),
  '/locks/report/1': nanoid,
  '/locks/report/2': json(ksuid),
  '/locks/migrate/1': json({ owner: hex(12), run: ulid, fencing_token: n }),
  '/members/voters': json([member, hex(16), hex(16)]),
  '/members/progress': json({ [member]: { match: n } }),
  '/services/web/1': json({ id: `web-${pod}`, cluster: 'k8s2prod1', peer: `12D3KooW${ksuid}` }),
});

const releases = (ids: Ids): Values => {
  const { n, hex, commit, digest, ulid, ksuid, nanoid, base64, instance, uuid } = ids;
  const image = `registry.example.test/shop/web@${digest}`;
  return {
    '/releases/web/commit': commit,
    '/releases/web/image': image,
    '/releases/web/version': `v1.29.3-${n}-g${hex(14)}`,
    '/releases/web/module': `v0.0.0-20270110010203-${hex(12)}`,
    '/releases/web/integrity': `sha256-${base64}`,
    '/releases/web/log': `https://ci.example.test/runs/${ulid}/logs?attempt=${n}`,
    '/releases/web/store': `/nix/store/${ksuid.toLowerCase()}-web-1.2`,
    '/releases/web/current': json({ commit, replicas: 3 }),
    '/releases/web/previous': json({ image, rolledBack: false }, null, 2),
    '/releases/web/job': json({ job: ulid, state: 'running' }),
    '/releases/web/jobs': json([{ id: ksuid }, { id: nanoid }], null, 2),
    '/releases/web/trace': json({ traceparent: `00-${hex(32)}-${hex(16)}-01` }),
    '/releases/web/note': json({ message: `Revert ${commit} on ${instance}` }),
    '/releases/web/tests': json({ pass: n, fail: 0, run: ulid }),
    '/releases/web/machine': json({ ami: `ami-0${hex(16)}`, zone: 'Z08471632M8K1QJ5XW0PL' }),
    '/releases/web/artifact': json({ md5: hex(32), etag: `"${hex(32)}-4"`, versionId: ksuid }),
    '/releases/web/values.yaml': yaml({ image: { digest }, commit, replicas: n }),
    '/releases/web/chart.yaml': `imagePullSecrets: []\ntag: ${hex(24)}\n`,
    '/releases/web/short.toml': `commit="${commit}"\nall=[\n  '${commit}',\n]\n`,
    '/releases/web/history.yaml': yaml({ commits: [commit, hex(40)] }),
    '/releases/web/steps.yaml': `# Written by CI\n---\n${yaml([{ run: ulid, on: instance }])}`,
    '/releases/web/flux.yaml': yaml({ revision: `main@sha1:${commit}`, notes: 'One.\nTwo.\n' }),
    '/releases/web/lock.toml': toml({ package: [{ name: 'web', checksum: hex(64) }] }),
    '/releases/web/deploy.toml': `app = "web"\r\nimages = [\r\n  "${image}",\r\n]\r\n`,
    '/releases/web/build.env': `GIT_SHA=${commit}\nRUN_ID=${ulid}\n`,
    '/releases/web/lock': json({ ID: uuid, Who: `runner@fv-az${n}-${hex(3)}`, Version: '1.9.5' }),
  };
};

const limits = ({ n }: Ids): Values => {
  const isOn = n % 2 === 0;
  return {
    '/llm/chat': json({ max_tokens: n }),
    '/llm/large': json({ tokenizer: 'cl100k_base', max_tokens: 1_000 * n }),
    '/llm/chat.json': json({ model: 'small', maxTokens: n, temperature: 0.2 }, null, 2),
    '/llm/chat.yaml': yaml({ max_tokens: n, stream: true }),
    '/llm/chat.toml': toml({ limits: { tokens_per_minute: n, token_ttl: '30s' } }),
    '/llm/chat.env': `MAX_TOKENS=${n}\nUSE_API_KEY=false\n`,
    '/llm/chat.xml': `<llm><max_tokens>${n}</max_tokens></llm>`,
    '/llm/env': json([{ name: 'MAX_TOKENS', value: `${n}` }]),
    '/llm/max_tokens': `${n}`,
    '/policy/login': json({ password_min_length: n, require_password: isOn, auth: true }),
    '/policy/rotate-secrets': `${isOn}`,
    '/policy/form': json({ type: 'token', fields: ['password', 'email'], n }),
  };
};

/** Text has no names, so its words must not look generated. */
const texts = ({ n, uuid, hex }: Ids): Values => ({
  '/text/nginx.conf': `upstream web {\n  server broker001.kafka:${n};\n  keepalive_timeout 75s;\n}`,
  '/text/java.sh': `java -Xmx${n}m -XX:MaxGCPauseMillis=200 org.example.RollingFileAppender`,
  '/text/log4j': `appender.type=RollingFileAppender\npool.maxIdleConnsPerHost=${n}\nuseSSLForHTTP=1`,
  '/text/deploy.sh': `ssh deploy2@node01 docker pull nginx@sha256 && sleep ${n}`,
  '/text/cron': `0 3 * * * curl http://a/run?size=${n}&offset2=5&path=%2Fapp%2Fconfig%20files`,
  '/text/motd': `Maintenance from 20270110T010203Z for 1h30m15s, ticket ${uuid}`,
  '/text/log': `Deployed ${hex(12)} to m6i.12xlarge with apps/v2alpha1`,
  '/text/run.sh': `mkdir -p /data && docker run -u 1000:1000 -p${n}:80 web`,
});

/** Returns the same keys for every `random`, with other IDs in their values. */
export function drawOrdinaryValues(random: Random): Values {
  const groups = [apisix, patroni, vitess, milvus, calico, elections, releases, limits, texts];
  return Object.assign({}, ...groups.map((group) => group(drawIds(random))));
}

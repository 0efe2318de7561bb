/** Generates sample programs that connect to a cluster and print its version. */
import { hasTlsScheme } from '#contract/clusters/address.ts';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { pemFiles } from './pem-files.ts';

/** Returns a string literal that is valid in Go, Python and Java. */
function quoted(text: string): string {
  return JSON.stringify(text);
}

/** For etcd's own client, go.etcd.io/etcd/client/v3. */
export function toGo(settings: ClientSettings): string {
  const { endpoints, tls, user } = settings;
  const { ca, cert, key } = pemFiles(settings);
  const isTls = tls !== undefined || endpoints.some(hasTlsScheme);
  const info: [string, string][] = [];
  if (ca !== undefined) info.push(['TrustedCAFile', quoted(ca)]);
  if (cert !== undefined) info.push(['CertFile', quoted(cert)]);
  if (key !== undefined) info.push(['KeyFile', quoted(key)]);
  if (tls?.serverName) info.push(['ServerName', quoted(tls.serverName)]);
  if (tls?.skipVerify) info.push(['InsecureSkipVerify', 'true']);
  const tlsLines = [
    `\ttlsConfig, err := transport.TLSInfo{${fieldsOfGo(info)}}.ClientConfig()`,
    '\tif err != nil {',
    '\t\tlog.Fatal(err)',
    '\t}',
  ];
  const userLines = [
    `\t\tUsername:    ${quoted(user ?? '')},`,
    '\t\tPassword:    os.Getenv("ETCD_PASSWORD"),',
  ];
  return [
    'package main',
    '',
    'import (',
    ...['\t"context"', '\t"fmt"', '\t"log"'],
    ...(user === undefined ? [] : ['\t"os"']),
    ...['\t"time"', ''],
    ...(isTls ? ['\t"go.etcd.io/etcd/client/pkg/v3/transport"'] : []),
    ...['\tclientv3 "go.etcd.io/etcd/client/v3"', ')', '', 'func main() {'],
    ...(isTls ? tlsLines : []),
    '\tclient, err := clientv3.New(clientv3.Config{',
    `\t\tEndpoints:   []string{${endpoints.map(quoted).join(', ')}},`,
    '\t\tDialTimeout: 5 * time.Second,',
    ...(isTls ? ['\t\tTLS:         tlsConfig,'] : []),
    ...(user === undefined ? [] : userLines),
    ...['\t})', '\tif err != nil {', '\t\tlog.Fatal(err)', '\t}', '\tdefer client.Close()'],
    `\tstatus, err := client.Status(context.Background(), ${quoted(endpoints[0] ?? '')})`,
    ...['\tif err != nil {', '\t\tlog.Fatal(err)', '\t}', '\tfmt.Println(status.Version)', '}', ''],
  ].join('\n');
}

/** Formats struct fields with aligned values, as gofmt does. */
function fieldsOfGo(fields: readonly [name: string, value: string][]): string {
  const width = Math.max(...fields.map(([name]) => name.length)) + 2;
  const lines = fields.map(([name, value]) => `\t\t${`${name}:`.padEnd(width)}${value},\n`);
  return lines.length === 0 ? '' : `\n${lines.join('')}\t`;
}

/** For python-etcd3. */
export function toPython(settings: ClientSettings): string {
  const { endpoints, tls, user } = settings;
  const { ca, cert, key } = pemFiles(settings);
  const { hostname, port } = new URL(withScheme(endpoints[0] ?? ''));
  const lines = [
    `    host=${quoted(hostname.replace(/^\[|\]$/g, ''))},`,
    `    port=${port || '2379'},`,
  ];
  if (ca !== undefined) lines.push(`    ca_cert=${quoted(ca)},`);
  if (cert !== undefined) lines.push(`    cert_cert=${quoted(cert)},`);
  if (key !== undefined) lines.push(`    cert_key=${quoted(key)},`);
  if (tls?.serverName) {
    lines.push(
      `    grpc_options={"grpc.ssl_target_name_override": ${quoted(tls.serverName)}}.items(),`,
    );
  }
  if (user !== undefined) {
    lines.push(`    user=${quoted(user)},`, '    password=os.environ["ETCD_PASSWORD"],');
  }
  return [
    ...(user === undefined ? [] : ['import os', '']),
    ...['import etcd3', '', 'client = etcd3.client(', ...lines, ')'],
    ...['print(client.status().version)', 'client.close()', ''],
  ].join('\n');
}

function withScheme(endpoint: string): string {
  return endpoint.includes('://') ? endpoint : `http://${endpoint}`;
}

/** For jetcd-core, io.etcd. */
export function toJava(settings: ClientSettings): string {
  const { ca, cert, key } = pemFiles(settings);
  const { tls, user } = settings;
  const endpoints = settings.endpoints.map((endpoint) => quoted(withScheme(endpoint)));
  const options = [`.endpoints(${endpoints.join(', ')})`];
  const isTls = tls !== undefined || endpoints.some((endpoint) => endpoint.startsWith('"https:'));
  const file = (path: string) => `new File(${quoted(path)})`;
  if (isTls) {
    const steps = [
      ...(ca === undefined ? [] : [`\n            .trustManager(${file(ca)})`]),
      ...(cert === undefined
        ? []
        : [`\n            .keyManager(${file(cert)}, ${file(key ?? cert)})`]),
    ];
    options.push(`.sslContext(ssl -> ssl${steps.join('')})`);
  }
  if (tls?.serverName) options.push(`.authority(${quoted(tls.serverName)})`);
  if (user !== undefined) {
    options.push(
      `.user(ByteSequence.from(${quoted(user)}, UTF_8))`,
      '.password(ByteSequence.from(System.getenv("ETCD_PASSWORD"), UTF_8))',
    );
  }
  return [
    ...(user === undefined ? [] : ['import static java.nio.charset.StandardCharsets.UTF_8;', '']),
    ...(user === undefined ? [] : ['import io.etcd.jetcd.ByteSequence;']),
    'import io.etcd.jetcd.Client;',
    ...(ca === undefined && cert === undefined ? [] : ['import java.io.File;']),
    ...[
      '',
      'public class Connect {',
      '  public static void main(String[] args) throws Exception {',
    ],
    '    try (var client = Client.builder()',
    ...options.map((line) => `        ${line}`),
    '        .build()) {',
    `      var status = client.getMaintenanceClient().statusMember(${endpoints[0] ?? '""'}).get();`,
    ...['      System.out.println(status.getVersion());', '    }', '  }', '}', ''],
  ].join('\n');
}

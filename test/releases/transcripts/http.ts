/** The `http` step: one request to a URL of a node. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type IncomingMessage, request as plainRequest } from 'node:http';
import { request as secureRequest } from 'node:https';
import { jsonLines, type Outcome } from './outcome.ts';

const HEADERS = ['content-type', 'x-etcd-index', 'access-control-allow-origin', 'allow'];

/** `variables` are the request headers, except CA and CERT, which name PEM files. The code is 0 if there is no response. */
export async function http(
  [method, url = '', body]: string[],
  { CA, CERT, ...headers }: Record<string, string> = {},
): Promise<Outcome> {
  const [ca, cert] = [CA, CERT].map((file) => file && readFileSync(file));
  if (body !== undefined) {
    headers['Content-Type'] =
      `application/${body.startsWith('{') ? 'json' : 'x-www-form-urlencoded'}`;
  }
  const send = url.startsWith('https:') ? secureRequest : plainRequest;
  const request = send(url, { method, headers, agent: false, ca, cert, key: cert }).end(body);
  const [response]: IncomingMessage[] = await once(request, 'response').catch(() => []);
  if (response === undefined) return { code: 0 };
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) {
    text += chunk;
    // A stream never ends, so only its first message is recorded.
    if (!text.startsWith('{"result"') || !text.includes('\n')) continue;
    text = text.slice(0, text.indexOf('\n'));
    break;
  }
  return {
    code: response.statusCode ?? 0,
    headers: Object.fromEntries(HEADERS.map((name) => [name, response.headers[name]])),
    stdout: url.endsWith('/metrics')
      ? metricTypes(text)
      : (jsonLines(text.replaceAll('\n', '')) ?? text),
  };
}

/** The process metrics are left out, because they depend on the operating system. */
function metricTypes(text: string): Record<string, string> {
  const types = [...text.matchAll(/^# TYPE (?!process_|os_)(\S+) (\S+)$/gm)];
  return Object.fromEntries(types.map(([, name, type]) => [name, type]));
}

import { expect, it } from 'vitest';
import { hideWords } from './hidden-words.ts';

it.each([
  ['hook /send/Xk29fjQ7pLm4 now', 'hook /send/••• now'],
  ['id hQzTrmWpLkxa', 'id •••'],
  ['id Xk2!9fj*Q7p', 'id •••'],
  ['id wJalrXUtnFEMI/K7MDENG/bPxRfiCY9', 'id •••'],
  ['id 3f9a1c77d0e4c19a2b5e', 'id •••'],
  ['mysqldump -uroot -pletmein shop', 'mysqldump -uroot -p••• shop'],
  ['["redis-cli", "-a", "letmein", "ping"]', '["redis-cli", "-a", "•••", "ping"]'],
  ['curl -u ops:letmein http://a', 'curl -u ops:••• http://a'],
  ['jdbc:oracle:thin:scott/tiger@db:1521/orcl', 'jdbc:oracle:thin:scott/•••@db:1521/orcl'],
  ['https://letmein@sentry.example.test/4', 'https://•••@sentry.example.test/4'],
])('prints %j as %j', (text, printed) => expect(hideWords(text)).toBe(printed));

it.each([
  'maxIdleConnsPerHost RollingFileAppender useSSLForHTTP',
  'org.hibernate.dialect.PostgreSQL10Dialect',
  'apps/v2alpha1 1.29.3-debian-12-r4 m6i.12xlarge -Xmx2048m',
  '20261229T051453Z 1798521293000 1h30m15s 134217728MiB',
  '550e8400-e29b-41d4-a716-446655440000 web-7d9f8b6c5d-x2x4z',
  'broker001.kafka:9092 host=server001',
  'mkdir -p /data && docker run -u 1000:1000 -p8080:80 web',
])('keeps %j readable, even in a value that has a password', (text) => {
  expect(hideWords(text, 'password: letmein')).toBe(text);
});

it('hides a word with digits and a copy only if the value has a credential', () => {
  expect(hideWords('Summer2024 letmein')).toBe('Summer2024 letmein');
  expect(hideWords('Summer2024 letmein', 'password: letmein')).toBe('••• •••');
});

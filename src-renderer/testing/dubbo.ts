interface Provider {
  service?: string;
  group?: string;
  timestamp?: number;
}

/** Returns the key under which Dubbo registers a provider. */
export function providerKey(host: string, provider: Provider = {}): string {
  const {
    service = 'org.example.OrderService',
    group = 'main',
    timestamp = 1526645662711,
  } = provider;
  const query = `anyhost=true&application=shop&dubbo=2.7.8&group=${group}&interface=${service}&methods=create,cancel&side=provider&timestamp=${timestamp}&version=1.0.0`;
  const url = `dubbo://${host}:20880/${service}?${query}`;
  return `/dubbo/${service}/providers/${encodeURIComponent(url)}`;
}

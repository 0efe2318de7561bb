export interface ShippedPackage {
  name: string;
  version: string;
  text?: string;
}

export function shippedPackages(): ShippedPackage[];
export function noticesOf(packages: readonly ShippedPackage[]): string;

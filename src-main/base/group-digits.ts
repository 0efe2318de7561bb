/** Formats an integer as "1,535". It avoids `Intl`, whose first use blocks the process while it loads the locale data. */
export function groupDigits(integer: number): string {
  return String(integer).replace(/\B(?=(\d{3})+$)/g, ',');
}

/**
 * Parses "8,412,906", "8 412 906" and "8412906". Returns NaN for anything else, including "1,5", where the comma is not
 * a thousands separator.
 */
export function parseInteger(text: string): number {
  const plain = text.trim();
  const isWhole = /^(\d+|\d{1,3}([,_\s]\d{3})+)$/.test(plain);
  return isWhole ? Number(plain.replace(/\D/g, '')) : Number.NaN;
}

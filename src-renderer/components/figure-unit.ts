/** Splits a formatted quantity such as "1.3 MiB", so that a figure can show its number larger than its unit. */
export function splitUnit(text: string): { value: string; unit: string } {
  const [value = '', ...unit] = text.split(' ');
  return { value, unit: unit.join(' ') };
}

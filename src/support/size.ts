// Sizes as people write and read them.

const UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];

/** Formats `43201877` as `43.2 MB`. */
export function formatSize(bytes: number): string {
  const power = Math.min(bytes < 1 ? 0 : Math.floor(Math.log10(bytes) / 3), UNITS.length - 1);
  return `${(bytes / 1000 ** power).toFixed(power === 0 ? 0 : 1)} ${UNITS[power]}`;
}

/** Reads `450MB`, `1.5 GiB` or `20g` as bytes; undefined for anything else, and for `1.500GB`, which may be either. */
export function parseSize(text: string): number | undefined {
  const [, number, unit = '', binary] = /^(\d+(?:\.\d{1,2})?)\s*([kmgt])(i)?b?$/i.exec(text.trim()) ?? [];
  const power = 'kmgt'.indexOf(unit.toLowerCase()) + 1;
  return number === undefined ? undefined : Math.round(Number(number) * (binary ? 1024 : 1000) ** power);
}

/** Never 100 % while something is missing, and never 0 % of something. @param share from 0 to 1 */
export const formatShare = (share: number): string =>
  share > 0 && share < 0.001 ? 'less than 0.1 %' : `${Math.floor(share * 1000 + 1e-9) / 10} %`;

export function formatRoughly(bytes: number): string {
  if (bytes < 1e6) return `${Math.ceil(bytes / 1000)} kB`;
  return bytes < 1e9 ? `${Math.round(bytes / 1e6)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
}

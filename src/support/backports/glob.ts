// What `fs.globSync` does since Node.js 22, with the library that it was made from.
import { globSync as find } from 'glob';

/**
 * Returns the paths below `cwd` that match, in no certain order.
 * @param exclude patterns of files and folders to leave out; such a folder is not read
 */
export const globSync = (
  patterns: string | readonly string[],
  { cwd = process.cwd(), exclude = [] }: { readonly cwd?: string; readonly exclude?: readonly string[] } = {},
): string[] => find([patterns].flat(), { cwd, ignore: exclude.map((pattern) => `${pattern}/**`) });

// Paths in `compose`, `stack` and `env` that name a file of the backup, and not of this machine: `backup:/opt/stacks/shop/compose.yml`.

const PREFIX = 'backup:';

export const isInBackup = (written: string): boolean => written.startsWith(PREFIX);
export const patternOf = (written: string): string => written.slice(PREFIX.length).trim();
export const inBackup = (pattern: string): string => PREFIX + pattern;

type Written = string | readonly string[] | Readonly<Record<string, string | readonly string[]>> | undefined;

/** Returns all paths in these fields, as they are written. */
export const composeFilesOf = ({
  stack,
  compose,
}: {
  readonly stack?: Written;
  readonly compose?: Written;
}): string[] =>
  [stack, compose].flatMap((one) => (typeof one === 'object' ? Object.values(one).flat() : (one ?? [])));

// Upgrades the lines of a counts file. Backup jobs still run the commands that `init --counts` of 0.1.0 printed.

interface Line {
  readonly name: string;
  /** Whether a database client printed it. */
  readonly hasColumns: boolean;
}

/** Returns the lines with a slash in the name of each folder. 0.1.0 counted the top of a volume without one, like a table. */
export function withSlashAtTop<L extends Line>(lines: readonly L[], volumes: readonly string[]): L[] {
  const byTop = Map.groupBy(lines, ({ name }) => name.replace(/^\.\//, '').replace(/\/.*/, ''));
  const isTop = ({ name, hasColumns }: Line): boolean => {
    if (name.includes('/')) return false;
    const namesakes = byTop.get(name) ?? [];
    // The top has another line, so this one is about a table of the same name.
    if (namesakes.some((one) => one.name.endsWith(`${name}/`) || (hasColumns && !one.hasColumns)))
      return false;
    return volumes.includes(name) || namesakes.some((one) => one.name.includes('/'));
  };
  return lines.map((line) => (isTop(line) ? { ...line, name: `${line.name}/` } : line));
}

/**
 * Returns the absolute path by which the lines name a bind mount, if there is exactly one. 0.1.0 wrote the path of the checkout in which
 * `init` ran. @param mount e.g. `./uploads`
 */
export function findCheckoutPath(mount: string, lines: readonly Line[]): string | undefined {
  const inCheckout = new RegExp(`^/.*?${RegExp.escape(mount.slice(1))}(?=(?:/[^/]*)?$)`);
  const [path, other] = new Set(lines.flatMap(({ name }) => inCheckout.exec(name)?.[0] ?? []));
  return other === undefined ? path : undefined;
}

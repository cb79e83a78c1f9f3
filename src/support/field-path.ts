/** Names an entry of a mapping in a YAML file: `restore.db`, or `restore["/srv/backup"]` if the key is a path or an address. */
export const fieldPath = (parent: string, key: string): string =>
  /[/:]/.test(key) ? `${parent}["${key}"]` : `${parent}.${key}`;

// The user names and passwords in the variables and secrets of a container.
import { readLine } from '../../lab/containers/server-process.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { SECRET_NAME } from '../../support/redaction/shell.ts';
import type { Container } from './lives.ts';

/** Never print a password or a word. */
export interface Logins {
  /** Possible passwords, by their origin: `DB_PASSWORD of service shop_web`. */
  readonly passwords: ReadonlyMap<string, string>;
  /** Possible user names: each whole value, and the users in connection strings. */
  readonly words: ReadonlySet<string>;
}

/** Longer values are keys and certificates, which are slow to hash. */
const LONGEST_PASSWORD = 256;

/** `postgres://user:password@…`, and the same without a scheme. */
const IN_URL = /(?:^|\/\/|=)([^\s:/@=]+)(?::([^\s/]*))?@/;
const USER_SETTING = /\b(?:user(?:name| id)?|uid)=['"]?([^\s;&'"]+)/i;
const PASSWORD_SETTING = /\b(?:password|pwd)=['"]?([^\s;&'"]+)/i;

export function findLogins(settings: readonly Setting[]): Logins {
  const passwords = new Map<string, string>();
  const words = new Set<string>();
  for (const { origin, value, isSecret } of settings) {
    const [, user, inUrl] = IN_URL.exec(value)?.map((one: string | undefined) => one && decode(one)) ?? [];
    for (const word of [value, user, USER_SETTING.exec(value)?.[1]]) if (word) words.add(word);
    const inText = inUrl || PASSWORD_SETTING.exec(value)?.[1];
    // A password may look like a connection string.
    const password = isSecret && !(inText && /:\/\/|[\s;]|@tcp\(/.test(value)) ? value : inText;
    if (password && password.length <= LONGEST_PASSWORD) passwords.set(origin, password);
  }
  return { passwords, words };
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

interface Setting {
  readonly origin: string;
  readonly value: string;
  readonly isSecret: boolean;
}

export const originOf = (variableOrFile: string, service: string): string =>
  `${variableOrFile} of service ${service}`;

/** Reads variables, secrets, and the files that variables name in place of a password. */
export async function readSettings({
  node,
  service,
  inspection,
}: Container & { readonly service: ServiceFacts }): Promise<Setting[]> {
  const settings: Setting[] = [];
  const add = (name: string, value: string, isSecret: boolean): number =>
    settings.push({ origin: originOf(name, service.fullName), value, isSecret });
  const files = new Set(service.secrets.map((name) => `/run/secrets/${name}`));
  for (const variable of inspection.Config.Env ?? []) {
    const [name = '', value = ''] = variable.split(/=(.*)/s);
    const isSecret = SECRET_NAME.test(name);
    if (isSecret && value.startsWith('/') && name.includes('FILE')) files.add(value);
    else add(name, value, isSecret);
  }
  const container = { node, id: inspection.Id, service: service.fullName };
  for (const path of files) add(path, await readLine(container, path).catch(() => ''), true);
  return settings;
}

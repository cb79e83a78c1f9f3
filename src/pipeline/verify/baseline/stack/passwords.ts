// Compares the passwords of database accounts whose hashes may have a new salt, by testing the passwords that the services are configured with.
import { readLine } from '../../../../lab/containers/server-process.ts';
import type { PasswordHash } from '../../../../databases/sql-server.ts';
import { SECRET_NAME } from '../../../../support/redaction/shell.ts';
import type { Session } from '../../../deploy/session.ts';
import { inspectContainers, isRunning, type StackContainer } from './service-containers.ts';

/** By account name. Accounts without a password are absent. */
export type Passwords = Readonly<Record<string, TestedPassword>>;

interface TestedPassword {
  readonly digest: string;
  /** Whether the account accepts each configured password, by its origin: `DB_PASSWORD of service shop_web`. */
  readonly accepts: Readonly<Record<string, boolean>>;
}

/** Possible passwords with their origins. Never print them. */
export type ConfiguredPasswords = readonly (readonly [origin: string, value: string])[];

export async function readConfiguredPasswords(session: Session): Promise<ConfiguredPasswords> {
  const containers = (await inspectContainers(session)).filter(isRunning);
  return (await Promise.all(containers.map(readConfigured))).flat();
}

export function testPasswords(
  configured: ConfiguredPasswords,
  hashes: ReadonlyMap<string, PasswordHash>,
): Passwords {
  const values = [...new Set(configured.map(([, value]) => value))];
  return Object.fromEntries(
    [...hashes].map(([account, { digest, matches }]) => {
      const password = values.find(matches);
      const accepts = Object.fromEntries(configured.map(([origin, value]) => [origin, value === password]));
      return [account, { digest, accepts }];
    }),
  );
}

/** Reads variables, connection URLs and secrets. */
async function readConfigured({ node, service, inspection }: StackContainer): Promise<[string, string][]> {
  const found = new Map<string, string>();
  const files = new Set(service.secrets.map((name) => `/run/secrets/${name}`));
  for (const variable of inspection.Config.Env ?? []) {
    const [name = '', value = ''] = variable.split(/=(.*)/s);
    const password = passwordInUrl(value) ?? (SECRET_NAME.test(name) ? value : '');
    if (password.startsWith('/') && name.includes('FILE')) files.add(password);
    else found.set(name, password);
  }
  for (const path of files) {
    const value = await readLine({ node, id: inspection.Id, service: service.fullName }, path).catch(
      () => '',
    );
    found.set(path, passwordInUrl(value) ?? value);
  }
  return [...found]
    .filter(([, value]) => value !== '' && value.length <= LONGEST_PASSWORD)
    .map(([name, value]) => [`${name} of service ${service.fullName}`, value]);
}

/** Longer values are keys and certificates, which are slow to hash. */
const LONGEST_PASSWORD = 256;

function passwordInUrl(text: string): string | undefined {
  try {
    return decodeURIComponent(new URL(text).password) || undefined;
  } catch {
    return undefined;
  }
}

export interface PasswordComparison {
  readonly compared: number;
  readonly differences: readonly string[];
  /** Accounts with a new hash, whose password no service has. */
  readonly untested: readonly string[];
}

/** Skips accounts that are missing or have lost their password: the comparison of roles reports them. */
export function comparePasswords(before: Passwords, now: Passwords): PasswordComparison {
  let compared = 0;
  const differences: string[] = [];
  const untested: string[] = [];
  for (const [account, was] of Object.entries(before)) {
    const is = now[account];
    if (!is) continue;
    const origins = Object.keys(is.accepts).filter((origin) => was.accepts[origin]);
    const rejected = origins.filter((origin) => !is.accepts[origin]);
    if (origins.length > 0 || was.digest === is.digest) compared++;
    else untested.push(account);
    if (rejected.length > 0)
      differences.push(
        `the database account ${account} no longer accepts the password that the services are configured with (that password is set in: ${rejected.join('; ')})`,
      );
  }
  return { compared, differences, untested };
}

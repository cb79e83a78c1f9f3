// Finds where a runbook fetches the backup, and the packages of the programs that it calls.
import { isComplete } from '../../support/shell/script.ts';
import { parseAddress } from '../../project/drill-file/address.ts';
import type { Call } from '../../support/shell/call.ts';
import { listCalls, optionOf } from '../../support/shell/calls.ts';
import { remotesOf } from '../../pipeline/restore/runbook/remote-call.ts';

export interface Fetched {
  /** As a name in `restore`. */
  readonly address: string;
  readonly isRepository: boolean;
}

/** @param settings the texts of the files that it may source */
export function findFetched(script: string, settings: readonly string[] = []): Fetched[] {
  // A password file with a stray quote must not swallow the script.
  const calls = listCalls([...settings.filter(isComplete), script].join('\n'));
  const repositories = calls.flatMap(repositoriesOf);
  const folders = calls.flatMap(addressesIn).map(knownPart);
  const found = [
    ...repositories.filter((one) => !one.includes('$')).map((address) => ({ address, isRepository: true })),
    ...folders.map((address) => ({ address, isRepository: false })),
  ].filter(({ address }) => parseAddress(address) !== undefined);
  const bare = ({ address }: Fetched): string => address.replace(/\/+$/, '');
  return found.filter((one, index) => found.findIndex((other) => bare(other) === bare(one)) === index);
}

function repositoriesOf(call: Call): string[] {
  const { assignments, words } = call;
  return [
    ...assignments.flatMap(({ name, value }) =>
      ['RESTIC_REPOSITORY', 'BORG_REPO'].includes(name) ? value : [],
    ),
    // `docker run -e RESTIC_REPOSITORY=…`.
    ...words.flatMap((word) => /^(?:RESTIC_REPOSITORY|BORG_REPO)=(.+)/.exec(word)?.[1] ?? []),
    ...(words.some((word) => /\brestic\b/.test(word)) ? optionOf(call, '-r', '--repo') : []),
    ...(words.includes('borg') ? words.flatMap((word) => /^(.+?)::/.exec(word)?.[1] ?? []) : []),
  ];
}

export function addressesIn(call: Call): string[] {
  const [server] = optionOf(call, '--endpoint', '--endpoint-url').flatMap(
    (url) => /^https?:\/\/[^/$]+/.exec(url) ?? [],
  );
  const buckets = call.words
    .flatMap((word) => /\bs3:\/\/\S+/.exec(word) ?? [])
    .map((one) => (server ? one.replace('s3://', `s3:${server}/`) : one));
  const behindSsh = remotesOf(call).flatMap(({ host, port, path }) => {
    if (path === undefined || (call.words.includes('ssh') && !host.includes('@'))) return [];
    return port ? `ssh://${host}:${port}${path.startsWith('/') ? '' : '/./'}${path}` : `${host}:${path}`;
  });
  return [...buckets, ...behindSsh.slice(0, 1)];
}

/** Returns the folder, if only the script knows the name in it. */
function knownPart(address: string): string {
  const open = address.search(/[$*?[{`]/);
  return open < 0 ? address : address.slice(0, address.lastIndexOf('/', open) + 1);
}

/** Programs that runbooks call and no manager of the lab has, by their Debian packages. */
const PACKAGES: Readonly<Record<string, string>> = {
  aws: 'awscli',
  '7z': '7zip',
  'redis-cli': 'redis-tools',
  nc: 'netcat-openbsd',
  unpigz: 'pigz',
  ...Object.fromEntries(
    ['bc', 'borgmatic', 'duplicity', 'file', 'lz4', 'pigz', 'pv', 's3cmd', 'sshpass', 'yq', 'zip'].map(
      (one) => [one, one],
    ),
  ),
};

export function findPackages(script: string): string[] {
  const names = listCalls(script).map(({ program }) => program);
  return [...new Set(names.flatMap((name) => (Object.hasOwn(PACKAGES, name) && PACKAGES[name]) || []))];
}
